package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.internal.PoolState;

/** Tracks the hosts that appeared after this one while the pool is in INIT, and when the last of them appeared. */
final class Latecomers {
    private final LivesetState state;
    private final boolean besideXhad;
    /** For each other host: the incarnation in which it was last seen. */
    private final long[] metIncarnation = new long[HostSet.MAX_HOSTS];

    private long lastNanos;
    private int met;

    Latecomers(LivesetState state) {
        this.state = state;
        this.besideXhad = state.pool.mode() == PoolConfig.Mode.INTEROP;
    }

    void begin(long nowNanos) {
        lastNanos = nowNanos;
    }

    /** Returns when the last host appeared, or when this host started if none has appeared since. */
    long lastNanos() {
        return lastNanos;
    }

    /**
     * A pool in INIT needs all its hosts at the same time. A host that gives up because others are missing is itself
     * missing while it restarts. With many hosts that started at different times, one would always be missing. Unlike
     * in xhad, Tenable is therefore measured from the latest arrival. Only a limited number of arrivals count, so that
     * hosts that come and go cannot extend the wait forever.
     */
    void meet(long nowNanos) {
        if (besideXhad || state.poolState != PoolState.INIT) {
            return;
        }
        long present = HostSet.without(state.hbdomain & state.sfdomain, state.self);
        for (long rest = present; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long incarnation = state.seen.incarnation(host);
            if (incarnation != metIncarnation[host] && met < 2 * HostSet.size(state.counted)) {
                metIncarnation[host] = incarnation;
                lastNanos = nowNanos;
                met++;
            }
        }
    }
}
