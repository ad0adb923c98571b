package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * The proof that a removal needs under the majority policy, in addition to the {@link SilenceRule}. At least half of
 * the configured hosts, counting this one, must have acknowledged none of the lost host's packets during one common
 * period, in which its section did not change either. PROTOCOL.md §5 explains why this proves the host dead.
 */
final class MajoritySilence {
    private final LivesetState state;
    private final Sightings seen;
    private final LongSupplier fullSilenceNanos;
    private final long freshNanos;
    /** When each host (first index) last heard each other host (second index), according to its own reports. */
    private final long[][] heardBy;

    private final long[] reportedNanos = new long[HostSet.MAX_HOSTS];

    /** For each host: a time that is not after the sending of its latest report. */
    private final long[] sentAfterNanos = new long[HostSet.MAX_HOSTS];
    // Used by isProven alone: for each host, a period in which it acknowledged nothing.
    private final long[] fromNanos = new long[HostSet.MAX_HOSTS];
    private final long[] untilNanos = new long[HostSet.MAX_HOSTS];

    MajoritySilence(LivesetState state, LongSupplier fullSilenceNanos) {
        this.fullSilenceNanos = fullSilenceNanos;
        this.state = state;
        this.seen = state.seen;
        freshNanos = state.timings.heartbeatTimeoutNanos() / 2;
        heardBy = new long[state.majority ? seen.hostCount : 0][seen.hostCount];
        Arrays.fill(reportedNanos, Sightings.NEVER);
    }

    /**
     * Records the ages in a packet. A sender vouches only for the hosts in its liveset. Other hosts that it hears, such
     * as the next incarnation of a host that it has removed, do not matter. A starting sender has not vouched for any
     * host. A sender that has left its liveset may have vouched for any host until it left.
     *
     * @param echoedNanos when this host sent the heartbeat that the packet echoes, or {@link Sightings#NEVER}
     */
    void onAges(long nowNanos, long arrivedNanos, long echoedNanos, HeartbeatMessage beat) {
        long outside = beat.phase == Phase.STARTING.ordinal() ? HostSet.EMPTY : state.all;
        long vouched = HostSet.contains(beat.currentLiveset, beat.hostIndex) ? beat.currentLiveset : outside;
        onReport(arrivedNanos, echoedNanos, beat.hostIndex);
        onAges(nowNanos, beat.hostIndex, beat.sinceHeartbeatMillis, vouched);
    }

    /** Records the ages from a sender that may vouch for any host. */
    void onAges(long arrivedNanos, int host, int[] sinceMillis) {
        onReport(arrivedNanos, Sightings.NEVER, host);
        onAges(arrivedNanos, host, sinceMillis, state.all);
    }

    /** Without an echo, a packet is assumed to be at most 3·T1 old when it arrives. */
    private void onReport(long arrivedNanos, long echoedNanos, int host) {
        reportedNanos[host] = Math.max(reportedNanos[host], arrivedNanos);
        sentAfterNanos[host] =
                echoedNanos != Sightings.NEVER ? echoedNanos : arrivedNanos - 3 * state.timings.heartbeatTimeoutNanos();
    }

    /**
     * Records how long ago a packet's sender heard each host, in milliseconds, or -1 for never. The sender's previous
     * incarnation may have heard a host that this one never has, and that host's lease may rely on it. <i>Never</i> is
     * therefore treated as the time when the sender's current incarnation was first seen.
     */
    private void onAges(long nowNanos, int host, int[] sinceMillis, long vouched) {
        if (!state.majority) {
            return;
        }
        long nanosPerMilli = (long) (1_000_000 * (1 - state.timings.drift())); // The sender's clock may be fast.
        for (int other = 0; other < seen.hostCount; other++) {
            int since = HostSet.contains(vouched, other) ? sinceMillis[other] : -1;
            long heard = since < 0 ? seen.bootNanos[host] : nowNanos - since * nanosPerMilli;
            heardBy[host][other] = Math.max(heardBy[host][other], heard);
        }
    }

