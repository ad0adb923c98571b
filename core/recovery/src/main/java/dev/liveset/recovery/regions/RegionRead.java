package dev.liveset.recovery.regions;

import dev.liveset.recovery.table.RecoveryView;

/** The reads of one region: the one in progress, and the last one that was accepted. */
final class RegionRead {
    /** How far the removal of the region's host had got when a read was requested. */
    enum Removal {
        NONE,
        DECIDED,
        /** The reader's section shows it. */
        WRITTEN
    }

    private boolean isUnderWay;
    /** Whether the host's trailer has changed since the last read was requested. */
    private boolean isBehind = true;

    private boolean hasFailed;
    private long askedNanos = RecoveryView.NEVER;
    /** When the last completed read was requested, whatever its result. */
    private long answeredAskNanos = RecoveryView.NEVER;

    private Removal askedRemoval = Removal.NONE;
    private long askedTenure;

    // The fields below describe the last read that was accepted.
    private long beganNanos;
    private Removal removal = Removal.NONE;
    private long tenure = -1;

    void ask(long nowNanos, Removal ofHost, long ofTenure) {
        isUnderWay = true;
        isBehind = false;
        askedNanos = nowNanos;
        askedRemoval = ofHost;
        askedTenure = ofTenure;
    }

    void answer(long began, boolean helped) {
        isUnderWay = false;
        hasFailed = !helped;
        answeredAskNanos = askedNanos;
        if (helped) {
            beganNanos = began;
            removal = askedRemoval;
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

    Removal removal() {
        return removal;
    }

    long askedNanos() {
        return askedNanos;
    }

    long answeredAskNanos() {
        return answeredAskNanos;
    }
}
