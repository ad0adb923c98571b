package dev.liveset.recovery.local;

import dev.liveset.recovery.support.WakeTime;

/** The hypervisor call that is in progress for a claim, and the pause after one that has failed. */
final class CallAttempts {
    /** A start on a locked disk is retried often for as long as an NFS lease usually lasts, and then less often. */
    private static final int QUICK_LOCK_RETRIES = 60;

    private static final long QUICK_LOCK_RETRY_NANOS = 2_000_000_000L;
    private static final long LOCK_RETRY_NANOS = 10_000_000_000L;

    /** 0 if there is no call. A call that has missed its deadline is still in progress (E5). */
    private long id;

    private int failures;
    private int lockedStarts;

    /** Results carry no time, so the next pass begins the pause. */
    private boolean hasJustFailed;

    private long retryAtNanos;
    private String words = "";

    void begin(long callId) {
        id = callId;
    }

    void onReturned() {
        id = 0;
    }

    void onFailed() {
        id = 0;
        failures++;
        hasJustFailed = true;
    }

    void onLocked() {
        id = 0;
        lockedStarts++;
        hasJustFailed = true;
    }

    void onUnlocked() {
        lockedStarts = 0;
    }

    void forgetFailures() {
        failures = 0;
        lockedStarts = 0;
    }

    /** Keeps the reason that the master is given if the VM is handed back. */
    void explain(String why) {
        words = why.isBlank() ? words : why;
    }

    boolean isDue(long nowNanos, WakeTime wake) {
        if (hasJustFailed) {
            hasJustFailed = false;
            retryAtNanos = nowNanos + pauseNanos();
        }
        if ((failures > 0 || lockedStarts > 0) && nowNanos < retryAtNanos) {
            wake.at(retryAtNanos);
            return false;
        }
        return true;
    }

    private long pauseNanos() {
        if (lockedStarts == 0) {
            return VmCalls.RETRY_NANOS;
        }
        return lockedStarts <= QUICK_LOCK_RETRIES ? QUICK_LOCK_RETRY_NANOS : LOCK_RETRY_NANOS;
    }

    long id() {
        return id;
    }

    boolean isInProgress() {
        return id != 0;
    }

    boolean isLocked() {
        return lockedStarts > 0;
    }

    int failures() {
        return failures;
    }

    String words() {
        return words;
    }
}
