package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What trouble with the storage costs a pool with the balanced timings, and what the pool says beforehand. */
class StorageOutageTest {
    private static final Timings TIMINGS = TimingPresets.balanced();

    @ParameterizedTest
    @CsvSource({
        "3, XENSERVER, '', ''",
        "3, MAJORITY, '', ''",
        "2, XENSERVER, '', 'start h2, or confirm that it is off'",
        "2, MAJORITY, '', 'start h2, or confirm that it is off'",
        "2, XENSERVER, confirm-dead h2, ''",
        "3, XENSERVER, reset h3, 'h3 started or had a storage error less than ten minutes ago'",
        "3, MAJORITY, reboot h3, 'h3 started or had a storage error less than ten minutes ago'",
    })
    @Tag("slow")
    void shouldWarnOfJustTheOutagesThatResetIt(int hosts, PoolConfig.Policy policy, String then, String words) {
        try (TestPool pool = pool(hosts, policy)) {
            pass(pool.play("lose-host h2"), 40);
            pass(then.isEmpty() ? pool : pool.play(then), 50);
            Optional<String> warning = problem(pool, Problem.Code.OUTAGE_NOT_TOLERATED);
            assertEquals(
                    !words.isEmpty(),
                    warning.filter(text -> text.contains(words)).isPresent(),
                    warning::toString);

            pass(pool.play("hang-all-storage for 100"), 30);
            problem(pool, Problem.Code.POOL_LOST_STATEFILE)
                    .ifPresent(text -> assertEquals(words.isEmpty(), text.contains("VMs keep running"), text));
            pass(pool, 65);

            assertEquals(words.isEmpty() ? 0 : hosts - 1, resets(pool));
        }
    }

    @Test
    @Tag("slow")
    void shouldEndTheWarningAndSurviveTenMinutesAfterABoot() {
        try (TestPool pool = pool(3, PoolConfig.Policy.XENSERVER)) {
            pass(pool.play("reset h3"), 40);
            pass(pool.play("lose-host h2"), 540);
            assertTrue(problem(pool, Problem.Code.OUTAGE_NOT_TOLERATED).isPresent());
            pass(pool, 40);
            assertEquals(Optional.empty(), problem(pool, Problem.Code.OUTAGE_NOT_TOLERATED));

            pass(pool.play("unmount all for 100"), 120);
            pass(pool.play("power-on h2"), 20);

            assertEquals(0, resets(pool));
            pool.play("expect-online all");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "5, XENSERVER, hang-all-storage for 40; unmount 01110 for 40, unmount 00001 for 600",
        "3, XENSERVER, hang-all-storage for 40; unmount 010 for 40, hang-storage h3 for 600",
        "3, MAJORITY, hang-all-storage for 30; hang-handle h1 for 35; hang-handle h2 for 35, lose-host h3",
        "3, MAJORITY, hang-all-storage for 30; hang-handle h1 for 35; hang-handle h2 for 600, lose-host h3",
    })
    @Tag("slow")
    void shouldLoseOnlyTheHostThatDoesNotReturnToTheDisk(
            int hosts, PoolConfig.Policy policy, String outage, String loss) {
        try (TestPool pool = pool(hosts, policy)) {
            UUID vm = pool.startVm("web", "h" + hosts);

            pass(pool.play(outage.split("; ", -1)).play(loss), 220);

            assertTrue(pool.hostOf(vm).isPresent());
            pool.play("expect-died " + "0".repeat(hosts - 1) + "1");
        }
    }

    @Test
    @Tag("slow")
    void shouldWarnSoonAfterAMaintenanceWithPatientTimingsButOnlyOfARealRisk() {
        for (boolean hasHadAnError : new boolean[] {true, false}) {
            try (TestPool pool = TestPool.of(SimPools.withTimings(3, TimingPresets.patient()), SimSettings.calm())
                    .asShipped()) {
                pass(pool, 700);
                pass(hasHadAnError ? pool.play("fail-all-storage for 10") : pool, 60);
                pool.await(pool.member("h1").enterMaintenance(pool.host("h3").id()));
                pass(pool, 13);

                assertEquals(
                        hasHadAnError,
                        problem(pool, Problem.Code.OUTAGE_NOT_TOLERATED).isPresent());
            }
        }
    }

