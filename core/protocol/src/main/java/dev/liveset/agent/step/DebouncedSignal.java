package dev.liveset.agent.step;

/**
 * Debounces a signal that this host's own network works, such as the carrier of its link. After a loss, the signal
 * counts again only once it has been present for a while without interruption.
 */
final class DebouncedSignal {
    private final long steadyNanos;
    private boolean there;
    private boolean everMissed;
    private long sinceNanos;
    private long returnedNanos = Long.MIN_VALUE / 4;
    private long lostNanos = Long.MIN_VALUE / 4;

    /** @param there whether the signal counts from the start, until it is first lost */
    DebouncedSignal(boolean there, long steadyNanos) {
        this.there = there;
        this.everMissed = !there;
        this.steadyNanos = steadyNanos;
    }

    void on(long nowNanos, boolean nowThere) {
        if (nowThere && !there) {
            sinceNanos = nowNanos;
            returnedNanos = nowNanos;
        }
        lostNanos = there && !nowThere ? nowNanos : lostNanos;
        everMissed |= !nowThere;
        there = nowThere;
    }

    /** Called after this host has stalled. The signal may have been lost meanwhile, so the debounce period restarts. */
    void doubt(long nowNanos) {
        everMissed = true;
        sinceNanos = nowNanos;
    }

    /**
     * Whether the signal was lost recently. A signal that has long been absent says nothing about the current fault.
     */
    boolean wasLostLately(long nowNanos) {
        return nowNanos - lostNanos < 3 * steadyNanos && !counts(nowNanos);
    }

    /** Whether the signal is there, and has not been seen to fail recently. It may still not count after a stall. */
    boolean isOnlyDoubted(long nowNanos) {
        return there && nowNanos - returnedNanos >= steadyNanos;
    }

    boolean counts(long nowNanos) {
        return there && (!everMissed || nowNanos - sinceNanos >= steadyNanos);
    }
}
