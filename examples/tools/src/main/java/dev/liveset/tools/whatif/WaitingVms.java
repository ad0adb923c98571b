package dev.liveset.tools.whatif;

import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.targets.Targets;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/** Counts the protected VMs that do not run where a running pool with this target would start them. */
record WaitingVms(int target, PlannerLimits limits) {
    /** Returns the same pool unless only other hosts than those of the packed plan keep the target. */
    PlannerPool countedIn(PlannerPool pool) {
        return new Targets(target, false, new BitSet(), pool.hostCount())
                .startedElsewhere(pool, new SearchingPlanner(limits))
                .orElse(pool);
    }

    /** Names the host of each VM that has one only in the result of {@link #countedIn}. */
    static List<String> sentences(PlannerPool pool, PlannerPool counted) {
        return IntStream.range(0, pool.vmCount())
                .filter(vm -> pool.vm(vm).host() == PlannerVm.NO_HOST)
                .mapToObj(counted::vm)
                .filter(vm -> vm.host() != PlannerVm.NO_HOST)
                .map(vm -> vm.name() + " does not run, and is counted on "
                        + counted.host(vm.host()).name() + ".")
                .toList();
    }
}
