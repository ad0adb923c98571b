package dev.liveset.failover;

import org.jspecify.annotations.NullMarked;

/** Whether a VM is restarted when its host fails. */
@NullMarked
public enum Protection {
    /** The VM is restarted whenever it is not running, and the planner reserves failover capacity for it. */
    PROTECTED,
    /**
     * The VM gets one restart after its host fails, if the protected VMs leave room. No capacity is reserved for it.
     */
    BEST_EFFORT,
    /** The VM is never restarted. Its memory still counts as used on its host. */
    UNPROTECTED
}
