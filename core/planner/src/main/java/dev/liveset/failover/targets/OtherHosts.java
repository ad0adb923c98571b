package dev.liveset.failover.targets;

import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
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
    /** Of more VMs, only those that use the most resources are tried elsewhere. */
    private static final int MOST_VMS = 4;

    /** Each try is a proof, whose cost grows with the pool. This limits the tries times its VMs and hosts. */
    private static final int MOST_WORK = 65_536;

    private OtherHosts() {}

    /** Returns the first good pool in which one of the VMs has another host. Those with more free memory come first. */
    static Optional<PlannerPool> find(PlannerPool placed, int[] vms, Predicate<PlannerPool> isGood) {
        Occupancy occupancy = new Occupancy(placed);
        List<Integer> emptiestFirst = IntStream.range(0, placed.hostCount())
                .boxed()
                .sorted(Comparator.comparingLong(host -> -placed.freeMib(host)))
                .toList();
        int[] heaviest = IntStream.of(vms)
                .boxed()
                .sorted(Comparator.comparingLong(vm -> -resourcesOf(placed.vm(vm))))
                .limit(MOST_VMS)
                .mapToInt(Integer::intValue)
                .toArray();
        int triesLeft = MOST_WORK / Math.max(1, placed.vmCount() * placed.hostCount());
        for (int host : emptiestFirst) {
            for (int vm : heaviest) {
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

    private static long resourcesOf(PlannerVm vm) {
        return vm.resources().values().stream().mapToLong(Long::longValue).sum();
    }
}
