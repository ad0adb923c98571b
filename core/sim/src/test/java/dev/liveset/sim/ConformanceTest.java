package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.liveset.sim.checkers.Checkers;
import dev.liveset.sim.faults.AgentRestarts;
import dev.liveset.sim.faults.ManualVmActions;
import dev.liveset.sim.faults.MisconfiguredHosts;
import dev.liveset.sim.faults.Operations;
import dev.liveset.sim.faults.Plot;
import dev.liveset.sim.faults.PoolChangeFaults;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.faults.SimAction;
import dev.liveset.sim.faults.Timeline;
import dev.liveset.sim.models.Spin;
import dev.liveset.sim.models.Traces;
import dev.liveset.sim.stories.ActionRunner;
import dev.liveset.sim.world.SimPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The models allow every decision that real agents make in random schedules, and reject those of a planted bug
 * (MODELS.md). {@code -Dliveset.sim.traces=N -Dliveset.sim.seed=S} checks N schedules from seed S on.
 */
@Tag("slow")
@Tag("planted")
class ConformanceTest {
    private static final int TRACES = Integer.getInteger("liveset.sim.traces", 12);
    private static final int SEEDS_FOR_A_BUG = 150;
    private static final long RECOVERY_NANOS = 20_000_000_000L;
    private static final List<String> COMMON_DECISIONS =
            List.of("FEED", "REMOVE", "GRANT", "REQUEST", "MASTER", "FOLLOW", "CLAIM", "START", "RELEASE", "ASSIGN");

    @TempDir
    static Path folder;

    private static Spin spin;

    @BeforeEach
    void compileOnce() throws Exception {
        spin = spin == null ? new Spin(folder) : spin;
    }

    @Test
    void shouldAcceptTheTracesOfRandomSchedules() throws Exception {
        Map<String, Long> decisions = new TreeMap<>();
        List<String> rejected = new ArrayList<>();
        for (long seed = Campaign.FIRST_SEED; seed < Campaign.FIRST_SEED + TRACES; seed++) {
            String trace = trace(seed);
            String verdict = spin.replay(trace);
            if (!verdict.startsWith("accepted")) {
                rejected.add(Files.writeString(Path.of("target", "trace-" + seed), trace) + ": " + verdict);
            }
            trace.lines()
                    .filter(line -> Character.isUpperCase(line.charAt(0)))
                    .forEach(line -> decisions.merge(line.substring(0, line.indexOf(' ')), 1L, Long::sum));
        }
        assertEquals("", String.join("\n", rejected));
        assertTrue(TRACES < 10 || decisions.keySet().containsAll(COMMON_DECISIONS), decisions::toString);
    }

    @Test
    void aHostThatFindsARestoreMustListTheAbsentHosts() throws Exception {
        List<String> timeline = List.of(
                "0 power-on h1",
                "0 power-on h2",
                "10 snapshot-statefile",
                "11 define-vm 1",
                "11 start-vm 1 h1",
                "15 power-off h1 for 3",
                "15 lose-host h2",
                "16 restore-statefile");
        String trace = traceOf(
                Schedule.random(SimPools.fast(2), SimSettings.rough(), 1).withActions(Timeline.parse(timeline, 2)));

        String verdict = spin.replay(trace);
        assertTrue(verdict.startsWith("accepted"), verdict);
        assertTrue(spin.replay(trace.replace("LIST 2", "LIST 0")).startsWith("rejected"));
    }

