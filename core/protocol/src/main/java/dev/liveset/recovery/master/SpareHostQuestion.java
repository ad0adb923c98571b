package dev.liveset.recovery.master;

import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.RackTolerance;

/**
 * Asks whether the pool still meets its targets without one more host. A target that the pool misses anyway does not
 * count.
 *
 * @param all the evacuation of that host and of those that are already draining
 * @param others the evacuation of those others alone
 */
record SpareHostQuestion(EvacuationQuestion all, EvacuationQuestion others, boolean haEnabled, boolean toleratesRack)
        implements Planning.Question<SpareHostQuestion.Outcome> {
    /**
     * @param brokenPromise what the pool would tolerate, or null unless that breaks the target for host failures
     * @param brokenRacks likewise for the loss of a rack
     */
    record Outcome(FailoverPlan plan, FailoverPromise brokenPromise, RackTolerance brokenRacks) {}

    @Override
    public Outcome answer(FailoverPlanner planner) {
        FailoverPlan plan = all.answer(planner);
        if (!haEnabled) {
            return new Outcome(plan, null, null);
        }
        PlannerPool after = all.after(plan);
        int target = all.placement().target();
        FailoverPromise promise = planner.maxHostFailuresToTolerate(after);
        if (promise.tolerate() < target
                && planner.maxHostFailuresToTolerate(withHost(planner)).tolerate() >= target) {
            return new Outcome(plan, promise, null);
        }
        RackTolerance racks = toleratesRack ? planner.rackTolerance(after) : null;
        boolean breaksRacks = racks != null
                && !racks.survives()
                && planner.rackTolerance(withHost(planner)).survives();
        return new Outcome(plan, null, breaksRacks ? racks : null);
    }

    private PlannerPool withHost(FailoverPlanner planner) {
        return others.after(others.answer(planner));
    }
}
