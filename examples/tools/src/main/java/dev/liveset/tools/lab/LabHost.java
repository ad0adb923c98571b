package dev.liveset.tools.lab;

import dev.liveset.HostConfig;
import dev.liveset.LivesetException;
import dev.liveset.daemon.commands.ConfigChanges;
import dev.liveset.daemon.commands.ControlHandler;
import dev.liveset.daemon.commands.VmVerbs;
import dev.liveset.daemon.compat.LegacyStartList;
import dev.liveset.daemon.config.KeyOption;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.daemon.control.Flag;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.output.OutputQueue;
import dev.liveset.daemon.page.HostPage;
import dev.liveset.daemon.page.PageSource;
import dev.liveset.daemon.support.Amounts;
import dev.liveset.daemon.support.LogOptions;
import dev.liveset.daemon.vms.LibvirtOptions;
import dev.liveset.daemon.vms.MonitoringOptions;
import dev.liveset.daemon.vms.ReportingHypervisor;
import dev.liveset.daemon.vms.VmBackend;
import dev.liveset.daemon.watchdog.ReportingWatchdog;
import dev.liveset.io.JavaInstallation;
import dev.liveset.io.KeeperConfig;
import dev.liveset.io.KeeperWatchdog;
import dev.liveset.io.ProcessGroup;
import dev.liveset.member.Member;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.runtime.UdpHeartbeatChannel;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.runtime.host.HostRuntime;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The process that is one boot of a machine in the lab. It is a {@link Member} whose agent reaches the statefile and the
 * other hosts through {@link Cables}, and which exchanges {@link Message}s with the lab on its standard input and output.
 *
 * <p>All its VMs end with its process group, so a keeper process is a full watchdog for it.
 */
public final class LabHost {
    @Option(names = "--pool", required = true)
    private Path poolFile;

    @Option(names = "--name", required = true)
    private String name;

    @Option(names = "--state-dir", required = true)
    private Path stateDirectory;

    @Option(names = "--memory", required = true)
    private String memory;

    @Option(names = "--key-file")
    private Path keyFile;

    @Option(names = "--network-out")
    private boolean networkOut;

    @Option(names = "--storage")
    private Cables.Storage storage = Cables.Storage.PLUGGED;

    @Mixin
    private LibvirtOptions libvirt = new LibvirtOptions();

    @Mixin
    private MonitoringOptions monitoring = new MonitoringOptions();

    @Mixin
    private LogOptions log = new LogOptions();

    private final Cables cables = new Cables();
    private final OutputQueue outbox = new OutputQueue(new PrintStream(System.out, false, StandardCharsets.UTF_8));
    private final MessageOutput output = new MessageOutput(outbox);

    private LabHost() {}

    /** @param arguments what {@link Machine} passes */
    public static void main(String[] arguments) throws IOException {
        CommandLine.populateCommand(new LabHost(), arguments).run();
    }

    private void run() throws IOException {
        log.apply();
        JavaInstallation.keepNativeLibraryIn(stateDirectory);
        ProcessGroup machine = ProcessGroup.lead();
        cables.network(!networkOut);
        cables.storage(storage);
        output.began(ProcessHandle.current().pid());

        PoolFile file = PoolFile.read(poolFile);
        VmBackend vms = new VmBackend(
                libvirt.given() ? libvirt : null,
                null,
                stateDirectory,
                Amounts.memoryMib(memory),
                null,
                monitoring.monitoring(libvirt),
                null,
                VmBackend.Mode.DAEMON);
        Member member = start(file, vms, machine);
        new LabOrders(file.pool(), () -> agentOf(member), cables, outbox, page(member, file, vms)).follow(System.in);
        machine.kill(); // The input ends when the lab is killed.
    }

    private Member start(PoolFile file, VmBackend vms, ProcessGroup machine) throws IOException {
        HostConfig self = file.pool().hosts().stream()
                .filter(host -> host.name().equals(name))
                .findFirst()
                .orElseThrow(() -> LivesetException.invalid("The pool has no host named " + name + "."));
        Hypervisor hypervisor =
                vms.hypervisor(name, () -> poolFile.toAbsolutePath().resolveSibling("disks"), false);
        KeeperWatchdog keeper = KeeperWatchdog.start(new KeeperConfig(machine, false, false, Optional.empty()));
        UUID bootId = UUID.randomUUID();
        Member.Builder builder = file.configure(Member.builder(), KeyOption.given(keyFile))
                .directory(stateDirectory)
                .self(self.id().uuid(), name, self.addresses().toArray(InetSocketAddress[]::new))
                .heartbeatChannel((pool, index) ->
                        new FaultyChannel(UdpHeartbeatChannel.open(pool, index, output::warning), cables))
                .watchdog(() -> new ReportingWatchdog(keeper, output::fencing, true))
                .vms(new ReportingHypervisor(hypervisor, output::vm), vms.memoryMib())
                .customize(host -> HostBuilder.of(host)
                        .statefiles(disk -> new FaultyVdi(StatefileDisk.open(file.disk(disk)), cables))
                        .observer(output)
                        .bootId(bootId)
                        .vmDeadlines(vms.deadlines())
                        .monitoring(vms.monitoring()));
        return builder.retryIf(failure -> {
                    output.stopped(failure.code(), failure.getMessage());
                    return true;
                })
                .start();
    }

    /** Returns null before the first start. */
    private static HostRuntime agentOf(Member member) {
        try {
            return MemberAccess.of(member).host();
        } catch (LivesetException e) {
            return null;
        }
    }

    /** The page gives the same commands as that of a daemon. */
    private PageSource page(Member member, PoolFile file, VmBackend vms) {
        LegacyStartList noStarts = new LegacyStartList(stateDirectory);
        ControlHandler handler = new ControlHandler(
                () -> member.problem().orElse(""),
                new VmVerbs(file, vms.ids(file.pool()), vms::definedMemoryMib, noStarts),
                vms,
                new ConfigChanges(file),
                noStarts,
                (verb, request) -> Reply.done(""));
        return new HostPage(
                () -> member,
                file,
                words -> handler.answer(
                        member.as("the page"),
                        Stream.concat(Stream.of(Flag.TERSE.word()), words.stream())
                                .toList()));
    }
}
