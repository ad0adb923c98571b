package dev.liveset.recovery.regions;

import dev.liveset.recovery.RecoveryView;

/** The reads of one region: the one in progress, and the last one that was accepted. */
final class RegionRead {
    private boolean isUnderWay;
    /** Whether the host's trailer has changed since the last read was requested. */
    private boolean isBehind = true;

    private boolean hasFailed;
    private long askedNanos = RecoveryView.NEVER;
    /** When the last completed read was requested, whatever its result. */
    private long answeredAskNanos = RecoveryView.NEVER;

    private boolean askedOut;
    private long askedTenure;

    // The fields below describe the last read that was accepted.
    private long beganNanos;
    private boolean wasOut;
    private long tenure = -1;

    void ask(long nowNanos, boolean hostIsOut, long ofTenure) {
        isUnderWay = true;
        isBehind = false;
        askedNanos = nowNanos;
        askedOut = hostIsOut;
        askedTenure = ofTenure;
    }

    void answer(long began, boolean helped) {
        isUnderWay = false;
        hasFailed = !helped;
        answeredAskNanos = askedNanos;
        if (helped) {
            beganNanos = began;
            wasOut = askedOut;
            tenure = askedTenure;
        }
    }

    boolean countsFor(long ofTenure) {
        return tenure == ofTenure;
    }

    void fallBehind() {
        isBehind = true;
    }

    /** The last accepted read no longer counts for any term. */
    void discard() {
        tenure = -1;
    }

    boolean countsSince(long nanos) {
        return beganNanos - nanos >= 0;
    }

    boolean isUnderWay() {
        return isUnderWay;
    }

    boolean isBehind() {
        return isBehind;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    boolean wasOut() {
        return wasOut;
    }

    long askedNanos() {
        return askedNanos;
    }

    long answeredAskNanos() {
        return answeredAskNanos;
    }
}
