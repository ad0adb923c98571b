package dev.liveset.failover;

import org.jspecify.annotations.NullMarked;

/**
 * Limits on how much the planner searches. The limits count steps, not time, so every machine gets the same answer.
 *
 * <p>One step is about the work of checking 32 hosts for one VM.
 *
 * @param nodesPerPlan the maximum number of nodes that the branch-and-bound search visits for one plan; at least 0.
 *     This search runs only if the planner's quick heuristics cannot place the VMs.
 * @param stepsPerPromise the maximum number of steps spent trying to prove that the pool survives more host failures
 *     than quick capacity calculations can show; at least 0. In pools of up to 256 VMs, the search that covers hosts
 *     failing one after another gets thirty times as many steps.
 */
@NullMarked
public record PlannerLimits(int nodesPerPlan, long stepsPerPromise) {

    /** Limits for everyday use. With them, the planner takes tens of milliseconds for a pool of 64 hosts. */
    public static final PlannerLimits QUICK = new PlannerLimits(20_000, 100_000);

    /** Higher limits, for reports. With them, the planner may take about a second per pool. */
    public static final PlannerLimits THOROUGH = new PlannerLimits(20_000, 20_000_000);

    public PlannerLimits {
        if (nodesPerPlan < 0 || stepsPerPromise < 0) {
            throw new IllegalArgumentException(
                    "limits are " + nodesPerPlan + " and " + stepsPerPromise + "; give 0 or more");
        }
    }
}
