package dev.liveset.runtime.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.agent.step.Command;
import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.PromisedLosses;
import dev.liveset.failover.Proof;
import dev.liveset.failover.RackTolerance;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.VmPreference;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.fencing.SurvivalFacts;
import dev.liveset.quorum.QuorumAdvisor;
import dev.liveset.runtime.support.DirectExecutor;
import dev.liveset.runtime.threads.DaemonThreads;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ReplacedModuleCallsTest {
    private static final long SECOND = 1_000_000_000L;
    private static final BitSet LOST = BitSet.valueOf(new long[] {1});
    /** The VMs of host 0 fit only if the larger one goes to host 2. */
    private static final PlannerPool TIGHT =
            PlannerPool.of(new long[] {0, 6, 4}, new long[] {4, 3, 3}, new int[] {0, 0, 0});

    private final List<String> warnings = new ArrayList<>();
    private long now;

    private BoundedCall calls(ExecutorService thread) {
        return new BoundedCall(thread, TimingPresets.fast(), () -> now, warnings::add, thrown -> {});
    }

    private FailoverPlanner guarded(FailoverPlanner own) {
        return new GuardedPlanner(own, calls(new DirectExecutor()), calls(new DirectExecutor()));
    }

    private void assertWarned(String words) {
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.get(0).contains(words), warnings.get(0));
        warnings.clear();
    }

    private void assertReplaced(FailoverPlanner own, String words) {
        assertTrue(guarded(own).plan(TIGHT, LOST).isComplete());
        assertWarned(words);
    }

    @Test
    void shouldUseTheBuiltInPlannerWhenTheOwnOneFails() {
        assertReplaced((pool, lost) -> null, "returned null");
        assertReplaced(
                (pool, lost) -> {
                    throw new StackOverflowError();
                },
                "threw java.lang.StackOverflowError");
        assertReplaced((pool, lost) -> FailoverPlan.of(pool, lost, new int[] {1, 1, 1}), "has no room for it");
        assertReplaced((pool, lost) -> new SearchingPlanner().plan(pool, new BitSet()), "the plan ignores it");
        assertReplaced(
                (pool, lost) -> FailoverPlan.choosing(pool, lost, (vm, hosts) -> hosts.get(0)), "all of them fit");
    }

    @Test
    void shouldGuardTheOwnPlannersPlacementAndRackTolerance() {
        FailoverPlanner careless = new FailoverPlanner() {
            @Override
            public FailoverPlan plan(PlannerPool pool, BitSet lost) {
                return new SearchingPlanner().plan(pool, lost);
            }

            @Override
            public FailoverPlan place(PlannerPool pool, List<VmPreference> preferences, int target) {
                return plan(TIGHT, new BitSet());
            }

            @Override
            public RackTolerance rackTolerance(PlannerPool pool) {
                return new RackTolerance(List.of(), Optional.of(new CounterExample(List.of(9), List.of(), true)));
            }
        };
        PlannerPool lost = TIGHT.toBuilder().set(0, TIGHT.host(0).alive(false)).build();
        List<VmPreference> none = Collections.nCopies(3, VmPreference.NONE);
        assertEquals(2, guarded(careless).place(lost, none, 0).hostOf(0));
        assertWarned("the plan ignores it");
        assertTrue(guarded(careless).rackTolerance(lost).survives());
        assertWarned("impossible for this pool");
    }

    @Test
    void shouldLeaveAVmDownThatTheOwnPlannerAllowsOnNoSurvivor() {
        FailoverPlanner licensed = (pool, lost) -> new SearchingPlanner()
                .plan(pool.toBuilder().set(0, pool.vm(0).allowedOn(1L)).build(), lost);
        assertEquals(PlannerVm.NO_HOST, guarded(licensed).plan(TIGHT, LOST).hostOf(0));
        assertEquals(List.of(), warnings);
    }

    @Test
    void shouldNotAskAHungPlannerAgainUntilItHasReturned() {
        Semaphore release = new Semaphore(0);
        ExecutorService thread = DaemonThreads.pool("planner", 1, 1);
        FailoverPlanner planner = new GuardedPlanner(
                (pool, lost) -> {
                    release.acquireUninterruptibly();
                    return null;
                },
                calls(thread),
                calls(new DirectExecutor()));
        assertTrue(planner.plan(TIGHT, LOST).isComplete());
        assertTrue(planner.plan(TIGHT, LOST).isComplete());
        assertWarned("did not answer within 100 ms");
        now += 60 * SECOND;
        assertTrue(planner.plan(TIGHT, LOST).isComplete());
        assertWarned("has still not returned");

        release.release();
        DaemonThreads.awaitEnd(thread, 60_000);
        assertTrue(thread.isTerminated(), "no second call was queued");
    }

    @Test
    void shouldShareOneTimeLimitAmongCallsInQuickSuccession() {
        ExecutorService thread = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
            private int tasks;

            /** The first call takes 70 ms, and the second never returns. */
            @Override
            public void execute(Runnable task) {
                if (++tasks == 1) {
                    now += 70_000_000;
                    task.run();
                }
            }
        };
        FailoverPlanner planner = new GuardedPlanner(new SearchingPlanner(), calls(thread), calls(thread));
        planner.plan(TIGHT, LOST);
        now += 40_000_000;
        planner.plan(TIGHT, LOST);
        assertWarned("did not answer within 40 ms");
    }

    @Test
    void shouldNotBelieveAnImpossibleGuarantee() {
        FailoverPlanner boasting = new FailoverPlanner() {
            @Override
            public FailoverPlan plan(PlannerPool pool, BitSet lost) {
                return new SearchingPlanner().plan(pool, lost);
            }

            @Override
            public FailoverPromise maxHostFailuresToTolerate(PlannerPool pool) {
                PromisedLosses all = new PromisedLosses(3, 3, Proof.PACKING_TEST, Optional.empty());
                return new FailoverPromise(plan(pool, new BitSet()), all, all, List.of());
            }
        };
        assertEquals(1, guarded(boasting).maxHostFailuresToTolerate(TIGHT).tolerate());
        assertWarned("impossible for this pool");
    }

    @Test
    void shouldLetThePoolsPolicyDecideWhenTheOwnOneFails() {
        SurvivalFacts alone = new SurvivalFacts(0, 7, 7, 0, 1, 7, true, false, false, false);
        FencingPolicy policy = new GuardedPolicy(
                facts -> null,
                FencingPolicy.of(PoolConfig.Policy.XENSERVER),
                calls(new DirectExecutor()),
                warnings::add);
        assertEquals(FencingPolicy.Decision.FENCE_SELF, policy.decide(alone));
        assertWarned("returned null. The pool's policy decides instead.");
    }

    @Test
    void shouldPassOnOnlyChangedAdviceAndReportAnAdvisorThatThrowsOrHangs() {
        List<Integer> weights = new ArrayList<>(List.of(5, 5, 7));
        List<Command> commands = new ArrayList<>();
        List<Runnable> thread = new ArrayList<>();
        QuorumAdvisor advisor = new QuorumAdvisor() {
            @Override
            public int weight() {
                return weights.remove(0);
            }
        };
        AdvisorCalls calls = new AdvisorCalls(advisor, true, thread::add, commands::add, warnings::add, thrown -> {});
        for (int second = 0; second < 5; second++) {
            calls.poll(second * SECOND);
            thread.remove(0).run();
        }
        assertEquals(List.of(new Command.SetWeight(5), new Command.SetWeight(7)), commands);
        assertWarned("threw java.lang.IndexOutOfBoundsException");

        weights.add(7);
        calls.poll(5 * SECOND);
        thread.remove(0).run();
        for (int second = 6; second < 30; second++) {
            calls.poll(second * SECOND);
        }
        assertEquals(1, thread.size());
        assertWarned("has not returned for 10 s");
    }
}
