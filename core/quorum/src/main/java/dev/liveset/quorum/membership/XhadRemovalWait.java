package dev.liveset.quorum.membership;

import dev.liveset.Timings;

/**
 * xhad's fixed wait before a removal (XHAD.md, <i>The wait before a removal</i>). It starts at this host's verdict and
 * ignores later signs of life. It is longer if one channel still showed a losing host. In interop pools, every removal
 * waits at least this long. The simulator also uses it to show why the silence rule is needed.
 */
final class XhadRemovalWait {
    private static final long LEAST_NANOS = 10_000_000_000L;

    private final Timings timings;
    private long verdictNanos;
    private long beganNanos;
    private boolean stillShown;

    XhadRemovalWait(Timings timings) {
        this.timings = timings;
    }

    /** Records that this host survives. {@code shown} is whether a loser was still in one of its domains. */
    void judged(long nowNanos, boolean shown) {
        verdictNanos = nowNanos;
        stillShown = shown;
    }

    void begin(long nowNanos) {
        beganNanos = nowNanos;
    }

    boolean isOver(long nowNanos) {
        long shortest = Math.min(timings.heartbeatTimeoutNanos(), timings.statefileTimeoutNanos());
        long wait = timings.watchdogTimeoutNanos()
                - shortest
                + Math.max(timings.heartbeatIntervalNanos(), timings.statefileIntervalNanos())
                + (stillShown ? shortest : 0);
        return nowNanos - verdictNanos >= wait && nowNanos - beganNanos >= LEAST_NANOS;
    }
}
