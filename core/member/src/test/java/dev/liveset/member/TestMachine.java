package dev.liveset.member;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.formats.PoolRecord;
import dev.liveset.fencing.Watchdog;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** What outlives a member: the machine's VMs, its watchdog device and its directory. */
public final class TestMachine implements Hypervisor {
    /** Short intervals make the tests quick, and long timeouts make them tolerate a loaded machine. */
    public static final Timings TIMINGS = Timings.builder()
            .heartbeat(Duration.ofMillis(100), Duration.ofSeconds(4))
            .statefile(Duration.ofMillis(100), Duration.ofSeconds(4))
            .watchdog(Duration.ofSeconds(8), Duration.ofSeconds(8))
            .join(Duration.ofSeconds(20), Duration.ofSeconds(20))
            .pauseBudget(Duration.ofMillis(1500))
            .build();

    public final UUID id;
    public final String name;
    public final InetSocketAddress address = freeAddress();
    public final Set<VmId> running = ConcurrentHashMap.newKeySet();
    /** Every start and stop of a VM, and every disarming and reset. */
    public final List<String> history = new CopyOnWriteArrayList<>();

    public volatile boolean armed;
    /** Whether the watchdog only ends processes, and cannot be taken up by another handle. */
    volatile boolean hasPlainKeeper;

    volatile boolean hasSurvivors;
    volatile boolean hasNoWayOut;
    /** Runs in each feed of the watchdog. */
    volatile Runnable onFeed = () -> {};

    volatile boolean killsOnlyItsGroup;

    private final Path root;

    public TestMachine(Path root, String name, UUID id) {
        this.root = root;
        this.name = name;
        this.id = id;
    }

    static List<TestMachine> several(Path root, int count) {
        // The system may offer a free port twice.
        Map<InetSocketAddress, TestMachine> machines = new LinkedHashMap<>();
        while (machines.size() < count) {
            TestMachine machine = new TestMachine(root, "h" + machines.size(), new UUID(1, machines.size()));
            machines.putIfAbsent(machine.address, machine);
        }
        return List.copyOf(machines.values());
    }

    /** Creates the statefile for a pool of these machines, with HA on. */
    public static PoolConfig format(Path root, List<TestMachine> machines, Timings timings, int room)
            throws IOException {
        PoolConfig pool = new PoolConfig(
                "test",
                new Generation("c".repeat(32)),
                machines.stream()
                        .map(machine -> new HostConfig(HostId.of(machine.id), machine.name, List.of(machine.address)))
                        .toList(),
                timings,
                PoolConfig.Mode.STRICT);
        Path file = root.resolve("statefile");
        try (RandomAccessFile blank = new RandomAccessFile(file.toFile(), "rw")) {
            blank.setLength(StatefileFormat.sizeBytes(pool, room));
        }
        try (StatefileVdi disk = FileStatefileVdi.open(file)) {
            PoolRecord.formatNew(disk, pool, room, PoolKeys.none());
        }
        return pool;
    }

    static InetSocketAddress freeAddress() {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            return (InetSocketAddress) socket.getLocalSocketAddress();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Member.Builder builder() {
        return Member.builder()
                .statefile(root.resolve("statefile").toString())
                .self(id, name, address)
                .directory(root.resolve(name))
                .runDirectory(root.resolve(name + "-run"))
                .defaultWatchdog(Handle::new)
                .vms(this, 4096);
    }

    @Override
    public Set<VmId> running() {
        return Set.copyOf(running);
    }

    @Override
    public void start(VmRecord vm, Permit permit) {
        history.add("start");
        running.add(vm.vm());
    }

    @Override
    public void stop(VmId vm, Permit permit) {
        history.add("stop");
        running.remove(vm);
    }

    private final class Handle implements Watchdog {
        @Override
        public long arm(long timeoutNanos) {
            armed = true;
            return timeoutNanos;
        }

        @Override
        public boolean takeUp() {
            return armed && !hasPlainKeeper;
        }

        @Override
        public void checkTakeUp() {
            if (hasPlainKeeper) {
                throw new LivesetException(LivesetException.Code.WATCHDOG_ERROR, "It cannot be taken over.");
            }
        }

        @Override
        public boolean resetsMachine() {
            return !hasPlainKeeper;
        }

        @Override
        public boolean hasSurvivors() {
            return hasSurvivors;
        }

        @Override
        public void feed(long deadlineNanos) {
            onFeed.run();
        }

        @Override
        public long granularityNanos() {
            return 1;
        }

        @Override
        public void disarm() {
            if (hasNoWayOut) {
                throw new LivesetException(LivesetException.Code.WATCHDOG_ERROR, "It cannot be stopped.");
            }
            history.add("disarm");
            armed = false;
        }

        @Override
        public void reset(String reason) {
            history.add("reset: " + reason);
        }

        @Override
        public boolean reachesOtherProcesses() {
            return !killsOnlyItsGroup;
        }

        @Override
        public boolean guaranteesAllVms() {
            return true;
        }

        @Override
        public void close() {}
    }
}
