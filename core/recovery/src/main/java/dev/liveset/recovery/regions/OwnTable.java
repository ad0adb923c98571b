package dev.liveset.recovery.regions;

import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RecoveryActions;

/** This host's master region: the table that is durable there, and the write in progress. */
public final class OwnTable {
    /** What a new master adds to the sequence number: more than the writes that its predecessor can have abandoned. */
    public static final long TENURE_LEAP = 1L << 20;

    private final RegionSequence regionSequence;
    private final WakeTime wake;
    private final WriteRetry retry = new WriteRetry();
    private PoolTable durable;
    private PoolTable inFlight;
    private long inFlightSequence;

    /** Whether an earlier incarnation of this host wrote the durable table. */
    private boolean resting;

    private PoolTable replacement;
    private boolean againWanted;
    private boolean inFlightAgain;

    public OwnTable(RegionSequence regionSequence, WakeTime wake) {
        this.regionSequence = regionSequence;
        this.wake = wake;
    }

    /**
     * Records the table that the region held when this agent started. It stays on disk unchanged, so that a master can
     * read it when needed (E1).
     */
    public void keep(PoolTable found) {
        durable = found;
        resting = true;
    }

    public boolean isResting() {
        return resting;
    }

    /** Writes a copy of a table that a master has written before, unless this host edits a newer one first. */
    public void replace(PoolTable copy) {
        replacement = copy;
    }

    /**
     * Called when the region does not hold the table that was last known to be durable. A newer table comes from an
     * abandoned write that landed after all. It is kept, because other hosts may have read it. Anything else is
     * overwritten. Returns whether the region will be rewritten.
     */
    public boolean repair(PoolTable found) {
        if (found != null && found.sequence() > durable.sequence()) {
            durable = found;
        } else {
            againWanted = true;
        }
        return againWanted;
    }

    /** Writes the durable table again, to both slots. */
    public void writeAgain() {
        againWanted = true;
    }

    /** Whether a region without a valid slot is about to get a table. */
    public boolean isBeingCreated() {
        return durable == null && replacement != null;
    }

    public PoolTable durable() {
        return durable;
    }

    public boolean isWriteUnderWay() {
        return inFlight != null;
    }

    public boolean isWriteDue(boolean hasEdits, long nowNanos) {
        return (hasEdits || replacement != null || againWanted) && inFlight == null && retry.isDue(nowNanos, wake);
    }

    /** @param edited null if the master has no newer table */
    public void write(PoolTable edited, RecoveryActions actions) {
        inFlightAgain = edited == null;
        inFlight = edited != null ? edited : replacement != null ? replacement : durable;
        againWanted = false;
        inFlightSequence = regionSequence.next();
        actions.writeTable(inFlight, inFlightSequence);
    }

    /** Returns whether this is the result of the write in progress. */
    public boolean onWritten(long sequence, boolean ok) {
        if (inFlight == null || inFlightSequence != sequence) {
            return false;
        }
        if (ok) {
            durable = inFlight;
            replacement = inFlightAgain && !inFlight.equals(replacement) ? replacement : null;
            resting = false;
        } else {
            retry.onFailed();
            againWanted |= inFlightAgain;
        }
        inFlight = null;
        return true;
    }
}
