package dev.liveset.recovery.regions;

import dev.liveset.recovery.support.WakeTime;

/** The pause after a failed write of a region. */
public final class WriteRetry {
    static final long PAUSE_NANOS = 200_000_000L;

    /** Results carry no time, so the next pass begins the pause. */
    private boolean hasJustFailed;

    private long atNanos;

    public void onFailed() {
        hasJustFailed = true;
    }

    public boolean isDue(long nowNanos, WakeTime wake) {
        if (hasJustFailed) {
            hasJustFailed = false;
            atNanos = nowNanos + PAUSE_NANOS;
        }
        if (nowNanos < atNanos) {
            wake.at(atNanos);
            return false;
        }
        return true;
    }
}
