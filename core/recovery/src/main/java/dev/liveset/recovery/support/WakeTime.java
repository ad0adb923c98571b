package dev.liveset.recovery.support;

/** The time at which the next recovery pass is due if no event arrives first. */
public final class WakeTime {
    private long atNanos;
    private boolean set;

    public void clear() {
        set = false;
    }

    public void at(long nanos) {
        if (!set || nanos - atNanos < 0) {
            atNanos = nanos;
            set = true;
        }
    }

    public boolean isDue(long nowNanos) {
        return set && nowNanos - atNanos >= 0;
    }
}
