package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import dev.liveset.PoolConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The checkers can fail: every planted bug is seen, by the checker that is there for it. */
@Tag("slow")
@Tag("planted")
class PlantedBugTest {
    private static final int DIRECTED_SEEDS = 20;
    private static final int OPERATION_SEEDS = 40;

    /** Where a bug is found soon in random schedules: hosts, the first schedule, how many at most, and the checker that sees it. */
    static Stream<Arguments> bugsOfRandomSchedules() {
        return Stream.of(
                Arguments.of(PlantedBug.NO_WAIT, 2, 1, 20, "RemovedIsDead"),
                Arguments.of(PlantedBug.WAIT_TOO_SHORT, 2, 1, 20, "RemovedIsDead"),
                Arguments.of(PlantedBug.WAIT_AN_INTERVAL_SHORT, 2, 10, 20, "RemovedIsDead"),
                Arguments.of(PlantedBug.NO_MARGIN, 3, 1, 40, "MarginKept"),
                Arguments.of(PlantedBug.WAIT_FROM_VERDICT, 3, 1170, 20, "RemovedIsDead"),
                Arguments.of(PlantedBug.SIGN_OF_LIFE_IGNORED, 2, 30, 60, "RemovedIsDead"),
                Arguments.of(PlantedBug.FED_BEFORE_SUCCESS, 2, 1, 20, "FedByWrites"),
                Arguments.of(PlantedBug.GRANT_GIVEN_TWICE, 3, 1, 20, "OneMaster"),
                Arguments.of(PlantedBug.CLAIM_AFTER_START, 2, 1, 10, "ClaimBeforeStart"),
                Arguments.of(PlantedBug.LOWER_EPOCH_ACCEPTED, 3, 408, 20, "ClaimBeforeStart"),
                Arguments.of(PlantedBug.ASSIGNED_BEFORE_ALL_PROMISED, 2, 12, 20, "AssignedAfterPromises"),
                Arguments.of(PlantedBug.ANSWER_NOT_AWAITED, 2, 1, 20, "VmsRun"),
                Arguments.of(PlantedBug.TIMED_OUT_START_GIVEN_AWAY, 2, 60, 80, "ClaimBeforeStart"),
                Arguments.of(PlantedBug.TIE_BROKEN_BOTH_WAYS, 2, 40, 20, "SplitsEnd"),
                Arguments.of(PlantedBug.DISARMED_WHILE_VMS_RUN, 3, 10, 20, "ArmedTruthfully"),
                Arguments.of(PlantedBug.DISARMED_BEFORE_IT_IS_DURABLE, 3, 1, 20, "ArmedTruthfully"),
                Arguments.of(PlantedBug.UNARMED_HOSTS_VMS_RESTARTED, 3, 1278, 20, "AssignedUnclaimed"),
                Arguments.of(PlantedBug.MOVED_BEFORE_THE_SOURCE_LETS_GO, 3, 1, 20, "AssignedUnclaimed"),
                Arguments.of(PlantedBug.RULE_2_EXCUSES_ALL, 3, 1, 20, "FedByWrites"),
                Arguments.of(PlantedBug.THIRD_JOIN_RULE_UNGUARDED, 3, 3185, 20, "RemovedStaysOut"),
                Arguments.of(PlantedBug.UNREADABLE_TAKEN_AS_EMPTY, 3, 1530, 20, "AssignedUnclaimed"));
    }

    @ParameterizedTest
    @MethodSource("bugsOfRandomSchedules")
    @Tag("release")
    void shouldBeSeenInRandomSchedules(PlantedBug bug, int hosts, long first, int atMost, String checker) {
        isSeen(simulation(bug, hosts), bug, first, atMost, checker);
    }

    @ParameterizedTest
    @CsvSource({"WAIT_FROM_VERDICT, 335", "MAJORITY_NOT_ASKED, 107"})
    @Tag("release")
    void shouldBeSeenOnSerialDisksToo(PlantedBug bug, long first) {
        isSeen(simulation(bug, 3).withSerialDisks(), bug, first, 20, "RemovedIsDead");
    }

