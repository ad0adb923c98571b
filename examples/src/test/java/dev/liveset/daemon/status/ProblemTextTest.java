package dev.liveset.daemon.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.TimingPresets;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.view.HostFailure;
import dev.liveset.member.view.PaperViews;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The command for these problems depends on words in the library's advice. */
class ProblemTextTest {
    private static String toDo(TestPool pool, Problem.Code code) {
        PoolView view = pool.await(pool.member("h1").view());
        return view.problems().stream()
                .filter(problem -> problem.code() == code)
                .map(problem -> ProblemText.toDo(problem, view))
                .collect(Collectors.joining());
    }

    @Test
    void shouldOfferToRebalanceAMisplacedVm() {
        try (TestPool pool = TestPool.of(2)) {
            UUID vm = pool.startVm("db", "h1");
            pool.await(pool.member("h1").operations().setVm(vm, Map.of("prefer", "h2")))
                    .orThrow();

            assertEquals("Rebalance the pool: liveset rebalance", toDo(pool, Problem.Code.VM_MISPLACED));
        }
    }

    @Test
    void shouldOfferSlowerTimingsToAHostThatKeepsPausing() {
        try (TestPool pool = TestPool.of(SimPools.withTimings(1, TimingPresets.responsive()), SimSettings.calm())) {
            pool.play("5 freeze h1 for 2.5", "75 freeze h1 for 2.5", "145 freeze h1 for 2.5")
                    .run(Duration.ofSeconds(155));

            assertEquals(
                    "Check the host's load, or use the timings balanced: liveset ha timings balanced",
                    toDo(pool, Problem.Code.TIMINGS_TIGHT));
        }
    }

    @Test
    void shouldOfferALowerTargetEvenIfThePoolHasJustRecovered() {
        try (TestPool pool = TestPool.of(2)) {
            pool.startVm("db", "h1");
            pool.await(pool.member("h1").operations().tolerate(1)).orThrow();

            assertEquals(
                    "Check it: liveset ha tolerate 0",
                    ProblemText.toDo(
                            PaperViews.problem(Problem.Code.OVERCOMMITTED, "The pool misses its target."),
                            pool.await(pool.member("h1").view())));
        }
    }

    @Test
    void shouldOfferTheMajorityPolicyAfterALossOfTheStorageAndAHost() {
        HostFailure failure = new HostFailure("h2", VerdictCode.RULE2_BROKEN, 0, "");

        assertEquals("liveset ha policy majority", ProblemText.command(failure.code(), failure.advice()));
    }

    @Test
    void shouldNotPutTheNameOfAHostIntoACommandForAVm() {
        try (TestPool pool = TestPool.of(2)) {
            Problem problem = PaperViews.problem(
                    Problem.Code.HOST_CANNOT_DRAIN, "win cannot migrate; set maintenance=restart for it.");

            assertEquals(
                    "Check it: liveset host on HOST",
                    ProblemText.toDo(problem, pool.await(pool.member("h1").view())));
        }
    }
}
