package dev.liveset.statefile.sections;

import dev.liveset.internal.PoolState;

/**
 * The decoded contents of the statefile's global section; see <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>.
 * Instances are reused.
 */
public final class GlobalSection {
    /** The value of {@link #master} when the section names no master. */
    public static final int NO_MASTER = -1;

    public PoolState poolState = PoolState.NONE;
    /**
     * The index of the master as last written, for information only. It is {@link #NO_MASTER} if there is none or if
     * that host is not configured.
     */
    public int master = NO_MASTER;

    public int configHosts;
    /** A counter in the trailer that each write by any host increments, or 0 if the section has no valid trailer. */
    public long sequence;
}
