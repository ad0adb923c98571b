package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;

/**
 * Decides when a survivor overwrites the unreadable section of a dead host. PROTOCOL.md, <i>Overwriting an
 * unreadable section</i>, has the proof. {@code BadBlockTest} and the scenarios with bad blocks test this rule.
 */
final class BadBlockRule {
    private final LivesetState state;
    private final SilenceRule silence;
    /** For each host: since when it has shown no sign of life and its section has been unreadable. */
    private final long[] fromNanos = new long[HostSet.MAX_HOSTS];
    /** For each host: the survivors that had the statefile at that time. They take turns in index order. */
    private final long[] mates = new long[HostSet.MAX_HOSTS];
    /** For each host: when this host's next turn starts. */
    private final long[] turnNanos = new long[HostSet.MAX_HOSTS];
    /** Hosts whose sections this host skips in its turn, because a survivor with a lower index has disappeared. */
    private long leftAlone;

    BadBlockRule(LivesetState state, SilenceRule silence) {
        this.state = state;
        this.silence = silence;
    }

    /**
     * Returns the awaited hosts whose sections this host must overwrite now. Each turn is returned only once, so the
     * caller must act on it.
     */
    long due(long nowNanos, long waitedFor) {
        long due = 0;
        leftAlone &= waitedFor;
        boolean mayWrite = state.pool.mode() == PoolConfig.Mode.STRICT
                && state.statefileAccess
                && !state.sr2
                && !state.disarmed
                && canReadSurvivors();
        for (long rest = mayWrite ? waitedFor : 0; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (isTurn(nowNanos, host)) {
                due = HostSet.with(due, host);
            }
        }
        return due;
    }

    /** Returns the hosts whose sections this host skips although it is its turn. */
    long leftAlone() {
        return leftAlone;
    }

    private boolean canReadSurvivors() {
        for (long rest = state.proposed; rest != 0; rest &= rest - 1) {
            if (state.seen.unreadableNanos[HostSet.lowest(rest)] != Sightings.NEVER) {
                return false;
            }
        }
        return true;
    }

    private boolean isTurn(long nowNanos, int host) {
        Sightings seen = state.seen;
        if (seen.unreadableNanos[host] == Sightings.NEVER) {
            leftAlone = HostSet.without(leftAlone, host);
            mates[host] = 0;
            return false;
        }
        long shownNanos = Math.max(seen.signNanos[host], seen.heardNanos[host]);
        long from = Math.max(seen.unreadableNanos[host], shownNanos);
        if (nowNanos - from < silence.neededNanos(host, seen.signNanos[host], silence.silenceNanos())) {
            mates[host] = 0;
            return false;
        }
        long turn = 2 * state.timings.longestTimeoutNanos();
        long present = HostSet.with(state.proposed & state.hbdomain & state.sfdomain, state.self);
        long before = HostSet.firstHosts(state.self);
        if (mates[host] == 0 || fromNanos[host] != from) {
            fromNanos[host] = from;
            mates[host] = present;
            turnNanos[host] = nowNanos + HostSet.size(mates[host] & before) * turn;
        }
        if (nowNanos < turnNanos[host]) {
            return false;
        }
        if ((mates[host] & before & ~present) != 0) {
            leftAlone = HostSet.with(leftAlone, host);
            return false;
        }
        leftAlone = HostSet.without(leftAlone, host);
        turnNanos[host] = nowNanos + silence.silenceNanos() + (HostSet.size(mates[host]) + 1) * turn;
        return true;
    }
}
