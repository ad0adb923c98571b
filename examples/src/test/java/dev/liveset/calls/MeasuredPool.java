package dev.liveset.calls;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.formats.PoolRecord;
import dev.liveset.daemon.commands.ConfigChanges;
import dev.liveset.daemon.commands.ControlHandler;
import dev.liveset.daemon.commands.VmVerbs;
import dev.liveset.daemon.compat.LegacyStartList;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.daemon.control.ControlClient;
import dev.liveset.daemon.control.ControlSocket;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.control.Request;
import dev.liveset.daemon.status.Reports;
import dev.liveset.daemon.support.Names;
import dev.liveset.daemon.vms.VmBackend;
import dev.liveset.member.Member;
import dev.liveset.member.PoolClient;
import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.FileStatefileVdi;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** Real members in this JVM, on loopback and a file. The first has the daemon's control socket. */
final class MeasuredPool {
    private static final int ROOM = 10_000;
    private static final long HOST_MIB = 4 << 20;

    final PoolClient client;
    final Path socketDirectory;
    private final Map<HostId, InstantMachine> machines = new LinkedHashMap<>();
    private final List<Member> members = new ArrayList<>();

    /** The hosts are named h1, h2 and so on. They run until the JVM ends. */
    MeasuredPool(Path directory, int hostCount) throws IOException {
        List<HostConfig> hosts = new ArrayList<>();
        for (int host = 1; host <= hostCount; host++) {
            hosts.add(new HostConfig(HostId.of(host(host)), "h" + host, List.of(freeAddress())));
            machines.put(HostId.of(host(host)), new InstantMachine(machines));
        }
        PoolConfig pool = new PoolConfig(
                "calls", new Generation("c".repeat(32)), hosts, TimingPresets.balanced(), PoolConfig.Mode.STRICT);
        Path statefile = format(Files.createDirectories(directory).resolve("statefile"), pool);
        for (HostConfig host : hosts) {
            InstantMachine machine = machines.get(host.id());
            members.add(Member.builder()
                    .statefile(statefile.toString())
                    .self(host.id().uuid(), host.name(), host.addresses().get(0))
                    .directory(directory.resolve(host.name()))
                    .runDirectory(directory.resolve(host.name() + "-run"))
                    .watchdog(() -> machine)
                    .vms(machine, HOST_MIB)
                    .start());
        }
        members.forEach(member -> member.joined().join());
        socketDirectory = directory.resolve("h1");
        serve(new PoolFile(pool, statefile, ROOM, null));
        client = PoolClient.connect(socketDirectory);
        await(() ->
                !client.view().join().isStale() && client.view().join().master().isPresent());
    }

    private static Path format(Path statefile, PoolConfig pool) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(statefile.toFile(), "rw")) {
            file.setLength(StatefileFormat.sizeBytes(pool, ROOM));
        }
        try (FileStatefileVdi disk = FileStatefileVdi.open(statefile)) {
            PoolRecord.formatNew(disk, pool, ROOM, PoolKeys.none());
        }
        return statefile;
    }

    private void serve(PoolFile file) {
        LegacyStartList starts = new LegacyStartList(socketDirectory);
        ControlHandler handler = new ControlHandler(
                () -> "",
                new VmVerbs(file, Names.vmIds(file.pool()), vm -> 0, starts),
                new VmBackend(null, null, null, HOST_MIB, null, null, null, VmBackend.Mode.DAEMON),
                new ConfigChanges(file),
                starts,
                (verb, request) -> Reply.refused("This needs the daemon's process."));
        ControlSocket.open(socketDirectory, words -> handler.answer(members.get(0), words));
    }

    static InetSocketAddress freeAddress() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return (InetSocketAddress) socket.getLocalSocketAddress();
        }
    }

    static UUID host(int number) {
        return new UUID(1, number);
    }

    /** Returns the id of the VM that is named {@code vm} and this number. */
    static UUID vm(int number) {
        return new UUID(2, number);
    }

    Member member() {
        return members.get(0);
    }

    InstantMachine machine() {
        return machines.get(HostId.of(host(1)));
    }

    CommandResult importVms(int count, boolean toRun) {
        String settings = " memory=256" + (toRun ? " to-run=yes" : "");
        List<String> lines = IntStream.range(0, count)
                .mapToObj(vm -> vm(vm) + settings + " name=vm" + vm)
                .toList();
        CommandResult result = member().operations().restore(lines).join();
        if (result.status() != CommandResult.Status.DONE) {
            throw new IllegalStateException("The import has failed: " + result);
        }
        await(() -> !toRun
                || machines.values().stream()
                                .mapToInt(InstantMachine::runningCount)
                                .sum()
                        == count);
        return result;
    }

    /** Answers a command as the command line does, which renders long reports itself. */
    Reply command(String line) {
        List<String> words = List.of(line.split(" ", -1));
        Request request = Request.of(words);
        return Reports.has(request.verb()) && !Reports.isShort(request.verb(), request)
                ? Reports.of(request.verb(), request, client, client.view().join(), Map::of)
                : ControlClient.ask(socketDirectory, words);
    }

    /** Waits until the journal has been still for three seconds, so that earlier work is not counted with the next. */
    void settle() {
        for (String seen = ""; !seen.equals(member().journal().cursor()); ) {
            seen = member().journal().cursor();
            CpuMeter.idle(3_000);
        }
    }

    static void await(BooleanSupplier condition) {
        long begunNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - begunNanos > TimeUnit.MINUTES.toNanos(10)) {
                throw new IllegalStateException("The pool is stuck.");
            }
            CpuMeter.idle(100);
        }
    }
}