    /**
     * Whether the host's lease was not renewed for a full silence before the read that started at {@code readNanos}.
     *
     * @param neededNanos how long after the host's last sign of life that period may end at the earliest
     */
    boolean isProven(int host, long readNanos, long neededNanos) {
        long periodNanos = Math.min(neededNanos, fullSilenceNanos.getAsLong());
        long others = HostSet.without(state.counted, host);
        for (long rest = others; rest != 0; rest &= rest - 1) {
            findPeriod(HostSet.lowest(rest), host, readNanos);
        }
        for (long rest = others; rest != 0; rest &= rest - 1) {
            long endNanos = Math.min(untilNanos[HostSet.lowest(rest)], readNanos);
            if (endNanos - seen.signNanos[host] >= neededNanos
                    && isHalf(covering(others, endNanos - periodNanos, endNanos))) {
                return true;
            }
        }
        return false;
    }

    /** Finds the longest known period in which {@code other} acknowledged no packet of {@code host}. */
    private void findPeriod(int other, int host, long readNanos) {
        fromNanos[other] =
                other == state.self ? Math.max(seen.heardNanos[host], seen.beganNanos) : offSinceNanos(other, host);
        untilNanos[other] = readNanos;
        if (other != state.self && readNanos - seen.observedNanos[other] <= freshNanos) {
            offer(other, outsideSinceNanos(other), seen.observedNanos[other]);
        }
        if (readNanos - reportedNanos[other] <= freshNanos) {
            offer(other, heardBy[other][host], sentAfterNanos[other]);
        }
    }

    private void offer(int other, long from, long until) {
        if (from <= until
                && (fromNanos[other] == Long.MAX_VALUE || until - from > untilNanos[other] - fromNanos[other])) {
            fromNanos[other] = from;
            untilNanos[other] = until;
        }
    }

    private int covering(long hosts, long startNanos, long endNanos) {
        int count = 0;
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            int other = HostSet.lowest(rest);
            count += fromNanos[other] <= startNanos && untilNanos[other] >= endNanos ? 1 : 0;
        }
        return count;
    }

    /** Whether {@link #isProven} will eventually hold on a starting host, unless other hosts appear or disappear. */
    boolean canBeProven(int host) {
        int silent = 0;
        for (long rest = HostSet.without(state.counted, host); rest != 0; rest &= rest - 1) {
            int other = HostSet.lowest(rest);
            silent += HostSet.contains(state.hbdomain, other) || offSinceNanos(other, host) != Long.MAX_VALUE ? 1 : 0;
        }
        return isHalf(silent);
    }

    private boolean isHalf(int hosts) {
        return 2 * hosts >= HostSet.size(state.counted);
    }

    /**
     * Returns since when a starting host knows that {@code other} does not vouch for {@code host}, or
     * {@link Long#MAX_VALUE} if it may still do so. A final write that lands late can hide a later incarnation. A clean
     * leave by {@code other} therefore does not count while the section of {@code host} still has it in the liveset.
     */
    private long offSinceNanos(int other, int host) {
        if (!state.starting) {
            return Long.MAX_VALUE;
        }
        if (HostSet.contains(state.confirmedOff(), other)) {
            return state.confirmedNanos[other];
        }
        boolean isCounted =
                seen.isUnusable(host) || HostSet.contains(seen.readCurrent[host] | seen.readProposed[host], other);
        return state.hasLeft(other) && (state.hasLeft(host) || !isCounted)
                ? Math.max(state.leftNanos(other), seen.shownNanos(other))
                : Long.MAX_VALUE;
    }

    /** Returns since when the host has been outside every liveset, or {@link Long#MAX_VALUE} if it may be in one. */
    private long outsideSinceNanos(int host) {
        if (HostSet.contains(state.gone(), host)) {
            return Math.max(state.goneNanos[host], seen.signNanos[host]);
        }
        // A late write can show a new agent an old goodbye, while a later incarnation runs for the outage time.
        long doubtNanos = seen.mayMistakeBoot(host) ? state.timings.bootJoinTimeoutNanos() : 0;
        return HostSet.contains(state.departed(), host)
                ? Math.max(state.leftNanos(host), seen.signNanos[host] + doubtNanos)
                : Long.MAX_VALUE;
    }
}
