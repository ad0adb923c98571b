package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.recovery.VmSpec;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.runtime.UdpHeartbeatChannel;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real members with real threads lose their master, on a disk that is nearly as slow as the timings allow. */
@Tag("release")
@Timeout(600)
class LargePoolFailoverTest {
    private static final int HOSTS = 32;
    private static final int VMS = 4 * HOSTS;
    private static final int ROOM = 10_000;
    private static final long IO_NANOS = 80_000_000L;

    @TempDir
    Path root;

    private final List<Host> hosts = new ArrayList<>();

    @AfterEach
    void closeMembers() {
        List<Host> powered = powered();
        hosts.forEach(host -> host.power.complete(null)); // One after the other, each would wait for a new master.
        hosts.stream()
                .map(host -> {
                    var closed = CompletableFuture.runAsync(host.member::close, task -> new Thread(task).start());
                    // The host that has stood still fences itself, and close() reports its running watchdog.
                    return powered.contains(host) ? closed : closed.exceptionally(reset -> null);
                })
                .toList()
                .forEach(CompletableFuture::join);
    }

    @Test
    void shouldRunTheMastersVmsAgainWithinTheStatedTimeAndResetNobody() throws Exception {
        PoolConfig pool = startPool();
        await(
                "the pool has formed",
                () -> hosts.stream()
                                .allMatch(host ->
                                        host.machine.armed && host.member.live().size() == HOSTS)
                        && master().isPresent());
        Host master = master().orElseThrow();
        var results = IntStream.range(0, VMS)
                .mapToObj(vm -> master.member
                        .operations()
                        .protect(VmSpec.builder(new UUID(2, vm), "vm" + vm)
                                .memoryMib(64)
                                .build()))
                .toList();
        for (var result : results) {
            result.get().orThrow();
        }
        await("all VMs run", () -> running().size() == VMS);
        assertEquals(Optional.of(master), master());
        int lost = master.machine.running.size();
        assertTrue(lost > 0, "the master runs no VM");

        long cutNanos = System.nanoTime();
        master.power = new CompletableFuture<>();
        master.machine.running.clear();
        await("all VMs run again", () -> Set.copyOf(running()).size() == VMS);
        Duration took = Duration.ofNanos(System.nanoTime() - cutNanos);

        Duration stated = FailoverTime.of(pool).limit().orElseThrow();
        System.out.printf(
                Locale.ROOT,
                "%d hosts ran their master's %d VMs again after %d ms; the pool states %d ms.%n",
                HOSTS,
                lost,
                took.toMillis(),
                stated.toMillis());
        assertTrue(took.compareTo(stated) <= 0, took + " exceeds " + stated);
        // A host that the failover has starved is reset only when its watchdog expires.
        long settledNanos = System.nanoTime() + pool.longestWatchdogNanos();
        await("a watchdog timeout has passed", () -> System.nanoTime() - settledNanos > 0);
        assertEquals(VMS, running().size());
        powered().forEach(host -> assertEquals(HOSTS - 1, host.member.live().size(), host.machine.name));
    }

    private PoolConfig startPool() throws IOException {
        List<TestMachine> machines = TestMachine.several(root, HOSTS);
        PoolConfig pool = TestMachine.format(root, machines, TimingPresets.balanced(), ROOM);
        machines.forEach(machine -> hosts.add(new Host(machine)));
        return pool;
    }

    private List<Host> powered() {
        return hosts.stream().filter(host -> host.power.isDone()).toList();
    }

    private Optional<Host> master() {
        return powered().stream()
                .filter(host -> host.member.master().equals(Optional.of(host.member.id())))
                .findAny();
    }

    private List<VmId> running() {
        return powered().stream().flatMap(host -> host.machine.running.stream()).toList();
    }

    /** Fails as soon as a host with power is reset, is disarmed or stops a VM. */
    private void await(String what, BooleanSupplier holds) {
        long limitNanos = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (!holds.getAsBoolean()) {
            assertTrue(System.nanoTime() - limitNanos < 0, "gave up waiting until " + what);
            LockSupport.parkNanos(50_000_000);
            for (Host host : powered()) {
                host.machine.history.forEach(event -> assertEquals("start", event, host.machine.name));
            }
        }
    }

    private static final class Host {
        final TestMachine machine;
        final Member member;
        /** While this is incomplete, the host's disk and network stand still. */
        volatile CompletableFuture<Void> power = CompletableFuture.completedFuture(null);

        Host(TestMachine machine) {
            this.machine = machine;
            UUID boot = UUID.randomUUID();
            member = machine.builder()
                    .statefiles(place -> new SlowDisk(this, FileStatefileVdi.open(Path.of(place))))
                    .heartbeat(pool ->
                            new Network(this, UdpHeartbeatChannel.open(pool, pool.indexOf(HostId.of(machine.id)))))
                    .customize(agent -> agent.bootId(boot))
                    .start();
        }
    }

    private record SlowDisk(Host host, StatefileVdi file) implements StatefileVdi {
        private void delay() {
            for (long due = System.nanoTime() + IO_NANOS; due - System.nanoTime() > 0; ) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            host.power.join();
        }

        @Override
        public long sizeBytes() throws IOException {
            return file.sizeBytes();
        }

        @Override
        public void read(long offset, ByteBuffer into) throws IOException {
            delay();
            file.read(offset, into);
        }

        @Override
        public void write(long offset, ByteBuffer from) throws IOException {
            delay();
            file.write(offset, from);
        }

        @Override
        public boolean allowsConcurrentCalls() {
            return file.allowsConcurrentCalls();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    private record Network(Host host, HeartbeatChannel udp) implements HeartbeatChannel {
        @Override
        public void send(int to, ByteBuffer datagram) {
            host.power.join();
            udp.send(to, datagram);
        }

        @Override
        public int poll(DatagramHandler handler, long timeoutNanos) {
            host.power.join();
            return udp.poll(handler, timeoutNanos);
        }

        @Override
        public Consumer<ByteBuffer> returnPath() {
            return udp.returnPath();
        }

        @Override
        public void wakeup() {
            udp.wakeup();
        }

        @Override
        public boolean linkUp() {
            return udp.linkUp();
        }

        @Override
        public void close() {
            udp.close();
        }
    }
}
