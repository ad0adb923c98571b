package dev.liveset.failover.targets;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.VmPreference;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TargetsTest {
    private final FailoverPlanner planner = new SearchingPlanner();

    @Test
    void shouldFindTheFirstOfManyStartsThatBreaksTheTarget() {
        PlannerPool.Builder pool = PlannerPool.of(new long[] {5, 5}, new long[0], new int[0]).toBuilder();
        List<VmChanges.Change> starts = new ArrayList<>();
        for (int number = 0; number < 9; number++) {
            PlannerVm vm = PlannerVm.named("vm" + number, 1);
            starts.add(new VmChanges.Change(
                    pool.add(vm.with(Protection.UNPROTECTED)), vm, number % 3 - 1, VmChanges.Kind.START));
        }
        Placing placing = new Placing(pool.build(), Collections.nCopies(9, new VmPreference(0, 0, -1)), 1);
        Targets targets = new Targets(1, false, new BitSet(), 64);
        var verdicts = new VmChanges(
                        placing,
                        targets,
                        starts.subList(0, 2),
                        starts.subList(2, 9),
                        false,
                        new AdmissionRule(targets, 3))
                .check(planner);
        assertEquals(Set.of(2, 3, 4, 5), verdicts.keySet());
        assertEquals(
                List.of(false, false, false, true),
                verdicts.values().stream().map(VmChanges.Verdict::isRefused).toList());
    }

    @Test
    void shouldNameAPinnedVmAndCountItOnlyIfNobodyChoseItsHosts() {
        PlannerPool free = PlannerPool.of(new long[] {9, 9}, new long[] {1, 1}, new int[] {0, 1});
        PlannerPool pinned = free.toBuilder().set(0, free.vm(0).allowedOn(1L)).build();
        assertEquals(1, new Targets(1, false, new BitSet(), 64).tolerated(pinned, planner));
        assertEquals(0, new Targets(1, false, BitSet.valueOf(new long[] {1}), 64).tolerated(pinned, planner));
        assertEquals(Map.of(0, "it can run only on host0"), Coverage.gaps(pinned, 1, planner));
    }

    @Test
    void shouldNameTheVmsThatOneFailureLeavesWithoutAHost() {
        PlannerPool pool = PlannerPool.of(new long[] {2, 2}, new long[] {6, 1}, new int[] {0, 1});
        assertEquals(Map.of(0, "no host could take it after a loss of host0"), Coverage.gaps(pool, 0, planner));
    }
}
