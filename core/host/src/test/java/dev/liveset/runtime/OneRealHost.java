package dev.liveset.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.step.Command;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.runtime.host.HostRuntime;
import dev.liveset.runtime.host.QuietChannel;
import dev.liveset.runtime.verdicts.VerdictStoreTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A pool of one host in this process: the whole library, with the ports of a test. */
@Timeout(60)
abstract class OneRealHost {
    static final HostId SELF = new HostId("1".repeat(32));
    static final VmId MINION = new VmId(0, 1);
    static final int MAX_VMS = 10;

    static final class Vms implements Hypervisor {
        final Set<VmId> running = ConcurrentHashMap.newKeySet();

        @Override
        public Set<VmId> running() {
            return running;
        }

        @Override
        public void start(VmRecord vm, Permit permit) {
            running.add(vm.vm());
        }

        @Override
        public void stop(VmId vm, Permit permit) {
            running.remove(vm);
        }
    }

    @TempDir
    Path directory;

    final PoolConfig pool = new PoolConfig(
            "Lab",
            new Generation("a".repeat(32)),
            List.of(new HostConfig(SELF, "lab1", List.of())),
            Timings.builder()
                    .heartbeat(Duration.ofMillis(250), Duration.ofSeconds(2))
                    .statefile(Duration.ofMillis(250), Duration.ofSeconds(2))
                    .watchdog(Duration.ofSeconds(5), Duration.ofSeconds(5))
                    .join(Duration.ofSeconds(10), Duration.ofSeconds(10))
                    .pauseBudget(Duration.ofMillis(900))
                    .build(),
            PoolConfig.Mode.STRICT);
    final SwitchedVdi disk = new SwitchedVdi(StatefileFormat.sizeBytes(pool, MAX_VMS));
    final RecordingWatchdog watchdog = new RecordingWatchdog();
    final Vms vms = new Vms();
    final QuietChannel channel = new QuietChannel();
    volatile long sleptNanos;
    final List<String> prepared = new CopyOnWriteArrayList<>();

    @BeforeEach
    void format() throws Exception {
        StatefileFormat.format(disk, pool, MAX_VMS, PoolKeys.none());
    }

    @AfterEach
    void letTheBooksEnd() throws Exception {
        VerdictStoreTest.release(directory);
    }

    void done(HostRuntime host, PoolCommand command) throws Exception {
        CommandResult result = new CommandResult(CommandResult.Status.REFUSED, "never asked");
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(15);
        // Refused until the host has taken the master lock and its epoch.
        while (result.status() != CommandResult.Status.DONE && System.nanoTime() < limit) {
            result = get(host.requests().submit(new Command.ForPool(command)));
        }
        assertEquals(CommandResult.OK, result);
    }

    static boolean eventually(BooleanSupplier holds) {
        long limit = System.nanoTime() + TimeUnit.SECONDS.toNanos(15);
        while (!holds.getAsBoolean() && System.nanoTime() < limit) {
            Thread.onSpinWait();
        }
        return holds.getAsBoolean();
    }

    static <T> T get(CompletableFuture<T> future) throws Exception {
        return future.get(30, TimeUnit.SECONDS);
    }

    HostRuntime host() {
        return builder().watchdog(watchdog).build();
    }

    HostBuilder builder() {
        channel.waits = true;
        return new HostBuilder()
                .pool(pool, SELF)
                .statefile(disk)
                .heartbeat(channel)
                .hypervisor(vms, 1024)
                .maxVms(MAX_VMS)
                .bootId(new UUID(1, 1))
                .clock(() -> System.nanoTime() + sleptNanos)
                .onAgentThread(() -> {
                    prepared.add(Thread.currentThread().getName());
                    throw new IllegalStateException("not allowed to");
                })
                .stateDirectory(directory);
    }

    static VmRecord minion() {
        return new VmRecord(
                MINION,
                "Minion 1",
                64,
                VmRecord.Protection.RESTART,
                0,
                0,
                -1L,
                0,
                false,
                false,
                null,
                null,
                false,
                VmRecord.Hold.NONE,
                Attributes.NONE);
    }
}
