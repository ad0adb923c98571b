package dev.liveset.failover.search;

import dev.liveset.failover.PlannerLimits;
import java.util.List;

/**
 * Calculates how many further simultaneous losses a state would survive, up to {@link #FAR}. A plan uses this to avoid
 * placements that leave the pool weaker than necessary.
 *
 * <p>The answer depends only on the state, so calculating a guarantee and making the actual plans lead to the same
 * choices.
 */
final class Lookahead {

    /**
     * How many losses plans look ahead. A placement that is worse for the next two losses cannot be part of a longer
     * guarantee, so rejecting it breaks none.
     */
    static final int FAR = 2;

    /** The maximum number of complete placements to compare. */
    static final int PLACEMENTS = 120;

    private static final int MAX_VMS = 256;
    private static final PlannerLimits SHORT = new PlannerLimits(500, 5_000);

    private final PoolArrays pool;
    private long steps;
    private boolean certain;

    Lookahead(PoolArrays pool) {
        this.pool = pool;
    }

    /**
     * Whether plans for this pool look ahead. The pool must have few VMs, and sizes that do not divide each other
     * (otherwise plans preserve whole slots instead). Losing hosts or adding hosts or memory does not change the
     * answer.
     */
    static boolean suits(PoolArrays pool) {
        return !pool.sizes.divides && pool.vmCount <= MAX_VMS;
    }

    long steps() {
        return steps;
    }

    /**
     * Whether the state certainly survives no more losses than {@link #number} last returned. For a result of 0, it is
     * enough that no packing test proves more.
     */
    boolean isCertain() {
        return certain;
    }

    /**
     * Returns how many simultaneous losses this state survives according to a short search, up to {@code enough}. A
     * result of 0 or less should not influence the choice of placement.
     */
    int number(Survivors state, int enough) {
        certain = false;
        LossModel model = LossModel.of(state);
        if (model == null) {
            return 0;
        }
        SimultaneousProof test = new SimultaneousProof(model);
        int losses = test.losses(enough);
        LossSearch search = null;
        SetSearch sets = null;
        while (losses >= 0 && losses < Math.min(enough, model.hosts.length)) {
            List<SuspectRow> suspects = test.suspects(losses + 1);
            if (search == null) {
                search = new LossSearch(pool, SHORT, false);
                sets = new SetSearch(state, model.hosts, search);
            }
            LossSearch.Outcome outcome = sets.suspects(losses + 1, suspects);
            if (outcome == LossSearch.Outcome.NONE_BREAKS) {
                losses++;
            } else {
                // At 0, decreasing best-fit failed after some loss, so no packing test can prove that loss either.
                certain = outcome == LossSearch.Outcome.BROKEN
                        && (losses == 0 || search.found().certain());
                break;
            }
        }
        // The step count is an estimate: a row reads all hosts a few times, and the model reads every VM.
        steps += (long) (test.rows() + 1) * model.hosts.length / 8 + model.size.length / 8;
        steps += search == null ? 0 : search.steps();
        return losses;
    }
}
