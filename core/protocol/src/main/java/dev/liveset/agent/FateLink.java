package dev.liveset.agent;

import dev.liveset.Internal;

/**
 * Connects an agent's knowledge of host fates to the runtime. The runtime supplies the machine's boot id, and reads the
 * results on the agent's thread after each step.
 *
 * @hidden
 */
@Internal
public final class FateLink {
    public final long bootIdHigh;
    public final long bootIdLow;
    public Fates fates = Fates.NONE;
    public long validUntilNanos;

    /** Creates the link for a machine with the given boot id, which is 0 if it is unknown. */
    public FateLink(long bootIdHigh, long bootIdLow) {
        this.bootIdHigh = bootIdHigh;
        this.bootIdLow = bootIdLow;
    }

    /** Returns what the agent knew at the end of its last step. The instance changes only if the content does. */
    public Fates fates() {
        return fates;
    }

    /** Returns the time from which the pool may have moved on without this host, unless it takes another step. */
    public long validUntilNanos() {
        return validUntilNanos;
    }
}
