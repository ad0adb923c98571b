package dev.liveset.examples.soak;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostId;
import dev.liveset.daemon.commands.Handover;
import dev.liveset.examples.CliPool;
import dev.liveset.examples.LocalHost;
import dev.liveset.member.HostView;
import dev.liveset.member.PoolClient;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmSpec;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Restarts and kills a daemon beside six busy loops for each processor. It needs root for the unit's priority, and the
 * whole machine. {@code -Dliveset.busy.rounds} sets the length of the run, and {@code -Dliveset.busy.loops} the load.
 */
@Tag("release")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class BusyHostIT {
    private static final int ROUNDS = Integer.getInteger("liveset.busy.rounds", 20);

    private static final int LOOPS = Integer.getInteger("liveset.busy.loops", 6);

    /** The unit's {@code RestartSec}. */
    private static final long RESTART_MILLIS = 200;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final List<Process> loops = new ArrayList<>();
    private CliPool pool;
    private LocalHost beta;
    private List<String> starts;

    private void startThePool(String timings, int guests) throws Exception {
        pool = new CliPool(directory);
        pool.startAsShipped(timings);
        beta = pool.hosts.get(1);
        try (PoolClient client = pool.client()) {
            UUID host = client.view().get().host(beta.name).orElseThrow().id();
            List<CompletableFuture<CommandResult>> started = new ArrayList<>();
            for (int guest = 1; guest <= guests; guest++) {
                UUID vm = new UUID(1, guest);
                VmSpec spec = VmSpec.builder(vm, "db" + guest)
                        .memoryMib(128)
                        .prefer(Set.of(HostId.of(host)), false)
                        .build();
                started.add(client.operations()
                        .protect(spec)
                        .thenCompose(any -> client.operations().start(vm).done()));
            }
            for (CompletableFuture<CommandResult> start : started) {
                start.get().orThrow();
            }
        }
        starts = pool.starts();
        assertEquals(
                guests,
                starts.stream().filter(start -> start.endsWith(" on beta")).count());
        while (loops.size() < LOOPS * Runtime.getRuntime().availableProcessors()) {
            loops.add(new ProcessBuilder("sh", "-c", "while :; do :; done").start());
        }
    }

    @AfterEach
    void end() throws Exception {
        loops.forEach(Process::destroyForcibly);
        pool.end();
    }

    @Test
    void shouldResetNoHost() throws Exception {
        startThePool("balanced", 1);
        Random random = new Random(1);
        for (int round = 1; round <= ROUNDS; round++) {
            takeOver("a planned restart");
            crash();
            if (round % 2 == 0) {
                beta.startDaemon();
                assertFalse(beta.daemon().waitFor(random.nextInt(2_000), TimeUnit.MILLISECONDS));
                crash();
            }
            takeOver(round % 2 == 0 ? "two crashes" : "a crash");
        }
        awaitMissedDeadline();
    }

    /** Every fourth crash follows an upgrade. These timings leave no time for a second crash during a takeover. */
    @Test
    void shouldResetNoHostWithResponsiveTimingsAndFiftyGuests() throws Exception {
        startThePool("responsive", 50);
        for (int round = 0; round < ROUNDS; round++) {
            if (round % 4 == 0) {
                takeOver("a planned restart");
            }
            crash();
            takeOver("a crash");
        }
        awaitMissedDeadline();
    }

    private void awaitMissedDeadline() throws Exception {
        assertFalse(beta.daemon().waitFor(20, TimeUnit.SECONDS));
        pool.watch(Duration.ZERO);
        assertEquals(starts, pool.starts());
    }

    private void crash() throws Exception {
        beta.crashDaemon();
        assertFalse(pool.hosts.get(0).daemon().waitFor(RESTART_MILLIS, TimeUnit.MILLISECONDS));
    }

    private void takeOver(String occasion) throws Exception {
        Instant begun = Instant.now();
        String pid = Long.toString(beta.startDaemon());
        while (!beta.ask("host process").text().equals(pid)) {
            assertFalse(beta.daemon().waitFor(100, TimeUnit.MILLISECONDS), beta.endOfLog());
        }
        assertEquals(0, beta.ask("host " + Handover.AWAIT).code());
        System.out.println("After " + occasion + ", the new process was online in "
                + Duration.between(begun, Instant.now()).toMillis() + " ms");
        pool.awaitView(
                "beta is online", view -> view.host(beta.name).orElseThrow().state() == HostView.State.ONLINE);
        while (beta.ask("host " + Handover.CHECK).code() != 0) {
            pool.watch(Duration.ofSeconds(2));
        }
        assertTrue(beta.daemon().isAlive(), beta.endOfLog());
        assertEquals(starts, pool.starts(), occasion);
    }
}
