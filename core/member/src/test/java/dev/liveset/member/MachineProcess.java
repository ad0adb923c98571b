package dev.liveset.member;

import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.fencing.Watchdog;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/** A machine whose VMs and watchdog are files, so that they outlive the process of its member. */
final class MachineProcess implements Hypervisor, Watchdog {
    final UUID id;
    final String name;
    final Path directory;

    /** The watchdog's deadline, or 0. On Linux, all processes share {@link System#nanoTime}. */
    private final MappedByteBuffer deadline;

    MachineProcess(Path root, String name) throws IOException {
        this.name = name;
        id = new UUID(1, name.hashCode());
        directory = Files.createDirectories(root.resolve(name));
        try (FileChannel file = FileChannel.open(
                directory.resolve("watchdog"),
                StandardOpenOption.CREATE,
                StandardOpenOption.READ,
                StandardOpenOption.WRITE)) {
            deadline = file.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
        }
    }

    /** Runs a member until the input ends, and then suspends it. Takes the root, name, port and two flags. */
    public static void main(String[] arguments) throws IOException {
        Path root = Path.of(arguments[0]);
        MachineProcess machine = new MachineProcess(root, arguments[1]);
        InetSocketAddress address =
                new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(arguments[2]));
        boolean isQuick = Boolean.parseBoolean(arguments[4]);
        Member.Builder builder = Member.builder()
                .statefile(root.resolve("statefile").toString())
                .self(machine.id, machine.name, address)
                .createIfMissing("p", isQuick ? TestMachine.TIMINGS : TimingPresets.balanced(), 10)
                .directory(machine.directory)
                .runDirectory(machine.directory.resolve("run"))
                .watchdog(() -> machine)
                .controlSocket();
        if (Boolean.parseBoolean(arguments[3])) {
            builder.livesetOnly(() -> !machine.running().isEmpty());
        } else {
            builder.vms(machine, 4096);
        }
        Member member = builder.start();
        System.in.readAllBytes();
        member.close();
    }

    /** Every start, with a plus, and every stop of a VM. */
    List<String> history() {
        try {
            Path file = directory.resolve("vms");
            return Files.exists(file) ? Files.readAllLines(file) : List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void note(String line) throws IOException {
        Files.writeString(directory.resolve("vms"), line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    boolean isOverdue() {
        long now = System.nanoTime();
        long due = deadline.getLong(0);
        return due != 0 && now - due > 0;
    }

    @Override
    public Set<VmId> running() {
        List<String> history = history();
        return history.stream()
                .filter(line -> line.startsWith("+") && !history.contains("-" + line.substring(1)))
                .map(line -> VmId.of(UUID.fromString(line.substring(1))))
                .collect(Collectors.toSet());
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws IOException {
        note("+" + vm.vm().uuid());
    }

    @Override
    public void stop(VmId vm, Permit permit) throws IOException {
        note("-" + vm.uuid());
    }

    @Override
    public long arm(long timeoutNanos) {
        feed(System.nanoTime() + timeoutNanos);
        return timeoutNanos;
    }

    @Override
    public boolean takeUp() {
        return deadline.getLong(0) != 0;
    }

    @Override
    public void feed(long deadlineNanos) {
        deadline.putLong(0, deadlineNanos);
    }

    @Override
    public long granularityNanos() {
        return 1;
    }

    @Override
    public void disarm() {
        feed(0);
    }

    @Override
    public void reset(String reason) {
        System.err.println("reset: " + reason);
        feed(System.nanoTime());
        Runtime.getRuntime().halt(1);
    }

    @Override
    public boolean guaranteesAllVms() {
        return true;
    }

    @Override
    public void close() {}

    /** Appends the position of each event to the machine's file {@code seen}, and resumes from its last line. */
    static final class Client {
        private Client() {}

        public static void main(String[] arguments) throws IOException {
            Path directory = Path.of(arguments[0], arguments[1]);
            Path seen = directory.resolve("seen");
            List<String> before = Files.readAllLines(seen);
            long position = before.isEmpty() ? 0 : Long.parseLong(before.get(before.size() - 1));
            try (PoolClient pool = PoolClient.connect(directory)) {
                pool.journal().addListener(event -> append(seen, event), Runnable::run, position);
                System.in.readAllBytes();
            }
        }

        private static void append(Path seen, JournalEvent event) {
            try {
                Files.writeString(seen, event.position() + "\n", StandardOpenOption.APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
