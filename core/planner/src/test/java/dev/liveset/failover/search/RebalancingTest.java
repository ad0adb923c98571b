package dev.liveset.failover.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.failover.AntiAffinityGroup;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.RackToleranceTest;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.RebalanceStep.Goal;
import dev.liveset.failover.search.Rebalancing.Move;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Plans that restore a missed target, and rebalancing one step at a time. */
class RebalancingTest {
    @Test
    void shouldRestoreAMissedTargetInABalancedPool() {
        PlannerPool pool = fragmented();
        assertEquals(0, tolerated(pool));
        assertEquals(List.of(), plan(pool, 0).moves());

        Rebalancing plan = plan(pool, 1);

        assertEquals(1, plan.moves().size());
        assertTrue(plan.isFewest());
        assertEquals(1, tolerated(Layout.after(pool, plan.moves())));
        assertEquals(List.of(), plan(Layout.after(pool, plan.moves()), 1).moves());
        assertEquals(Goal.TARGET, steps(pool, none(pool), 1).get(0).goal());
    }

    @Test
    void shouldGatherFreeMemoryWithManyMigrations() {
        PlannerPool.Builder builder = hosts(5);
        builder.add(PlannerVm.named("large", 64).on(0));
        IntStream.range(0, 64)
                .forEach(vm -> builder.add(PlannerVm.named("small", 4).on(1 + vm % 4)));
        PlannerPool pool = builder.build();
        assertEquals(0, tolerated(pool));

        assertEquals(1, tolerated(Layout.after(pool, plan(pool, 1).moves())));
        assertEquals(1, tolerated(after(pool, steps(pool, none(pool), 1))));
    }

    @Test
    void shouldMoveNothingForATargetThatIsOutOfReach() {
        assertEquals(List.of(), plan(fragmented(), 2).moves());
        assertEquals(List.of(), steps(fragmented(), none(fragmented()), 2));
    }

    @Test
    void shouldMakeRoomForARuleStepByStep() {
        PlannerPool.Builder pool = hosts(3);
        pool.add(PlannerVm.named("db", 60).with(Protection.UNPROTECTED).on(0));
        pool.add(PlannerVm.named("other", 60).with(Protection.UNPROTECTED).on(1));

        assertEquals(
                List.of(
                        new RebalanceStep(new Move(1, 1, 2), Goal.RULE),
                        new RebalanceStep(new Move(0, 0, 1), Goal.RULE)),
                steps(pool.build(), List.of(new VmPreference(0b010, 0, -1), VmPreference.NONE), 0));
    }

    /** Five VMs that should be apart share three hosts, so a swap of two of them changes nothing. */
    @Test
    void shouldNotSwapVmsOfOneGroupForEver() {
        PlannerPool.Builder builder = PlannerPool.builder();
        IntStream.range(0, 3).forEach(host -> builder.add(PlannerHost.of("h" + host, 64)));
        int group = builder.add(new AntiAffinityGroup("apart", false, false));
        int[] sizes = {16, 16, 8, 4, 2, 16, 32, 8, 16, 16, 8};
        int[] places = {1, 2, 0, 2, 0, 1, 0, 0, 2, 1, 2};
        for (int vm = 0; vm < sizes.length; vm++) {
            boolean isApart = List.of(1, 4, 5, 8, 9).contains(vm);
            builder.add(PlannerVm.named("vm", sizes[vm]).on(places[vm]).inGroup(isApart ? group : PlannerVm.NO_GROUP));
        }
        PlannerPool pool = builder.build();
        List<VmPreference> preferences = new ArrayList<>(none(pool));
        preferences.set(0, new VmPreference(0b010, 0, -1));
        preferences.set(2, new VmPreference(0, 1, -1));
        preferences.set(4, new VmPreference(0b001, 1, -1));
        preferences.set(7, new VmPreference(0b001, 0, -1));
        preferences.set(9, new VmPreference(0, 1, -1));

        for (int round = 0; round < 2; round++) {
            pool = after(pool, steps(pool, preferences, 1));
        }

        assertEquals(List.of(), steps(pool, preferences, 1));
    }

    @Test
    void shouldProposeOnlyMigrationsThatAreAllowed() {
        PlannerPool.Builder builder = hosts(3);
        IntStream.range(0, 4)
                .forEach(vm -> builder.add(PlannerVm.named("vm", 10).on(0)));
        PlannerPool pool = builder.build();

        assertEquals(
                Optional.of(new RebalanceStep(new Move(3, 0, 2), Goal.BALANCE)),
                Rebalancing.next(pool, none(pool), 1, move -> move.vm() == 3 && move.to() == 2, PlannerLimits.QUICK));
        assertEquals(Optional.empty(), Rebalancing.next(pool, none(pool), 1, move -> false, PlannerLimits.QUICK));
    }

    @Test
    @Tag("slow")
    void shouldFindEverySingleMigrationThatRestoresTheTarget() {
        int restorable = 0;
        for (long seed = 0; seed < 1_000; seed++) {
            PlannerPool pool = random(new Random(seed));
            if (tolerated(pool) == 0 && hasSingleCure(pool)) {
                restorable++;
                assertTrue(tolerated(Layout.after(pool, plan(pool, 1).moves())) >= 1, "seed " + seed);
            }
        }
        assertTrue(restorable > 50, restorable + " pools");
    }