    /** Bugs of version 0.1.0 that routine operations expose: pool size, first failing schedule, and checker. */
    static Stream<Arguments> bugsOfOperations() {
        return Stream.of(
                Arguments.of(PlantedBug.AGREES_WITHOUT_A_DRY_RUN, 3, 15, "NeedlessReset"),
                Arguments.of(PlantedBug.EXCLUDED_HOST_NEVER_FORMS, 2, 6, "Convergence"),
                Arguments.of(PlantedBug.REBOOT_SHUTS_VMS_DOWN, 2, 6, "CommandsKept"),
                Arguments.of(PlantedBug.REBOOT_BEFORE_LEAVING, 2, 6, "LeftBeforeReboot"),
                Arguments.of(PlantedBug.INTENT_LOST_WITH_ITS_HOST, 3, 8, "CommandsKept"),
                Arguments.of(PlantedBug.COMMANDS_OVERTAKE, 3, 29, "CommandsKept"),
                Arguments.of(PlantedBug.EDIT_REPLACES_THE_VM, 3, 4, "CommandsKept"),
                Arguments.of(PlantedBug.GONE_NOT_RECORDED, 3, 3, "OneInstance"),
                Arguments.of(PlantedBug.LEFT_REPORTED_AS_FENCED, 3, 10, "ReportedIsFenced"),
                Arguments.of(PlantedBug.RESTORE_NOT_NOTICED, 3, 425, "VmsRun"),
                Arguments.of(PlantedBug.ONE_HOST_HOLDS_UP_ALL, 3, 49, "VmsRun"));
    }

    @ParameterizedTest
    @MethodSource("bugsOfOperations")
    @Tag("release")
    void shouldBeSeenAmongOrdinaryOperations(PlantedBug bug, int hosts, long first, String checker) {
        isSeen(simulation(bug, hosts).withOperations(), bug, first, OPERATION_SEEDS, checker);
    }

    /** The first bug of each checker in the tables of this class. The release check plants all of them. */
    @TestFactory
    Stream<DynamicTest> shouldSeeOneBugWithEachChecker() {
        Map<String, Executable> first = new TreeMap<>();
        bugsOfRandomSchedules()
                .map(Arguments::get)
                .forEach(row -> first.putIfAbsent(
                        (String) row[4],
                        () -> shouldBeSeenInRandomSchedules(
                                (PlantedBug) row[0], (int) row[1], (int) row[2], (int) row[3], (String) row[4])));
        bugsOfOperations()
                .map(Arguments::get)
                .forEach(row -> first.putIfAbsent(
                        (String) row[3],
                        () -> shouldBeSeenAmongOrdinaryOperations(
                                (PlantedBug) row[0], (int) row[1], (int) row[2], (String) row[3])));
        bugsOfDirectedSchedules()
                .map(Arguments::get)
                .forEach(row -> first.putIfAbsent(
                        (String) row[3],
                        () -> shouldBeSeenInDirectedSchedules(
                                (PlantedBug) row[0],
                                (int) row[1],
                                (int) row[2],
                                (String) row[3],
                                ((List<?>) row[4])
                                        .stream().map(String.class::cast).toList())));
        return first.entrySet().stream().map(test -> dynamicTest(test.getKey(), test.getValue()));
    }

    @Test
    void shouldSeeTheRemovalOfAHostThatAnotherOneHasHeard() {
        List<String> timeline = List.of(
                "0 power-on h1",
                "0 power-on h2",
                "0 power-on h3",
                "3 enable-ha",
                "11 hang-storage h3 for 10",
                "11 cut-link h1 h3 for 10",
                "12.5 suspend h3 for 14",
                "30 enable-ha");
        Simulation ours = simulation(PlantedBug.MAJORITY_NOT_ASKED, 3);
        assertNull(ours.play(timeline, 1).violation());
        assertEquals(
                "RemovedIsDead",
                PlantedBug.MAJORITY_NOT_ASKED
                        .in(ours)
                        .play(timeline, 1)
                        .violation()
                        .checker());
    }

