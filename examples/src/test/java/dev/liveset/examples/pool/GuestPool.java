package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.support.OwnProcess;
import dev.liveset.examples.CliPool;
import dev.liveset.examples.ToolProcess;
import dev.liveset.tools.lab.LabHost;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Hosts h1, h2 and so on, with the settings that {@code pool create} chooses. Each is a machine of the lab, with its own
 * libvirtd and {@code /run}, and a process of the {@link CliPool}. The guest starts on the master.
 */
final class GuestPool {
    private static final int SECONDS = 120;
    private static final Duration POLL = Duration.ofMillis(50);

    private static final String LAB_HOST =
            OwnProcess.java() + " -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx64m -cp "
                    + Path.of("target/liveset.jar").toAbsolutePath() + " " + LabHost.class.getName();
    private static final Pattern MASTER = Pattern.compile("\tmaster=(\\d)");

    private final Path directory;
    private final CliPool shell;
    private final List<ToolProcess> hosts = new ArrayList<>();
    private ToolProcess master;
    /** The master's index in the pool, which sorts its hosts by their ids. */
    private int masterSlot;

    /** Leaves the guest's image in {@code guest.raw}. Skips the test without root or libvirt. */
    GuestPool(Path directory, CliPool shell) throws Exception {
        this.directory = directory;
        this.shell = shell;
        assumeTrue(
                shell.type("[ $UID = 0 ] && hash libvirtd virsh qemu-system-x86_64 qemu-io as")
                                .code()
                        == 0,
                "needs root, libvirt, QEMU and binutils");
        try (InputStream script = GuestPool.class.getResourceAsStream("/dev/liveset/tools/lab/machine.sh")) {
            Files.copy(script, directory.resolve("machine.sh"));
        }
        Files.copy(Path.of("debian/guest.s"), directory.resolve("guest.s"));
        shell.done(
                "as --32 -o guest.o guest.s && objcopy -O binary -j .text guest.o guest.raw && truncate -s 1M guest.raw");
    }

    /**
     * @param attach a script with which each machine attaches its storage
     * @param options for {@code pool create}
     */
    void start(int size, String attach, String options) throws Exception {
        int port = CliPool.freePort();
        // Hosts of the lab admit no others, so the pool has them all from the start.
        String create = "./liveset pool create shared --config pool.conf --address 127.0.0.1:" + port
                + " --no-watchdog --set id= --set move-to= --set libvirt=$LIBVIRT_DEFAULT_URI --set state-dir=$PWD/h1/state "
                + options;
        for (int n = 2; n <= size; n++) {
            create += " --set 'host.h" + n + "=" + UUID.randomUUID() + " 127.0.0." + n + ":" + port + "'";
        }
        for (int n = 1; n <= size; n++) {
            String name = "h" + n;
            String id = UUID.randomUUID().toString();
            String script = """
                    cd '%s'
                    export LIBVIRT_DEFAULT_URI="qemu+unix:///system?socket=$PWD/$0/libvirt-sock"
                    until virsh domcapabilities --virttype qemu >/dev/null 2>&1; do sleep 0.2; done
                    %s
                    [ $0 != h1 ] || %s >create.log
                    until [ -e pool.conf ]; do sleep 0.2; done
                    sed "s,/h1/,/$0/," pool.conf >$0.conf
                    exec %s --pool $0.conf --name $0 --memory 1GiB \
                    $(sed -nE 's/^(state-dir|key-file|domains|libvirt|storage-limit) *= *(.+)/--\\1=\\2/p' $0.conf)
                    """.formatted(directory, attach, create, LAB_HOST);
            hosts.add(shell.follow(
                    name,
                    ToolProcess.of(
                            "sh",
                            directory + "/machine.sh",
                            directory + "/" + name,
                            name,
                            id,
                            "bash",
                            "-ec",
                            script,
                            name)));
        }
        await(() ->
                hosts.stream().allMatch(host -> MASTER.matcher(host.output()).find()));
        List<MatchResult> masters =
                MASTER.matcher(hosts.get(size - 1).output()).results().toList();
        masterSlot = Integer.parseInt(masters.get(masters.size() - 1).group(1));
        master = shell.process(PoolFile.read(directory.resolve("pool.conf"))
                .pool()
                .host(masterSlot)
                .name());
        order("ha", "enabled=true");
    }

