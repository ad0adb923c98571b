package dev.liveset.sim.stories;

/** Decides whether a pool settled in time. The pool must settle before the limit, and then stay settled. */
final class QuiescenceWatch {
    static final long REST_NANOS = 3_000_000_000L;

    /** The result of a check. */
    enum Outcome {
        /** The outcome is still open. */
        GOES_ON,
        /** The pool has been settled for long enough. */
        AT_REST,
        /** The limit has passed, and the pool has not settled. */
        TOO_LATE
    }

    private long limitNanos;
    private long sinceNanos = -1;

    QuiescenceWatch(long limitNanos) {
        this.limitNanos = limitNanos;
    }

    void extend(long nanos) {
        limitNanos += nanos;
    }

    /** Checks the pool. A pool that settled before the limit gets extra time to show that it stays settled. */
    Outcome look(long nowNanos, boolean nothingMissing) {
        if (!nothingMissing) {
            sinceNanos = -1;
            return nowNanos >= limitNanos ? Outcome.TOO_LATE : Outcome.GOES_ON;
        }
        if (sinceNanos < 0) {
            sinceNanos = nowNanos;
        }
        return nowNanos - sinceNanos >= REST_NANOS ? Outcome.AT_REST : Outcome.GOES_ON;
    }

    /** Returns when the pool settled, or -1 if it is not settled. */
    long sinceNanos() {
        return sinceNanos;
    }
}
