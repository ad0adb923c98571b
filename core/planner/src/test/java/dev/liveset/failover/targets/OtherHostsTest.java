package dev.liveset.failover.targets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.VmPreference;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A VM waits for a host. By memory alone it would start on host 1, whose CPUs the running VM needs after a failure. */
class OtherHostsTest {
    private static final int WAITING = 1;
    private static final Targets ONE_FAILURE = new Targets(1, false, new BitSet(), 64);

    private final FailoverPlanner planner = new SearchingPlanner();

    private static PlannerPool pool(int cpusOfLastHost) {
        PlannerPool.Builder pool = PlannerPool.builder().resource("cpus");
        pool.add(PlannerHost.of("full", 8).with("cpus", 4));
        pool.add(PlannerHost.of("spare", 8).with("cpus", 4));
        pool.add(PlannerHost.of("small", 8).with("cpus", cpusOfLastHost));
        pool.add(PlannerVm.named("running", 1).with("cpus", 4).on(0));
        pool.add(PlannerVm.named("waiting", 1).with("cpus", 2));
        return pool.build();
    }

    private int hostIn(PlannerPool pool, int lastHost) {
        AdmissionRule rule = new AdmissionRule(ONE_FAILURE, 0b111);
        return new Placing(pool, Collections.nCopies(2, new VmPreference(0, 0, lastHost)), 1, rule)
                .startsIn(pool, new BitSet(), planner)
                .hostOf(WAITING);
    }

    @Test
    void shouldStartWhereTheTargetHolds() {
        assertEquals(1, planner.plan(pool(2), new BitSet()).hostOf(WAITING));
        assertEquals(2, hostIn(pool(2), PlannerVm.NO_HOST));
    }

    @Test
    void shouldLeaveTheLastHostForTheTarget() {
        assertEquals(2, hostIn(pool(2), 1));
    }

    @Test
    void shouldStillPlaceAVmThatIsHarmfulEverywhere() {
        assertEquals(1, hostIn(pool(1), PlannerVm.NO_HOST));
    }

    @Test
    void shouldCountAWaitingVmWhereItWillStart() {
        assertEquals(1, ONE_FAILURE.tolerated(pool(2), planner));
        assertEquals(0, ONE_FAILURE.tolerated(pool(1), planner));
    }

    @Test
    void shouldCountAVmOfALostHostWhereThePlannerPutsIt() {
        PlannerPool.Builder pool = pool(2).toBuilder();
        pool.add(PlannerHost.of("lost", 8).with("cpus", 4).alive(false));
        pool.set(WAITING, pool(2).vm(WAITING).on(3));

        assertEquals(0, ONE_FAILURE.tolerated(pool.build(), planner));
    }

    /** Like {@link #pool}, with 62 small hosts. */
    private static PlannerPool largePool(int smallVms) {
        PlannerPool.Builder pool = PlannerPool.builder().resource("cpus");
        pool.add(PlannerHost.of("full", 1 << 20).with("cpus", 4));
        pool.add(PlannerHost.of("spare", 8).with("cpus", 4));
        for (int host = 2; host < 64; host++) {
            pool.add(PlannerHost.of("h" + host, 1 << 19).with("cpus", 2));
        }
        pool.add(PlannerVm.named("running", 1).with("cpus", 4).on(0));
        pool.add(PlannerVm.named("waiting", 1).with("cpus", 2));
        for (int vm = 0; vm < smallVms; vm++) {
            pool.add(PlannerVm.named("vm" + vm, 64).on(2 + vm % 62));
        }
        return pool.build();
    }

    @Test
    void shouldTryOtherHostsInALargePool() {
        PlannerPool pool = largePool(2_000);
        List<VmPreference> wantsSpare = Collections.nCopies(pool.vmCount(), new VmPreference(0b10, 0, -1));
        assertEquals(1, new Placing(pool, wantsSpare, 1).answerIn(pool, planner).hostOf(WAITING));

        int host = new Placing(pool, wantsSpare, 1, new AdmissionRule(ONE_FAILURE, -1L))
                .startsIn(pool, new BitSet(), planner)
                .hostOf(WAITING);

        assertTrue(host >= 2, "host " + host);
    }

    @Test
    void shouldSpendFewTriesFirstOnHostsThatNoConfinedVmNeeds() {
        PlannerPool.Builder builder = largePool(2_000).toBuilder();
        // The emptiest half of the hosts are the only ones on which some VMs can restart.
        for (int host = 2; host < 34; host++) {
            builder.set(host, PlannerHost.of("h" + host, 1 << 20).with("cpus", 2));
            builder.add(PlannerVm.named("confined" + host, 1).on(0).allowedOn(1L | 1L << host));
        }
        PlannerPool pool = builder.set(WAITING, pool(2).vm(WAITING).on(1)).build();
        List<Integer> tried = new ArrayList<>();

        Optional<PlannerPool> found = OtherHosts.find(pool, new int[] {WAITING}, other -> {
            tried.add(other.vm(WAITING).host());
            return false;
        });

        assertEquals(Optional.empty(), found);
        assertEquals(8, tried.size());
        assertTrue(tried.stream().allMatch(host -> host >= 34), tried::toString);
    }
}
