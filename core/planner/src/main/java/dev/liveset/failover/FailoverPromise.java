package dev.liveset.failover;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The failover guarantee: how many host failures a pool is currently guaranteed to survive.
 *
 * @param now the restart plan for the pool as it is now; it finds hosts for the protected VMs that are not running
 * @param simultaneous how many failures the pool survives if the hosts fail at the same time
 * @param sequential how many failures the pool survives if the hosts fail one after another, in any order, and the VMs
 *     are restarted before the next failure
 * @param nonAgile the protected VMs that are restricted to certain hosts; the guarantee does not cover such a VM once
 *     all of its hosts have failed
 */
@NullMarked
public record FailoverPromise(
        FailoverPlan now, PromisedLosses simultaneous, PromisedLosses sequential, List<NonAgileVm> nonAgile) {

    /**
     * The value that is reported instead of a number of tolerated host failures if the protected VMs do not fit even
     * when no host fails.
     */
    public static final int DOES_NOT_FIT = -1;

    public FailoverPromise {
        nonAgile = List.copyOf(nonAgile);
    }

    /** Returns whether the protected VMs fit into the pool as it is now. */
    public boolean fitsNow() {
        return now.isKept();
    }

    /**
     * Returns the number of host failures that the pool tolerates, or {@link #DOES_NOT_FIT}. This is the smaller of the
     * numbers for hosts that fail at the same time and for hosts that fail one after another.
     */
    public int tolerate() {
        return Math.min(simultaneous.promised(), sequential.promised());
    }

    /** Returns an upper bound on the number of host failures that any planner could guarantee this pool to survive. */
    public int upperBound() {
        return Math.min(simultaneous.upperBound(), sequential.upperBound());
    }
}
