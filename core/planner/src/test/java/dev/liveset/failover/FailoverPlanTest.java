package dev.liveset.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.failover.search.WorstFitPlanner;
import java.util.BitSet;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FailoverPlanTest {
    private static final int NONE = PlannerVm.NO_HOST;
    private static final BitSet LOST = BitSet.valueOf(new long[] {1});

    /** Host a is lost with db and web. Host b has the twin of db, c is small, and d is in maintenance. */
    private static PlannerPool pool() {
        PlannerPool.Builder pool = PlannerPool.builder();
        pool.add(PlannerHost.of("a", 8));
        pool.add(PlannerHost.of("b", 16));
        pool.add(PlannerHost.of("c", 4));
        pool.add(PlannerHost.of("d", 16).enabled(false));
        int apart = pool.add(new AntiAffinityGroup("databases", true));
        pool.add(PlannerVm.named("db", 4).on(0).inGroup(apart));
        pool.add(PlannerVm.named("web", 2).on(0));
        pool.add(PlannerVm.named("twin", 4).on(1).inGroup(apart));
        return pool.build();
    }

    private static String refusal(int... hostOfVm) {
        return assertThrows(IllegalArgumentException.class, () -> FailoverPlan.of(pool(), LOST, hostOfVm))
                .getMessage();
    }

    @Test
    void shouldAcceptPlacementsThatObeyThePool() {
        FailoverPlan plan = FailoverPlan.of(pool(), LOST, new int[] {2, 1, 1});
        assertEquals(
                List.of(new Placement(0, 2), new Placement(1, 1)),
                plan.waves().get(0).placements());
        assertTrue(plan.isComplete());
    }

    @Test
    void shouldNameTheVmAndTheRuleThatAPlacementBreaks() {
        assertEquals("the plan has 1 VMs, but the pool has 3", refusal(2));
        assertEquals("VM db is placed on host 9, which is not in the pool", refusal(9, 1, NONE));
        assertEquals("VM db is placed on a, which is lost", refusal(0, 1, NONE));
        assertEquals("VM db is placed on d, which is disabled or may not run it", refusal(3, 1, NONE));
        assertEquals("VM db is placed on b, which runs a VM that it must be kept apart from", refusal(1, 1, NONE));
        assertEquals("VM web is placed on c, which has no room for it", refusal(2, 2, NONE));
        assertEquals("VM twin is placed although it needs no restart", refusal(2, 1, 2));
        assertEquals("VM web is not placed although it fits on b", refusal(2, NONE, NONE));
    }

    @Test
    void shouldLeaveOverAVmThatFitsNowhereAfterTheOtherPlacements() {
        FailoverPlan plan = FailoverPlan.of(pool(), LOST, new int[] {NONE, 2, NONE});
        assertFalse(plan.isKept());
        assertEquals(LeftOver.Reason.ANTI_AFFINITY, plan.leftOver().get(0).reason());
    }

    @Test
    void shouldOfferOnlyHostsOnWhichTheVmStillFits() {
        FailoverPlan plan = FailoverPlan.choosing(pool(), LOST, (vm, hosts) -> hosts.get(hosts.size() - 1));
        assertEquals(List.of(2, 1, NONE), List.of(plan.hostOf(0), plan.hostOf(1), plan.hostOf(2)));
        assertThrows(
                IllegalArgumentException.class,
                () -> FailoverPlan.choosing(pool(), LOST, (vm, hosts) -> pool().host(0)));
    }

    @Test
    void shouldRejectAPlanThatWasMadeForAnotherLoss() {
        FailoverPlan nothingLost = new SearchingPlanner().plan(pool(), new BitSet());
        assertThrows(IllegalArgumentException.class, () -> nothingLost.validate(pool(), LOST));
    }

    @Test
    void shouldCalculateTheGuaranteeOfAPlannerThatOnlyPlans() {
        FailoverPlanner first = (pool, lost) -> FailoverPlan.choosing(pool, lost, (vm, hosts) -> hosts.get(0));
        PlannerPool pool = PlannerPool.of(new long[] {4, 4, 4}, new long[] {4, 4, 4}, new int[] {0, 1, 2});
        assertEquals(1, first.maxHostFailuresToTolerate(pool).tolerate());
    }

    @Test
    void shouldFindEveryPlanOfTheBuiltInPlannersValid() {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            PlannerPool.Builder builder = PlannerPool.builder();
            IntStream.range(0, 4)
                    .forEach(host -> builder.add(PlannerHost.of("h" + host, 12)
                            .alive(random.nextInt(6) > 0)
                            .enabled(random.nextInt(6) > 0)));
            int group = builder.add(new AntiAffinityGroup("g", random.nextBoolean()));
            for (int vm = 0; vm < 8; vm++) {
                builder.add(PlannerVm.named("vm" + vm, 1 + random.nextInt(5))
                        .on(random.nextInt(5) - 1)
                        .with(Protection.values()[random.nextInt(3)])
                        .allowedOn(random.nextInt(4) == 0 ? random.nextInt(16) : -1)
                        .inGroup(random.nextInt(4) == 0 ? group : PlannerVm.NO_GROUP));
            }
            PlannerPool pool = builder.build();
            BitSet lost = BitSet.valueOf(new long[] {random.nextInt(8)});
            new SearchingPlanner().plan(pool, lost).validate(pool, lost);
            new WorstFitPlanner().plan(pool, lost).validate(pool, lost);
        }
    }
}
