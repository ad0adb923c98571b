package dev.liveset.recovery.table;

/** The outcome of a call to the hypervisor. */
public enum CallOutcome {
    /** The call succeeded. */
    DONE,
    /** The call failed and definitely had no effect. */
    FAILED,
    /** The call has not returned by its deadline. */
    TIMED_OUT,
    /** A call that had timed out has now returned, successfully or not. */
    RETURNED_LATE,
    /** The guest was asked to shut down, and has not done so in time. */
    IGNORED
}
