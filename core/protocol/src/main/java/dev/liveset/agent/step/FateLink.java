package dev.liveset.agent.step;

/**
 * Connects an agent's knowledge of host fates and of its own mastership to the runtime. The runtime supplies the
 * machine's boot id, and reads the results on the agent's thread after each step.
 */
public final class FateLink {
    /** The {@link #mastership} of a host that does not hold the master lock. */
    public static final long NO_LOCK = -1;

    public final long bootIdHigh;
    public final long bootIdLow;
    private Fates fates = Fates.NONE;
    private long validUntilNanos;

    // No decision depends on these, so recordings leave them out.
    private transient String outageWarning;
    private transient long mastership = NO_LOCK;
    private transient long leaseEndNanos;
    private transient boolean backsAnotherMaster;
    private transient long deadlineNanos;
    private transient boolean rests;

    /** Creates the link for a machine with the given boot id, which is 0 if it is unknown. */
    public FateLink(long bootIdHigh, long bootIdLow) {
        this.bootIdHigh = bootIdHigh;
        this.bootIdLow = bootIdLow;
    }

    /** Called by the agent when its knowledge has changed. */
    public void publish(Fates known) {
        fates = known;
    }

    /** Called by the agent with the storage outage that would reset hosts and what to do, or with null. */
    public void warnOfOutage(String sentences) {
        outageWarning = sentences;
    }

    /** Returns the last argument of {@link #warnOfOutage}. */
    public String outageWarning() {
        return outageWarning;
    }

    /** Called by the agent in each step. */
    public void renew(long untilNanos) {
        validUntilNanos = untilNanos;
    }

    void lead(long number, long endNanos) {
        mastership = number;
        leaseEndNanos = endNanos;
    }

    /**
     * Returns a positive number while this host is master: its epoch, or in a pool without epochs a number that no other
     * mastership of this agent has. The result is 0 while the lock's holder waits for its epoch, or else {@link #NO_LOCK}.
     */
    public long mastership() {
        return mastership;
    }

    void backAnotherMaster(boolean backs) {
        backsAnotherMaster = backs;
    }

    /** Returns whether another host is master, and needs no further write from this one to act as such. */
    public boolean backsAnotherMaster() {
        return backsAnotherMaster;
    }

    void liveUntil(long nanos, boolean isResting) {
        deadlineNanos = nanos;
        rests = isResting;
    }

    /** Returns the deadline of the dead-man switch, or 0 if the agent is not running under one. */
    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** Returns whether the watchdog is stopped while the dead-man switch runs on, as when HA is off. */
    public boolean rests() {
        return rests;
    }

    /** Returns when the {@link #mastership} ends, unless the agent takes another step. */
    public long leaseEndNanos() {
        return leaseEndNanos;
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
