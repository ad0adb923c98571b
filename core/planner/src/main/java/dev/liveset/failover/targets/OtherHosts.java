package dev.liveset.failover.targets;

import dev.liveset.failover.PlannerPool;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Tries other hosts for a VM that is about to start. The planner packs by memory, so under resources or hard rules its
 * choice can take the only room that another VM has after a failure.
 */
final class OtherHosts {
    /** Among more VMs, another host for just one of them rarely helps. */
    private static final int MOST_VMS = 4;

    /** Each try is a proof, whose cost grows with the pool. This limits the tries times the pool's VMs. */
    private static final int MOST_WORK = 16_384;

    private OtherHosts() {}

    static boolean areWorthTrying(int[] vms) {
        return vms.length > 0 && vms.length <= MOST_VMS;
    }

    /** Returns the first good pool in which one of the VMs has another host. Those with more free memory come first. */
    static Optional<PlannerPool> find(PlannerPool placed, int[] vms, Predicate<PlannerPool> isGood) {
        Occupancy occupancy = new Occupancy(placed);
        List<Integer> emptiestFirst = IntStream.range(0, placed.hostCount())
                .boxed()
                .sorted(Comparator.comparingLong(host -> -placed.freeMib(host)))
                .toList();
        int triesLeft = MOST_WORK / placed.vmCount();
        for (int host : emptiestFirst) {
            for (int vm : vms) {
                if (triesLeft > 0 && occupancy.canMove(vm, host)) {
                    triesLeft--;
                    PlannerPool other =
                            placed.toBuilder().set(vm, placed.vm(vm).on(host)).build();
                    if (isGood.test(other)) {
                        return Optional.of(other);
                    }
                }
            }
        }
        return Optional.empty();
    }
}