    /** h1 is the first to know that the removal lasts, and h2 has to read that. */
    @Test
    @Tag("slow")
    void shouldSurviveAnOutageAsSoonAsTheWarningAboutARemovalHasEnded() {
        try (TestPool pool = TestPool.of(SimPools.withTimings(3, TimingPresets.patient()), SimSettings.calm())
                .asShipped()) {
            pass(pool.play("switch-off h3"), 30);
            pool.await(pool.member("h1").eject(pool.host("h3").id()));
            pass(pool, 60);
            pass(pool.play("reboot h2"), 400);
            assertTrue(problem(pool, Problem.Code.OUTAGE_NOT_TOLERATED).isPresent());
            while (problem(pool, Problem.Code.OUTAGE_NOT_TOLERATED).isPresent()) {
                pool.run(Duration.ofMillis(100));
            }
            long resets = resets(pool);

            pass(pool.play("hang-all-storage for 250"), 280);

            assertEquals(resets, resets(pool));
        }
    }

    @Test
    void shouldWarnAMajorityThatLosesAMemberDuringAnOutageSoonAfterABoot() {
        try (TestPool pool = pool(3, PoolConfig.Policy.MAJORITY)) {
            pass(pool.play("reboot h1"), 60);

            pass(pool.play("lose-host h3", "hang-all-storage for 100"), 40);

            assertTrue(problem(pool, Problem.Code.OUTAGE_NOT_TOLERATED)
                    .orElseThrow()
                    .contains("at once"));
        }
    }

    @Test
    void shouldNotKeepOutEitherOfTwoHostsThatWereHalfOfThePool() {
        try (TestPool pool = pool(4, PoolConfig.Policy.XENSERVER)) {
            pass(pool.play("lose-host h3", "lose-host h4"), 80);

            assertTrue(problem(pool, Problem.Code.OUTAGE_NOT_TOLERATED)
                    .orElseThrow()
                    .contains("h3, h4 are down"));
        }
    }

    @Test
    void shouldReportAFailureOfTheDiskThatAnEarlierAgentHasOpened() {
        try (TestPool pool = pool(3, PoolConfig.Policy.XENSERVER)) {
            pass(pool.play("move-statefile 5"), 40);
            pass(pool.play("fail-all-storage for 30"), 8);

            assertTrue(
                    problem(pool, Problem.Code.STORAGE_FAILING).orElseThrow().contains("cannot access the statefile"));
        }
    }

    @Test
    void shouldNameTheHostThatHasAnotherDisk() {
        try (TestPool pool = pool(3, PoolConfig.Policy.XENSERVER)) {
            pass(pool.play("unmount all for 16", "mount-replica h2 for 70"), 60);
            assertTrue(problem(pool, Problem.Code.STORAGE_FAILING).orElseThrow().contains("no answer from h2."));

            pass(pool, 30);
            pool.startVm("web", "h2");
            assertEquals(0, resets(pool));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"hang-storage", "fail-storage"})
    @Tag("slow")
    void shouldSurviveTheStatedStallAndNotTheGracePeriod(String fault) {
        try (TestPool pool = pool(3, PoolConfig.Policy.XENSERVER)) {
            for (int turn = 0; turn < 5; turn++) {
                pass(
                        pool.play(fault + " h3 for "
                                + TIMINGS.proof().storageStall().nanos() / 1e9),
                        30);
            }
            assertEquals(0, resets(pool));
            assertTrue(pool.log().stream()
                    .anyMatch(line -> line.contains("can be reset if it loses the statefile for 24 s")));

            pass(pool.play(fault + " h3 for 27"), 30);
            assertEquals(1, resets(pool));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"h1", "h2", "h3"})
    @Tag("slow")
    void shouldRestartAVmAlthoughASurvivorCannotWriteItsRegions(String sick) {
        try (TestPool pool = pool(4, PoolConfig.Policy.XENSERVER)) {
            UUID vm = pool.startVm("web", "h4");

            pass(pool.play("fail-regions " + sick + " for 130", "lose-host h4"), 120);

            assertTrue(pool.hostOf(vm).isPresent());
            assertTrue(resets(pool) <= 1);
        }
    }

