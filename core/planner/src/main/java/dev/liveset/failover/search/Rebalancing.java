package dev.liveset.failover.search;

import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.VmPreference;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The migrations that restore a pool's failure target and placement rules, and even out its memory load. Each one is
 * possible once the earlier ones are complete. See <a href="{@docRoot}/manual/PLANNER.html">PLANNER</a>.
 *
 * @param moves the migrations, in order
 * @param stillBroken the rules that stay broken after them
 * @param isFewest whether a search has shown that no shorter list achieves as much
 * @param isPartial whether another run may find more, because the list ends at {@link #MAX_MOVES} or when a VM can start
 */
public record Rebalancing(List<Move> moves, List<BrokenRule> stillBroken, boolean isFewest, boolean isPartial) {
    /** The maximum number of migrations in one result. */
    public static final int MAX_MOVES = 500;

    /** One migration. The VM and the hosts are given by index. */
    public record Move(int vm, int from, int to) {}

    public Rebalancing {
        moves = List.copyOf(moves);
        stillBroken = List.copyOf(stillBroken);
    }

    /**
     * Calculates the migrations. They never lower the proven number of tolerated host failures for the sake of balance.
     * For the sake of a rule, they may lower it as far as {@code target}. If the pool misses that target, they restore it
     * where a bounded search finds a way, even at the cost of a preference. If a protected VM is down and fits on no host,
     * the result has only the migrations that make room for it, whatever they cost.
     *
     * @param preferences one for each VM of the pool
     */
    public static Rebalancing of(PlannerPool pool, List<VmPreference> preferences, int target, PlannerLimits limits) {
        return new MoveSearch(pool, preferences, target, any -> true, limits).run();
    }

    /**
     * Calculates only the next migration, for a scheduler that rebalances unattended. It lowers the proven number of
     * tolerated host failures only to make room for a VM that is down. While the VM has memory on both hosts, the number
     * may fall to the target.
     *
     * <p>Carry the migration out, describe the pool again, and repeat until the result is empty. The call remembers
     * nothing, and a migration may only prepare the next one. To keep VMs from going back and forth, let {@code mayMove}
     * refuse a second migration of a VM in one such series, and a return to a host that it has left in an earlier one.
     *
     * <p>The same arguments give the same result. The search can take half a second among 10,000 VMs. It also proposes
     * migrations for a small imbalance, so the caller decides when a series is worth beginning.
     *
     * @param preferences one for each VM of the pool
     * @param target the number of host failures that the pool should tolerate, or 0 for none
     * @param mayMove which migrations may be proposed; it is asked often, on the calling thread
     * @return empty if the search finds no migration that helps
     * @throws IllegalArgumentException if the number of preferences is not that of the VMs
     */
    public static Optional<RebalanceStep> next(
            PlannerPool pool,
            List<VmPreference> preferences,
            int target,
            Predicate<Move> mayMove,
            PlannerLimits limits) {
        return new MoveSearch(pool, preferences, target, mayMove, limits).next();
    }
}
