package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import java.util.Arrays;

/**
 * Proves a host dead by its own announcement (PROTOCOL.md §3, <i>A newer boot ends the wait</i>). A host that fences
 * itself announces, on either channel, the longest time that it can keep running. It never feeds its watchdog again, so
 * it can only stop sooner. The announcement applies only to the incarnation that made it.
 */
final class FinalFeedProof {
    private final LivesetState state;
    /** For each host: the incarnation that announced how long it can still run, or 0 if none did. */
    private final long[] incarnation;
    /** For each host: the latest time at which that incarnation ends, on this host's clock. */
    private final long[] endNanos;

    private long announced;

    FinalFeedProof(LivesetState state) {
        this.state = state;
        incarnation = new long[state.seen.hostCount];
        endNanos = new long[state.seen.hostCount];
        Arrays.fill(endNanos, Sightings.NEVER);
    }

    /**
     * Records that an incarnation has announced the longest time that it can still run. The announcement was made
     * earlier, so measuring from now is safe. Two margins are added: clock drift, and the time for one I/O that the
     * host has already started.
     */
    void told(long nowNanos, int host, long boot, long livesAtMostNanos) {
        long drift = (long) Math.ceil(state.timings.drift() * livesAtMostNanos);
        long end = nowNanos + livesAtMostNanos + drift + state.timings.ioBoundNanos();
        if (boot > incarnation[host]) {
            announced = HostSet.with(announced, host);
            incarnation[host] = boot;
            endNanos[host] = end;
        } else if (boot == incarnation[host]) {
            endNanos[host] = Math.min(endNanos[host], end);
        }
    }

    /**
     * Whether the incarnation in the liveset has announced its end, and a read that started after that end has
     * completed. A newer incarnation that is only starting does not affect this.
     */
    boolean isOver(int host) {
        return state.seen.observedNanos[host] >= endNanos(host);
    }

    /** Like {@link #isOver(int)}, for one incarnation, whether or not the host has had another since. */
    boolean isOver(int host, long boot) {
        return boot != 0 && incarnation[host] == boot && state.seen.observedNanos[host] >= endNanos[host];
    }

    /**
     * Returns the peers of a member that have announced their end and are not back yet. They take no part in a round, so
     * waiting until they time out of the domains would only delay the failover.
     */
    long ending() {
        long ending = HostSet.EMPTY;
        boolean applies = state.isStrict() && state.online();
        for (long rest = applies ? HostSet.without(announced, state.self) : 0; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            boolean isEnding = HostSet.contains(state.current, host)
                    ? endNanos(host) != Long.MAX_VALUE
                    : incarnation[host] == state.seen.incarnation(host);
            ending = isEnding ? HostSet.with(ending, host) : ending;
        }
        return ending;
    }

    /** Returns the end that the incarnation in the liveset has announced, or {@link Long#MAX_VALUE} if there is none. */
    long endNanos(int host) {
        boolean isAnnounced = incarnation[host] != 0
                && !state.seen.mayMistakeBoot(host)
                && incarnation[host] == state.seen.livesetIncarnation(host);
        return isAnnounced ? endNanos[host] : Long.MAX_VALUE;
    }
}