    @Test
    @Tag("slow")
    void shouldResetNobodyIfNoHostCanWriteItsRegions() {
        try (TestPool pool = pool(3, PoolConfig.Policy.XENSERVER)) {
            UUID vm = pool.startVm("web", "h3");

            pass(pool.play("fail-regions all for 150", "lose-host h3"), 190);

            assertTrue(pool.hostOf(vm).isPresent());
            assertEquals(0, resets(pool));
        }
    }

    @ParameterizedTest
    @CsvSource({"fail-all-storage, 20", "unmount all, 20", "fail-storage h1, 1", "wipe-manifest h2, 0"})
    @Tag("slow")
    void shouldNotCallARunningVmDownBecauseItsManifestCannotBeRead(String fault, int seconds) {
        try (TestPool pool = pool(3, PoolConfig.Policy.XENSERVER)) {
            pass(pool.play("lose-host h3"), 30);
            UUID vm = pool.startVm("web", "h2");
            pass(pool.play(fault), seconds);

            PoolView view = pool.await(pool.member("h1").view());
            VmView web = view.vm(vm).orElseThrow();
            assertEquals("web UNKNOWN on h2", web.toString());
            assertEquals(
                    Problem.Code.VM_STATE_UNKNOWN,
                    web.whyNotRunning().orElseThrow().code());
            assertEquals(fault.startsWith("wipe"), view.knowsVmStates());
            assertFalse(web.whyNotCovered().orElse("").contains("watchdog"));
            assertFalse(view.problems().toString().contains("is down"), view.problems()::toString);
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 2", "3, 1", "2, 1", "5, 2"})
    @Tag("slow")
    void shouldNotResetHostsThatCannotWriteTheirRegionsWhileNothingWaitsForThem(int hosts, int sick) {
        try (TestPool pool = pool(hosts, PoolConfig.Policy.XENSERVER)) {
            UUID master = pool.member("h1").master().orElseThrow();
            List<TestHost> others = pool.hosts().stream()
                    .filter(host -> !host.id().equals(master))
                    .limit(sick)
                    .toList();
            others.forEach(host -> pool.startVm("on-" + host.name(), host.name()));
            // Each of them has the restart of a guest to record.
            for (int each = 0; each < sick; each++) {
                pool.play("fail-regions " + others.get(each).name() + " for 200", "halt-vm " + (each + 2));
            }
            pass(pool, 60);

            pool.startVm("web", pool.host(master).name());
            pass(pool, 160);

            assertEquals(0, resets(pool));
            assertTrue(pool.log().stream().anyMatch(line -> line.contains("write error in a region")));
        }
    }

    @ParameterizedTest
    @CsvSource({"3, h3, h1", "3, h2, h3", "5, h5, h2"})
    @Tag("slow")
    void shouldTakeAConfirmationWhileTheSurvivorsTryAReopenedDisk(int hosts, String dead, String asked) {
        try (TestPool pool = pool(hosts, PoolConfig.Policy.MAJORITY)) {
            UUID vm = pool.startVm("web", dead);
            pass(pool.play("lose-host " + dead, "unmount all for 3"), 180);
            assertTrue(problem(pool, Problem.Code.STORAGE_FAILING)
                    .orElseThrow()
                    .contains("Start " + dead + ", or else confirm"));

            assertEquals(
                    CommandResult.OK,
                    pool.await(pool.member(asked)
                            .operations()
                            .confirmOff(pool.host(dead).id())));

            pool.runUntil(() -> pool.hostOf(vm).isPresent(), Duration.ofSeconds(90));
            assertEquals(0, resets(pool));
        }
    }

    private static TestPool pool(int hosts, PoolConfig.Policy policy) {
        TestPool pool = TestPool.of(SimPools.withTimings(hosts, TIMINGS).withPolicy(policy), SimSettings.calm())
                .allowExtraResets();
        pool.startVm("db", "h1");
        return pool;
    }

    private static void pass(TestPool pool, int seconds) {
        pool.run(Duration.ofSeconds(seconds));
    }

    private static Optional<String> problem(TestPool pool, Problem.Code code) {
        return pool.await(pool.member("h1").view()).problems().stream()
                .filter(problem -> problem.code() == code)
                .map(problem -> problem.message() + " " + problem.advice())
                .findFirst();
    }

    private static long resets(TestPool pool) {
        return pool.log().stream()
                .filter(line -> line.matches(".* dead \\((fence|watchdog).*"))
                .count();
    }
}
