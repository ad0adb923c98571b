package dev.liveset.failover.search;

import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.SearchingPlanner;
import java.util.BitSet;

/**
 * A simple planner that places VMs in order of decreasing size, each on the host with the most free memory. It serves
 * as a baseline for {@link SearchingPlanner}.
 *
 * <p>This planner is fast and spreads the load over the surviving hosts, but it can miss a valid placement. It reports
 * that a pool survives a number of host failures only after making a plan for every way in which that many hosts can
 * fail. For a large pool, it therefore reports a low number.
 */
public final class WorstFitPlanner implements FailoverPlanner {

    private final int planLimit;

    /**
     * Creates a planner that tries at most {@code planLimit} restart plans when it calculates how many host failures a
     * pool survives. The limit applies separately to simultaneous and to sequential failures.
     *
     * @throws IllegalArgumentException if {@code planLimit} is less than 1
     */
    public WorstFitPlanner(int planLimit) {
        if (planLimit < 1) {
            throw new IllegalArgumentException("planLimit is " + planLimit + "; give at least 1");
        }
        this.planLimit = planLimit;
    }

    /**
     * Creates a planner that tries at most 4096 restart plans when it calculates how many host failures a pool
     * survives. The limit applies separately to simultaneous and to sequential failures.
     */
    public WorstFitPlanner() {
        this(4096);
    }

    @Override
    public FailoverPlan plan(PlannerPool pool, BitSet lostHosts) {
        return PlanMaking.plan(pool, lostHosts, Packer.only(FitRule.WORST_FIT), false);
    }

    @Override
    public FailoverPromise maxHostFailuresToTolerate(PlannerPool pool) {
        return new EveryLossPlanned(this, planLimit).promise(pool);
    }
}
