package dev.liveset.failover.search;

import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.RackTolerance;

/**
 * What a placement is proven to survive.
 *
 * @param hosts the number of host failures
 * @param rack whether it survives the loss of any one rack
 */
record Tolerance(int hosts, boolean rack) {
    static Tolerance of(PlannerPool pool, PlannerLimits limits) {
        return new Tolerance(
                new Promise(pool, limits).tolerated(),
                RackTolerance.of(pool, limits).survives());
    }

    /** Like {@link #of}, but counts no more host failures than the target, which is much faster. */
    static Tolerance upTo(int target, PlannerPool pool, PlannerLimits limits) {
        int hosts = target <= 0 ? 0 : Math.min(target, new Promise(pool, limits).toleratedUpTo(target));
        return new Tolerance(hosts, RackTolerance.of(pool, limits).survives());
    }

    /** Whether the given pool survives at least as much. */
    boolean holdsIn(PlannerPool pool, PlannerLimits limits) {
        return (hosts <= 0 || new Promise(pool, limits).admission(hosts).isAllowed())
                && (!rack || RackTolerance.of(pool, limits).survives());
    }
}
