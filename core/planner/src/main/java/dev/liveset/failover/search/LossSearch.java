package dev.liveset.failover.search;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.Protection;
import java.util.List;

/** Holds the step budget and the result of a search for a loss that the planner cannot handle. */
public final class LossSearch {

    /** How a search ended. */
    enum Outcome {
        /** Every suspect loss of that many hosts was planned successfully. */
        NONE_BREAKS,
        /** The search found a loss for which the plan fails. */
        BROKEN,
        /** The search hit its step limit. */
        LIMIT
    }

    private final long stepLimit;
    private final RestartPlanning planning;
    private long otherSteps;
    private CounterExample found;

    /** {@code mayLookAhead} affects which placement a plan chooses, but not whether all VMs can be placed. */
    public LossSearch(PoolArrays pool, PlannerLimits limits, boolean mayLookAhead) {
        stepLimit = limits.stepsPerPromise();
        planning = new RestartPlanning(pool, Packer.searching(pool, limits.nodesPerPlan()), mayLookAhead);
    }

    RestartPlanning planning() {
        return planning;
    }

    void count(long steps) {
        otherSteps += steps;
    }

    long steps() {
        return planning.steps() + otherSteps;
    }

    boolean isAtLimit() {
        return steps() > stepLimit;
    }

    /** The loss for which the plan fails; valid after {@link Outcome#BROKEN}. */
    public CounterExample found() {
        return found;
    }

    /**
     * Places the waiting protected VMs. If they do not all fit, stores the counter-example and returns false.
     *
     * @param goal how many more losses the pool should survive afterwards, if there is a choice of placements
     * @param mayBeCertain whether a failed exhaustive search proves that no plan exists. In a sequence it does not,
     *     because a different plan for an earlier loss might have helped.
     */
    public boolean survives(Survivors state, int[] lost, int lostCount, int goal, boolean mayBeCertain) {
        if (planning.startProtected(state, goal)) {
            return true;
        }
        boolean certain = mayBeCertain && !planning.isLimitReached();
        planning.startByOrder(state);
        List<LeftOver> leftOver = PlanMaking.leftOver(state, Protection.PROTECTED);
        found = new CounterExample(
                java.util.Arrays.stream(lost, 0, lostCount).boxed().toList(), leftOver, certain);
        return false;
    }
}
