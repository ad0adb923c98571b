package dev.liveset.recovery.support;

import dev.liveset.recovery.table.RecoveryView;

/** A problem that is reported once, after it has lasted for a while. */
public final class LastingProblem {
    private final long limitNanos;
    private long dueNanos = RecoveryView.NEVER;
    private boolean isReported;

    public LastingProblem(long limitNanos) {
        this.limitNanos = limitNanos;
    }

    /** Records whether the problem exists now, and returns whether to report it. */
    public boolean update(boolean exists, long nowNanos) {
        return update(exists, nowNanos, 0);
    }

    /** Like {@link #update(boolean, long)}, with more patience for a problem that begins now. */
    public boolean update(boolean exists, long nowNanos, long longerNanos) {
        if (!exists) {
            dueNanos = RecoveryView.NEVER;
        } else if (dueNanos == RecoveryView.NEVER) {
            dueNanos = nowNanos + limitNanos + longerNanos;
        }
        boolean wasReported = isReported;
        isReported = exists && nowNanos - dueNanos >= 0;
        return isReported && !wasReported;
    }

    /** Requests a pass for the time of the report. */
    public void remind(WakeTime wake) {
        if (dueNanos != RecoveryView.NEVER && !isReported) {
            wake.at(dueNanos);
        }
    }

    public boolean isReported() {
        return isReported;
    }
}