    @Test
    @Tag("slow")
    void shouldKeepTheTargetDuringAStepAndTolerateNoLessAfterIt() {
        int moves = 0;
        for (long seed = 0; seed < 300; seed++) {
            PlannerPool pool = seed % 2 == 0 ? random(new Random(seed)) : RackToleranceTest.racked(seed);
            for (RebalanceStep step : steps(pool, none(pool), 1)) {
                Move move = step.move();
                int before = Math.max(0, tolerated(pool));
                PlannerPool during = pool.toBuilder()
                        .set(move.vm(), pool.vm(move.vm()).migratingTo(move.to()))
                        .build();
                pool = Layout.after(pool, List.of(move));
                assertTrue(Math.max(0, tolerated(during)) >= Math.min(1, before), "seed " + seed);
                assertTrue(Math.max(0, tolerated(pool)) >= before, "seed " + seed);
                moves++;
            }
        }
        assertTrue(moves > 100, moves + " moves");
    }

    @Test
    void shouldFindEverySingleMigrationThatMakesRoomAndProposeOnlyListsThatDo() {
        int helped = 0;
        for (long seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            PlannerPool running = random(random);
            long mib = mostFree(running) + 1 + random.nextInt(40);
            PlannerPool.Builder waiting = running.toBuilder();
            waiting.add(PlannerVm.named("down", mib));
            PlannerPool pool = waiting.build();
            Rebalancing plan = plan(pool, 1);
            boolean hasSingle = IntStream.range(0, running.vmCount())
                    .anyMatch(vm -> IntStream.range(0, running.hostCount())
                            .filter(to -> to != running.vm(vm).host()
                                    && running.freeMib(to) >= running.vm(vm).memoryMib())
                            .anyMatch(to -> running.freeMib(running.vm(vm).host())
                                            + running.vm(vm).memoryMib()
                                    >= mib));
            assertTrue(!hasSingle || plan.isPartial() && plan.moves().size() == 1, "seed " + seed);
            if (plan.isPartial()) {
                for (Move move : plan.moves()) {
                    assertTrue(pool.freeMib(move.to()) >= pool.vm(move.vm()).memoryMib(), "seed " + seed);
                    pool = Layout.after(pool, List.of(move));
                }
                assertTrue(mostFree(pool) >= mib, "seed " + seed);
                helped++;
            }
        }
        assertTrue(helped > 200, helped + " pools");
    }

    private static long mostFree(PlannerPool pool) {
        return IntStream.range(0, pool.hostCount())
                .mapToLong(pool::freeMib)
                .max()
                .orElseThrow();
    }

    private static boolean hasSingleCure(PlannerPool pool) {
        return IntStream.range(0, pool.vmCount())
                .anyMatch(vm -> IntStream.range(0, pool.hostCount())
                        .filter(to -> to != pool.vm(vm).host()
                                && pool.freeMib(to) >= pool.vm(vm).memoryMib())
                        .anyMatch(to -> tolerated(Layout.after(
                                        pool, List.of(new Move(vm, pool.vm(vm).host(), to))))
                                >= 1));
    }

    /** Hosts of 100 MiB that are about two thirds full. */
    private static PlannerPool random(Random random) {
        int hosts = 3 + random.nextInt(3);
        PlannerPool.Builder pool = hosts(hosts);
        for (int host = 0; host < hosts; host++) {
            for (int left = 45 + random.nextInt(40); left >= 5; ) {
                int mib = 5 + random.nextInt(Math.min(left, 55) - 4);
                pool.add(PlannerVm.named("vm", mib).on(host));
                left -= mib;
            }
        }
        return pool.build();
    }

    /** All hosts are 55 % full, so none has room for the largest VM. */
    private static PlannerPool fragmented() {
        PlannerPool.Builder pool = hosts(3);
        pool.add(PlannerVm.named("large", 55).on(0));
        for (int host = 1; host < 3; host++) {
            for (int mib : new int[] {15, 20, 20}) {
                pool.add(PlannerVm.named("small", mib).on(host));
            }
        }
        return pool.build();
    }

    private static PlannerPool.Builder hosts(int count) {
        PlannerPool.Builder pool = PlannerPool.builder();
        IntStream.range(0, count).forEach(host -> pool.add(PlannerHost.of("h" + host, 100)));
        return pool;
    }

    /** Takes steps until none helps, and moves no VM twice. */
    private static List<RebalanceStep> steps(PlannerPool pool, List<VmPreference> preferences, int target) {
        List<RebalanceStep> steps = new ArrayList<>();
        BitSet moved = new BitSet();
        while (true) {
            Optional<RebalanceStep> step = Rebalancing.next(
                    after(pool, steps), preferences, target, move -> !moved.get(move.vm()), PlannerLimits.QUICK);
            if (step.isEmpty()) {
                return steps;
            }
            steps.add(step.get());
            moved.set(step.get().move().vm());
        }
    }

    private static PlannerPool after(PlannerPool pool, List<RebalanceStep> steps) {
        return Layout.after(pool, steps.stream().map(RebalanceStep::move).toList());
    }

    private static Rebalancing plan(PlannerPool pool, int target) {
        return Rebalancing.of(pool, none(pool), target, PlannerLimits.QUICK);
    }

    private static List<VmPreference> none(PlannerPool pool) {
        return Collections.nCopies(pool.vmCount(), VmPreference.NONE);
    }

    private static int tolerated(PlannerPool pool) {
        return new SearchingPlanner().toleratedHostFailures(pool);
    }
}
