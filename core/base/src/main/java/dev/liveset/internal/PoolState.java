package dev.liveset.internal;

/**
 * The state of the pool as a whole, as stored in the statefile; see
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. The ordinal is the number stored on disk.
 */
public enum PoolState {
    /** HA is not enabled on this statefile. */
    NONE,
    /** The statefile has been formatted, but the hosts have not formed a liveset yet. */
    INIT,
    /** The hosts have formed a liveset at least once. */
    ACTIVE,
    /**
     * The statefile has been declared invalid. This ends HA for the whole pool: every agent that reads this state
     * stops.
     */
    INVALID
}
