package dev.liveset.failover.search;

import java.util.ArrayList;
import java.util.List;

/**
 * Turns a series of planner results into alerts. Each alert is raised once, when its condition
 * first occurs. Not thread-safe.
 */
public final class PlannerAlerts {

    private static final int UNKNOWN = Integer.MAX_VALUE;
    private int last = UNKNOWN;
    private boolean overcommitted;

    /**
     * Records how many host failures the pool is now guaranteed to survive, and returns any new alerts.
     *
     * @param promised the number of host failures that the pool is now guaranteed to survive
     * @param target the number of host failures that the pool should tolerate
     */
    public List<PlannerAlert> onPromise(int promised, int target) {
        List<PlannerAlert> alerts = new ArrayList<>();
        if (last != UNKNOWN && promised < last) {
            alerts.add(new PlannerAlert.PromiseDropped(last, promised));
        }
        boolean now = promised < target;
        if (now && !overcommitted) {
            alerts.add(new PlannerAlert.Overcommitted(target, promised));
        } else if (!now && overcommitted) {
            alerts.add(new PlannerAlert.NoLongerOvercommitted(target));
        }
        last = promised;
        overcommitted = now;
        return alerts;
    }
}