    @Test
    void shouldSeeARemovedHostThatStillCountsForTheMajority() {
        List<String> timeline = List.of(
                "0 power-on h1",
                "0 power-on h2",
                "0 power-on h3",
                "10 lose-host h1",
                "25 remove-host h1",
                "55 leave h2",
                "55 remove-host h2",
                "85 reset h3",
                "115 expect-online 001");
        Simulation ours = simulation(PlantedBug.VACANT_PLACE_COUNTS, 3);
        assertNull(ours.play(timeline, 1).violation());
        assertNotNull(PlantedBug.VACANT_PLACE_COUNTS.in(ours).play(timeline, 1).violation());
    }

    @Test
    void shouldSeeAWrappedTimeoutThatIsTakenForAFailure() {
        PlantedBug bug = PlantedBug.WRAPPED_TIMEOUT_TAKEN_FOR_A_FAILURE;
        isSeen(simulation(bug, 3).withStrangeHosts(), bug, 140, OPERATION_SEEDS, "AssignedUnclaimed");
    }

    private static Simulation simulation(PlantedBug bug, int hosts) {
        return new Simulation(SimPools.fast(hosts).withPolicy(policyOf(bug)), SimSettings.rough());
    }

    private static void isSeen(Simulation ours, PlantedBug bug, long first, int atMost, String checker) {
        List<String> others = new ArrayList<>();
        for (long seed = first; seed < first + atMost; seed++) {
            Violation violation = bug.in(ours).run(seed).violation();
            if (violation != null && checker.equals(violation.checker())) {
                System.out.println(bug + " is first seen in schedule " + seed);
                Violation without = ours.run(seed).violation();
                assertNull(without, () -> "without the bug: " + without);
                return;
            } else if (violation != null) {
                others.add(seed + ": " + violation.checker());
            }
        }
        throw new AssertionError(
                bug + " was not caught by " + checker + " in " + atMost + " schedules, only in " + others);
    }

