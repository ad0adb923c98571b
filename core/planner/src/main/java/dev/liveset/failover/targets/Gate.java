package dev.liveset.failover.targets;

import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Decides which changes admission control refuses. A host that is away, or a VM that some hosts cannot start, must not
 * stop all work in a pool. So a target that is already missed, or that nobody has chosen, refuses only what the hosts
 * would lack room for if they were all at work.
 *
 * @param hosts the hosts that count as being at work
 * @param isDefault whether nobody has chosen the target of host failures
 */
public record Gate(long hosts, boolean isDefault) {
    /** @param addsLoad whether the change starts a VM, enlarges it or protects it */
    public Optional<Breach> check(
            Targets targets,
            Supplier<PlannerPool> before,
            PlannerPool after,
            boolean addsLoad,
            FailoverPlanner planner) {
        if (!isDefault || targets.rack()) {
            if (targets.missedBy(after, planner).isEmpty()) {
                return Optional.empty();
            }
            Optional<Breach> broken = targets.brokenBy(before, after, planner);
            if (broken.isPresent()) {
                return broken;
            }
        }
        int failures = Math.min(targets.hostFailures(), targets.mostAtOnce());
        Targets room = new Targets(failures, targets.rack(), new BitSet(), targets.mostAtOnce());
        return addsLoad
                ? room.missedBy(atWork(after), planner)
                : room.brokenBy(() -> atWork(before.get()), atWork(after), planner);
    }

    /** A host that has not said yet how much memory it offers counts like the largest. */
    private PlannerPool atWork(PlannerPool pool) {
        long largest = IntStream.range(0, pool.hostCount())
                .mapToLong(index -> pool.host(index).memoryMib())
                .max()
                .orElse(0);
        PlannerPool.Builder all = pool.toBuilder();
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            PlannerHost host = pool.host(Long.numberOfTrailingZeros(rest));
            long memory = host.memoryMib() > 0 || host.enabled() ? host.memoryMib() : largest;
            all.set(
                    Long.numberOfTrailingZeros(rest),
                    host.withMemory(memory).alive(true).enabled(true));
        }
        return all.build();
    }
}
