package dev.liveset.recovery.local;

import dev.liveset.recovery.support.WakeTime;

/** Counts how many times in a row a VM has ended soon after its start on this host. */
final class ShortRuns {
    private static final long SHORT_NANOS = 60_000_000_000L;
    private static final long LONGEST_PAUSE_NANOS = 300_000_000_000L;

    private long startedNanos;

    /** Whether the end of the last run has yet to be counted. */
    private boolean isOpen;

    private long endedNanos;
    private int count;

    void onStart(long nowNanos) {
        startedNanos = nowNanos;
        isOpen = true;
    }

    void onNotStarted() {
        isOpen = false;
    }

    void onRunning(long nowNanos) {
        count = nowNanos - startedNanos >= SHORT_NANOS ? 0 : count;
    }

    /** Returns whether this end is new. */
    boolean onEnd(long nanos) {
        if (!isOpen) {
            return false;
        }
        isOpen = false;
        endedNanos = nanos;
        count = endedNanos - startedNanos < SHORT_NANOS ? count + 1 : 0;
        return true;
    }

    /** The pause keeps growing while the host cannot hand the VM back, because it lacks the statefile. */
    boolean isPauseOver(long nowNanos, WakeTime wake) {
        long pause = Math.min(LONGEST_PAUSE_NANOS, VmCalls.RETRY_NANOS << Math.min(Math.max(0, count - 1), 20));
        if (count > 1 && nowNanos - endedNanos < pause) {
            wake.at(endedNanos + pause);
            return false;
        }
        return true;
    }

    int count() {
        return count;
    }

    /** Returns when the VM was last started here, or 0 if that is unknown. */
    long startedNanos() {
        return startedNanos;
    }
}