    /** The first seed only saves time; the search goes on from there. */
    @ParameterizedTest
    @CsvSource({
        "WAIT_AN_INTERVAL_SHORT, 2, REMOVE",
        "NO_MARGIN, 2, REMOVE",
        "SIGN_OF_LIFE_IGNORED, 2, REMOVE",
        "FED_BEFORE_SUCCESS, 1, FEED",
        "FED_WITHOUT_READ_BACK, 1, FEED",
        "RULE_2_EXCUSES_ALL, 12, FEED",
        "GRANT_GIVEN_TWICE, 1, GRANT",
        "CLAIM_AFTER_START, 1, START",
        "PERMIT_OF_ANOTHER_LIFE_OBEYED, 28, CLAIM",
        "ASSIGNED_BEFORE_ALL_PROMISED, 1, ASSIGN",
        "ANSWER_NOT_AWAITED, 1, ASSIGN",
        "MOVED_BEFORE_THE_SOURCE_LETS_GO, 18, ASSIGN",
        "DISARMED_BEFORE_IT_IS_DURABLE, 2, DISARM",
        "CLAIMS_NOT_TAKEN_OVER, 1, TAKE-OVER"
    })
    @Tag("release")
    void shouldRejectAPlantedBug(PlantedBug bug, long first, String decision) throws Exception {
        for (long seed = first; seed < first + SEEDS_FOR_A_BUG; seed++) {
            String verdict = spin.replay((String) Planted.call(bug, ConformanceTest.class, "trace", seed));
            if (verdict.startsWith("rejected") && verdict.contains(decision)) {
                return;
            }
        }
        fail(bug + " was not rejected in " + SEEDS_FOR_A_BUG + " schedules");
    }

    @Test
    void shouldRejectASourceThatLetsGoBeforeARebootedDestinationHasJoined() throws Exception {
        for (long seed = 3; seed < 30; seed++) {
            String hasty = spin.replay((String)
                    Planted.call(PlantedBug.DESTINATION_NOT_AWAITED, ConformanceTest.class, "traceOfMigration", seed));
            String correct = spin.replay(traceOfMigration(seed));
            assertTrue(correct.startsWith("accepted"), correct);
            if (hasty.startsWith("rejected") && hasty.contains("LET-GO")) {
                return;
            }
        }
        fail("the early release was never rejected");
    }

    private static String traceOfMigration(long seed) {
        List<String> timeline = List.of(
                "0 live-moves",
                "0 power-on h1",
                "0 power-on h2",
                "3 enable-ha",
                "3 define-vm 1",
                "8 start-vm 1 h1",
                "20 when h1 begins-assignment freeze h1 for 1.6",
                "20 when h2 expects-vm +0.08 reset h2",
                "22 move-vm 1 h2");
        return traceOf(new Schedule(
                SimPools.fast(2),
                SimSettings.builder().build(),
                seed,
                Plot.SCATTERED,
                Timeline.parse(timeline, 2),
                30_000_000_000L));
    }

    /** Runs a schedule on two to four hosts. Every other one has all options. The simulator's checkers have no say. */
    private static String trace(long seed) {
        Schedule drawn = Schedule.random(SimPools.fast(2 + (int) (seed % 3)), SimSettings.rough(), seed);
        return traceOf(seed % 2 == 0 ? AgentRestarts.join(drawn) : withAllOptions(drawn));
    }

    private static String traceOf(Schedule schedule) {
        long seed = schedule.seed();
        try (SimPool pool = new SimPool(schedule.pool(), schedule.settings(), seed, false, schedule.later())) {
            Traces traces = new Traces(pool);
            pool.claims().claimNothing("only the models judge this run");
            ActionRunner actions = new ActionRunner(pool, Checkers.watch(pool), schedule.endOfFaultsNanos());
            ScheduleRunner.equip(pool, schedule);
            for (SimAction action : schedule.actions()) {
                pool.queue().at(action.atNanos(), () -> actions.run(action));
            }
            pool.runUntil(schedule.endOfFaultsNanos() + RECOVERY_NANOS);
            return traces.text();
        }
    }

    private static Schedule withAllOptions(Schedule drawn) {
        return Operations.join(
                PoolChangeFaults.join(AgentRestarts.join(MisconfiguredHosts.join(ManualVmActions.join(drawn)))));
    }
}