    /** Sends one of the lab's messages to the master. */
    private void order(String verb, String... fields) throws InterruptedException {
        String id = "id=" + UUID.randomUUID();
        master.order(verb + "\t" + id + "\t" + String.join("\t", fields));
        String answer = master.awaitLine(line -> line.startsWith("answer\t" + id), SECONDS);
        assertTrue(answer.contains("\tstatus=DONE"), answer);
    }

    /**
     * Starts a guest, and waits for its first write.
     *
     * @param source the {@code <source>} of its network disk
     * @param image QEMU's name for the same disk outside the machines
     */
    Guest run(String name, String source, String image) throws Exception {
        UUID id = UUID.randomUUID();
        Files.writeString(directory.resolve("shared/domains/" + id + ".xml"), """
                <domain type='qemu'>
                  <name>%s</name><uuid>%s</uuid><memory unit='MiB'>16</memory>
                  <os><type arch='x86_64' machine='pc'>hvm</type></os>
                  <features><acpi/></features>
                  <devices>
                    <disk type='network' device='disk'>
                      <driver name='qemu' type='raw' cache='none'/>%s<target dev='vda' bus='virtio'/>
                    </disk>
                    <controller type='usb' model='none'/><memballoon model='none'/>
                  </devices>
                </domain>
                """.formatted(name, id, source));
        order("define", "vm=" + id, "name=" + name, "memory=16", "protected=true");
        order("start", "vm=" + id, "host=" + masterSlot);
        Guest guest =
                new Guest(shell.follow(name, ToolProcess.of("qemu-io", "-r", "-U", "-f", "raw", "-t", "none", image)));
        await(() -> guest.boots() == 1);
        return guest;
    }

    /** Runs {@code doctor}, and returns the failover time that it states. */
    int statedSeconds() throws Exception {
        String report = onMaster("./liveset doctor --here --config $(hostname).conf");
        assertTrue(report.contains("has what all VMs need"), report);
        Matcher time = Pattern.compile("restart VMs within (\\d+) s").matcher(report);
        assertTrue(time.find(), report);
        return Integer.parseInt(time.group(1));
    }

    String onMaster(String script) throws Exception {
        long init = process().children().findFirst().orElseThrow().pid();
        return shell.type("nsenter -t " + init + " -m -p -u sh -c 'cd \"$0\"; " + script + "' \"$PWD\"")
                .text();
    }

    /**
     * Stops all processes of the master, and those in these pid files. Killed processes would close their connections, which a
     * machine without power does not.
     */
    void cutPower(String... others) throws Exception {
        String pids = process().descendants().map(one -> " " + one.pid()).collect(Collectors.joining());
        shell.type("kill -STOP" + pids + " $(for name in " + String.join(" ", others) + "; do cat $name.pid; done)");
    }

    private ProcessHandle process() {
        return ProcessHandle.of(master.pid()).orElseThrow();
    }

    /** Whether the start call for this VM has returned on a host other than the first master. */
    boolean hasRestarted(String vm) {
        return hosts.stream()
                .filter(host -> host != master)
                .flatMap(host -> host.lines().stream())
                .anyMatch(line -> line.equals("vm\tname=" + vm + "\twhat=started"));
    }

    /** Fails as soon as a host other than the first master has been reset. */
    void await(Callable<Boolean> condition) throws Exception {
        shell.await(POLL, () -> {
            hosts.forEach(host -> assertTrue(host == master || host.alive(), host::output));
            return condition.call() ? null : "the pool has not got that far\n";
        });
    }

    /** The counters on the disk of {@code guest.s}. */
    record Guest(ToolProcess reader) {
        int boots() throws InterruptedException {
            return read(512);
        }

        int ticks() throws InterruptedException {
            return read(516);
        }

        int clashes() throws InterruptedException {
            return read(520);
        }

        private int read(int offset) throws InterruptedException {
            int from = reader.lineCount();
            reader.order("read -v " + offset + " 1");
            String dump = reader.awaitLine(from, line -> line.contains(":  "), SECONDS);
            return Integer.parseInt(dump.replaceFirst(".*?:  (..).*", "$1"), 16);
        }
    }
}