    /**
     * Bugs that need a rare coincidence, or are seen by another checker when it comes about, each with the faults for that:
     * the first schedule, how late writes may land in seconds, the checker that sees it, the faults.
     */
    static Stream<Arguments> bugsOfDirectedSchedules() {
        return Stream.of(
                Arguments.of(
                        PlantedBug.FED_WITHOUT_READ_BACK,
                        1,
                        1,
                        "RemovedIsDead",
                        List.of("18.828 lose-writes h3 for 20", "20 cut-all-links for 20")),
                // A host that reads and hears all but cannot write fences itself by its own verdict in a round. Without
                // the rule it goes only when another host asks it to.
                Arguments.of(
                        PlantedBug.WINNER_OUTSIDE_ITS_RESULT,
                        1,
                        1,
                        "Expectations",
                        List.of(
                                "20 lose-writes h3 for 10",
                                "20.3 power-off h2 for 10",
                                "30 expect-death h3 STATEFILE_LOST")),
                Arguments.of(
                        PlantedBug.MANIFEST_READ_TOO_EARLY,
                        1,
                        1,
                        "AssignedUnclaimed",
                        List.of(
                                "8 yield-master h2",
                                "8 yield-master h3",
                                "20 hang-storage h1 for 1.2",
                                "20.1 disarm h2",
                                "20.7 wipe-manifest h2",
                                "20.8 freeze h2 for 60")),
                Arguments.of(
                        PlantedBug.STALE_READ_BELIEVED,
                        18,
                        1,
                        "AssignedUnclaimed",
                        List.of(
                                "8 yield-master h2",
                                "8 yield-master h3",
                                "19.5 stale-reads h1 for 16",
                                "20 disarm h2",
                                "20.7 freeze h2 for 60")),
                // h2 misses the end of one round of h3, and each waits for the other in another one.
                Arguments.of(
                        PlantedBug.ROUNDS_UNLIMITED,
                        1,
                        1,
                        "Expectations",
                        List.of(
                                "20 freeze h1 for 15",
                                "20 when h3 removes cut-one-way h2 h3 for 2.1",
                                "20 when h3 removes +1.7 cut-one-way h3 h2 for 0.5",
                                "59 expect-online all")),
                Arguments.of(
                        PlantedBug.UNKNOWN_MACHINE_IS_THE_SAME,
                        1,
                        1,
                        "OneInstance",
                        List.of("0 hide-machine-ids", "20 copy-machine h2")),
                Arguments.of(
                        PlantedBug.PERMIT_EXPIRES_UNARMED,
                        1,
                        1,
                        "PermitsOutlastSilence",
                        List.of(
                                "8 yield-master h2",
                                "8 yield-master h3",
                                "15 disable-ha",
                                "15 define-vm 3",
                                "20 freeze h3 for 30",
                                "20 start-vm 3 h3",
                                "30 enable-ha")),
                Arguments.of(
                        PlantedBug.CLAIMS_NOT_TAKEN_OVER,
                        1,
                        1,
                        "ClaimBeforeStart",
                        List.of("15 disable-ha", "20 restart-agent h2 for 0.1")),
                Arguments.of(
                        PlantedBug.ONE_MASTER_REGION,
                        3,
                        1,
                        "OneMaster",
                        List.of(
                                "8 yield-master h2",
                                "8 yield-master h3",
                                "15 ask-for-master h2",
                                "15 yield-master h1",
                                "25 rot-region h1",
                                "25 restart-agent h3 for 0.1",
                                "35 rot-region h1",
                                "35 restart-agent h3 for 0.1")),
                Arguments.of(
                        PlantedBug.MASTERSHIP_NEVER_EXPIRES,
                        1,
                        1,
                        "MastersInTurn",
                        List.of(
                                "8 yield-master h2",
                                "8 yield-master h3",
                                "15 disable-ha",
                                "19 ask-for-master h2",
                                "20 freeze h1 for 30")),
                Arguments.of(
                        PlantedBug.OLD_EPOCH_TOLD,
                        1,
                        1,
                        "MastersInTurn",
                        List.of(
                                "8 yield-master h2",
                                "8 yield-master h3",
                                "15 yield-master h1",
                                "20 ask-for-master h1")),
                Arguments.of(PlantedBug.OLD_MANIFEST_BELIEVED, 1, 14, "AssignedUnclaimed", LATE_MANIFEST),
                Arguments.of(PlantedBug.LATE_WRITE_BELIEVED, 1, 14, "AssignedUnclaimed", LATE_MANIFEST));
    }

    /** What the old boot wrote of an armed host lands over the manifest of the new one, which is not. */
    private static final List<String> LATE_MANIFEST = List.of(
            "8 yield-master h2",
            "8 yield-master h3",
            "18 delay-writes h2 for 1.2",
            "18.1 shutdown-vm 2",
            "19.3 reset h2",
            "26.9 start-vm 2 h2",
            "29 disarm h2",
            "29.7 freeze h2 for 60",
            "30.1 wipe-manifest h2");

    @ParameterizedTest
    @MethodSource("bugsOfDirectedSchedules")
    @Tag("release")
    void shouldBeSeenInDirectedSchedules(
            PlantedBug bug, int first, int lateSeconds, String checker, List<String> faults) {
        int hosts = 3;
        List<String> timeline = new ArrayList<>();
        for (int host = 1; host <= hosts; host++) {
            timeline.add("0 power-on h" + host);
        }
        timeline.addAll(List.of("6 enable-ha", "6 tolerate 1"));
        for (int vm = 1; vm <= 2; vm++) {
            timeline.add("6 define-vm " + vm);
            timeline.add("6 start-vm " + vm + " h" + vm);
        }
        timeline.addAll(faults);
        timeline.add("60 tolerate 1");
        Simulation ours = new Simulation(
                SimPools.fast(hosts), SimSettings.calm().withLateWrites(Duration.ofSeconds(lateSeconds)));
        List<String> others = new ArrayList<>();
        for (long seed = first; seed < first + DIRECTED_SEEDS; seed++) {
            RunReport without = ours.play(timeline, seed);
            assertNull(without.violation(), () -> String.join("\n", without.story()));
            Violation violation = bug.in(ours).play(timeline, seed).violation();
            if (violation != null && checker.equals(violation.checker())) {
                System.out.println(bug + " is first seen in schedule " + seed);
                return;
            } else if (violation != null) {
                others.add(seed + ": " + violation.checker());
            }
        }
        throw new AssertionError(
                bug + " was not caught by " + checker + " in " + DIRECTED_SEEDS + " schedules, only in " + others);
    }

