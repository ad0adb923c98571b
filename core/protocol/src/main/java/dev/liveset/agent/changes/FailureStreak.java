package dev.liveset.agent.changes;

/** Distinguishes a persistent failure from a transient one. */
final class FailureStreak {
    private final long limitNanos;
    private boolean failing;
    private long sinceNanos;

    FailureStreak(long limitNanos) {
        this.limitNanos = limitNanos;
    }

    /** Records a failure, and returns whether every attempt has failed for longer than the limit. */
    boolean lasts(long nowNanos) {
        sinceNanos = failing ? sinceNanos : nowNanos;
        failing = true;
        return nowNanos - sinceNanos > limitNanos;
    }

    void end() {
        failing = false;
    }
}
