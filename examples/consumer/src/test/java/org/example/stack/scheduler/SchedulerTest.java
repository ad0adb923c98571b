package org.example.stack.scheduler;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.VmId;
import dev.liveset.agent.Command;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.fencing.Watchdog;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PoolCommand;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.FileStatefileVdi;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.StartResult;
import dev.liveset.runtime.UdpHeartbeatChannel;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A scheduler that was written for the events and the recovery port of 0.1.0, with two hosts in this process. The second one stands still when nobody calls its agent any more. */
@Timeout(120)
@Tag("slow")
class SchedulerTest {
    private static final int MAX_VMS = 4;
    private static final VmId VM = new VmId(0, 7);

    @TempDir
    Path directory;

    private final Stack stack = new Stack();
    private PoolConfig pool;

    @BeforeEach
    void makeThePool() throws Exception {
        List<HostConfig> hosts = new ArrayList<>();
        for (int host = 1; host <= 2; host++) {
            InetAddress address = InetAddress.getByName("127.0.0." + (40 + host));
            try (DatagramSocket probe = new DatagramSocket(0, address)) {
                InetSocketAddress free = new InetSocketAddress(address, probe.getLocalPort());
                hosts.add(new HostConfig(new HostId(("" + host).repeat(32)), "lab" + host, List.of(free)));
            }
        }
        Generation generation = new Generation("a".repeat(32));
        pool = new PoolConfig("Lab", generation, hosts, TimingPresets.fast(), PoolConfig.Mode.STRICT);
        Files.write(directory.resolve("statefile"), new byte[(int) StatefileFormat.sizeBytes(pool, MAX_VMS)]);
        try (FileStatefileVdi disk = FileStatefileVdi.open(directory.resolve("statefile"))) {
            StatefileFormat.format(disk, pool, MAX_VMS, PoolKeys.none());
        }
    }

    /** The last verdicts are written when the host has ended. */
    @AfterEach
    void awaitTheFiles() throws InterruptedException {
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (thread.getName().startsWith("liveset-verdicts-")) {
                thread.join(10_000);
            }
        }
    }

    @Test
    @Tag("release")
    void shouldHearOfADeadHostAndAgainAfterItsOwnReboot() throws Exception {
        try (LivesetHost survivor =
                host(0).livesetOnly().listener(new DeadHosts(stack)).build()) {
            outlive(survivor, host(1).livesetOnly().build());
            CommandResult refused = get(survivor.submit(new Command.ForPool(new PoolCommand.StartVm(VM, -1))));
            assertEquals(CommandResult.Status.REFUSED, refused.status());
        }
        Stack afterReboot = new Stack();
        try (LivesetHost alone = host(0).livesetOnly()
                .bootId(new UUID(2, 0))
                .listener(new DeadHosts(afterReboot))
                .build()) {
            assertInstanceOf(StartResult.Joined.class, get(alone.start()));
            assertEquals(1, afterReboot.restarts.poll(60, TimeUnit.SECONDS));
        }
    }

    @Test
    void shouldStartVmsAndHearOfADeadHostThroughARecoveryOfItsOwn() throws Exception {
        Vms vms = new Vms();
        AtomicReference<StackRecovery> recovery = new AtomicReference<>();
        LivesetHost.Builder first = host(0).hypervisor(vms, 1024).recovery(settings -> {
            recovery.set(new StackRecovery(settings, stack));
            return recovery.get();
        });
        try (LivesetHost survivor = first.build()) {
            outlive(survivor, host(1).livesetOnly().build());
            recovery.get().start(VmRecord.agile(VM, "db1", 64, VmRecord.Protection.RESTART));
            assertEquals(VM, vms.started.poll(30, TimeUnit.SECONDS));
            stack.hasVms = true;
            assertEquals(CommandResult.Status.REFUSED, get(survivor.leave()).status());
            stack.hasVms = false;
        }
    }

    /** Both join; then the second one stands still until the scheduler hears that it is dead. */
    private void outlive(LivesetHost survivor, LivesetHost other) throws Exception {
        CompletableFuture<StartResult> joined = survivor.start();
        CompletableFuture<StartResult> otherJoined = other.startInvoked();
        while (!otherJoined.isDone() || !joined.isDone() || survivor.status().liveset() != 0b11) {
            other.invoke(Duration.ofMillis(20));
        }
        assertInstanceOf(StartResult.Joined.class, get(joined));
        assertInstanceOf(StartResult.Joined.class, get(otherJoined));
        assertEquals(1, stack.restarts.poll(60, TimeUnit.SECONDS));
        while (other.invoke(Duration.ZERO)) {
            Thread.onSpinWait();
        }
        assertInstanceOf(HostEnd.Fenced.class, get(other.ended()));
    }

    private LivesetHost.Builder host(int index) throws Exception {
        return LivesetHost.builder()
                .pool(pool, pool.host(index).id())
                .statefile(FileStatefileVdi.open(directory.resolve("statefile")))
                .heartbeat(UdpHeartbeatChannel.open(pool, index))
                .watchdog(new Toothless())
                .bootId(new UUID(1, index))
                .stateDirectory(directory.resolve("lab" + index));
    }

    private static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(60, TimeUnit.SECONDS);
    }

    private static final class Stack implements Scheduler {
        final BlockingQueue<Integer> restarts = new LinkedBlockingQueue<>();
        volatile boolean hasVms;

        @Override
        public void restartVmsOf(int host) {
            restarts.add(host);
        }

        @Override
        public boolean hasVmsOn(int host) {
            return hasVms;
        }
    }

    private static final class Vms implements Hypervisor {
        final BlockingQueue<VmId> started = new LinkedBlockingQueue<>();

        @Override
        public Set<VmId> running() {
            return Set.of();
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            started.add(vm.vm());
        }

        @Override
        public void stop(VmId vm, Permit permit) {}
    }

    /** Resets nothing: a host that should die has ended all the same. */
    private static final class Toothless implements Watchdog {
        @Override
        public long arm(long timeoutNanos) {
            return timeoutNanos;
        }

        @Override
        public void feed(long deadlineNanos) {}

        @Override
        public long granularityNanos() {
            return 0;
        }

        @Override
        public void disarm() {}

        @Override
        public void reset(String reason) {}

        @Override
        public boolean guaranteesAllVms() {
            return true;
        }

        @Override
        public void close() {}
    }
}