    /** An xhad removes after a fixed time: beside one a host that stands still in a round is reset by the cap, not by its last write. */
    @Test
    void shouldBeSeenBesideAnXhadWhenARoundFeedsOn() {
        Simulation ours =
                new Simulation(SimPools.interop(3, SimPools.original(3).timings()), SimSettings.calm());
        List<String> timeline = List.of(
                "0 power-on h1",
                "0 power-on h2",
                "0 power-on h3",
                "60 expect-online all",
                "60 cut-link h1 h2 for 200",
                "118 freeze h2 for 100",
                "144 expect-died 010");
        RunReport without = ours.play(timeline, 1);
        assertNull(without.violation(), () -> String.join("\n", without.story()));
        Violation violation =
                PlantedBug.FED_WITHOUT_CAP.in(ours).play(timeline, 1).violation();
        assertEquals("Expectations", violation.checker());
    }

    private static PoolConfig.Policy policyOf(PlantedBug bug) {
        return bug == PlantedBug.MAJORITY_NOT_ASKED || bug == PlantedBug.VACANT_PLACE_COUNTS
                ? PoolConfig.Policy.MAJORITY
                : PoolConfig.Policy.XENSERVER;
    }

    @Test
    @Tag("release")
    void shouldCountTheEventsOnlyOfAFailureThatKeepsThePoolSafe() {
        Simulation sound = new Simulation(SimPools.fast(2), SimSettings.rough());

        int events =
                PlantedBug.ANSWER_NOT_AWAITED.in(sound).eventsOfSafeFailure(1).orElseThrow();
        assertTrue(events >= 1 && events <= 3, () -> events + " events");
        assertTrue(PlantedBug.CLAIM_AFTER_START.in(sound).eventsOfSafeFailure(1).isEmpty());
        assertTrue(sound.eventsOfSafeFailure(1).isEmpty());
    }

    @Test
    @Tag("release")
    void shouldNotCallASilentlyLostCommandSafe() {
        BrokenSimulation broken = PlantedBug.RESTORE_NOT_NOTICED.in(
                simulation(PlantedBug.RESTORE_NOT_NOTICED, 3).withOperations());
        long seed = LongStream.range(425, 425 + OPERATION_SEEDS)
                .filter(each -> String.valueOf(broken.run(each).violation()).contains("undone without a warning"))
                .findFirst()
                .orElseThrow();

        assertEquals("VmsRun", broken.run(seed).violation().checker());
        assertTrue(broken.eventsOfSafeFailure(seed).isEmpty());
    }

    @Test
    void shouldExplainAFailureByItsShortestScheduleAndItsStory() {
        BrokenSimulation broken =
                PlantedBug.CLAIM_AFTER_START.in(new Simulation(SimPools.fast(2), SimSettings.rough()));
        List<String> lines = broken.explain(1);
        assertTrue(lines.get(0).contains("ClaimBeforeStart"), lines::toString);
        assertTrue(lines.stream().anyMatch(line -> line.contains("VIOLATION")), lines::toString);
        List<String> shortest = lines.subList(0, lines.indexOf("What happens in it:"));
        assertFalse(
                shortest.stream().anyMatch(line -> line.contains(" for ")),
                () -> "a start needs no fault to be wrong: " + lines);
    }
}
