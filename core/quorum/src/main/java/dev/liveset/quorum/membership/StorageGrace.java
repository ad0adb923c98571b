package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import java.util.Arrays;

/**
 * Measures how long a member has lacked the statefile while another member, the <i>reference</i>, had it (PROTOCOL.md §4,
 * <i>Grace period</i>). Only the reference's quick cycles count, so trouble that all hosts share uses up nobody's grace.
 * This host measures itself against each peer by their heartbeats, and each peer against itself by their sections.
 */
final class StorageGrace {
    /** After an outage, an NFS client may take a minute to try its server again. */
    private static final long RECONNECT_NANOS = 90_000_000_000L;

    /** A cycle that is not quick still counts against a host that has been waiting this many times as long. */
    private static final int FAR_BEHIND = 8;

    private final LivesetState state;
    private final Sightings seen;
    private final long timeoutNanos;
    private final long quickNanos;
    private final long lateNanos;
    private final long graceNanos;

    /** When each host last completed a cycle, as it reports. */
    private final long[] cycleNanos = new long[HostSet.MAX_HOSTS];

    /** When each peer's section had last changed, as of this host's latest cycle. */
    private final long[] sectionNanos = new long[HostSet.MAX_HOSTS];

    /** The hosts that lost the statefile, and whose cycles have all been late since. */
    private long lost;

    /** When each host last returned from such a loss. */
    private final long[] returnedNanos = new long[HostSet.MAX_HOSTS];

    /** Until when each host is no reference against those that have not returned with it. */
    private final long[] reconnectingUntilNanos = new long[HostSet.MAX_HOSTS];

    /** How much of this host's grace each reference has used up. */
    private final long[] ownUsedNanos = new long[HostSet.MAX_HOSTS];

    /** How much of each peer's grace this host has used up. */
    private final long[] peerUsedNanos = new long[HostSet.MAX_HOSTS];

    private long overdue;
    private long againstSelf;
    private long timelyNanos = Sightings.NEVER;
    private long ownGapNanos;

    StorageGrace(LivesetState state) {
        this.state = state;
        this.seen = state.seen;
        timeoutNanos = state.timings.statefileTimeoutNanos();
        quickNanos = Math.max(timeoutNanos / 4, 2 * state.timings.statefileIntervalNanos());
        lateNanos = 2 * quickNanos;
        graceNanos = state.timings.storageGraceNanos();
        Arrays.fill(cycleNanos, Sightings.NEVER);
        Arrays.fill(sectionNanos, Sightings.NEVER);
        Arrays.fill(reconnectingUntilNanos, Sightings.NEVER);
    }

    /** A resumed agent knows no more of an outage than that it was going on. */
    void resume(long nowNanos) {
        lost = state.sr2 ? state.current : HostSet.EMPTY;
        cycleNanos[state.self] = seen.movedNanos[state.self];
        timelyNanos = nowNanos;
    }

    /** Returns the other members whose grace has run out. They get T2 more than they give themselves. */
    long overdue() {
        return overdue & state.current;
    }

    /** Whether this host's own grace has run out. */
    boolean isOver() {
        return (againstSelf & state.current) != 0;
    }

    /** Starts this host's grace again. */
    void renew() {
        Arrays.fill(ownUsedNanos, 0, seen.hostCount, 0);
        againstSelf = HostSet.EMPTY;
    }

    /** Returns when this host last completed a cycle that was not late. */
    long timelyNanos() {
        return timelyNanos;
    }

    /** Whether this host's last cycle took less than T2, so that it can stay in the statefile domain. */
    boolean keepsUp() {
        return ownGapNanos < timeoutNanos;
    }

    /** Takes the cycle that a peer has completed since its previous packet, which arrived at {@code beforeNanos}. */
    void onHeartbeat(long nowNanos, long beforeNanos, HeartbeatMessage beat) {
        int host = beat.hostIndex;
        long ageNanos = beat.sinceStatefileMillis[host] * 1_000_000L;
        if (!HostSet.contains(state.current & beat.currentLiveset, host)) {
            forget(host);
        } else if (ageNanos >= 0 && ageNanos < nowNanos - beforeNanos && nowNanos - ageNanos > cycleNanos[host]) {
            long gapNanos = onCycle(host, nowNanos - ageNanos);
            ownUsedNanos[host] = used(nowNanos, ownUsedNanos[host], state.self, host, gapNanos);
            againstSelf = put(againstSelf, host, ownUsedNanos[host] >= graceNanos);
        }
    }

    /** Called after each read of the statefile. */
    void onRead(long nowNanos) {
        if (seen.movedNanos[state.self] <= cycleNanos[state.self]) {
            return;
        }
        ownGapNanos = onCycle(state.self, seen.movedNanos[state.self]);
        if (ownGapNanos <= lateNanos) {
            timelyNanos = nowNanos;
            renew();
        }
        long peers = state.online() ? HostSet.without(state.current, state.self) : HostSet.EMPTY;
        for (int host = 0; host < seen.hostCount; host++) {
            long gapNanos = seen.movedNanos[host] - sectionNanos[host];
            sectionNanos[host] = seen.movedNanos[host];
            if (!HostSet.contains(peers, host)) {
                peerUsedNanos[host] = 0;
            } else if (gapNanos != 0 && gapNanos <= lateNanos + ownGapNanos) { // A change is seen up to a cycle late.
                peerUsedNanos[host] = repaid(peerUsedNanos[host], gapNanos);
            } else {
                peerUsedNanos[host] = used(nowNanos, peerUsedNanos[host], host, state.self, ownGapNanos);
            }
            overdue = put(overdue, host, peerUsedNanos[host] >= graceNanos + timeoutNanos);
        }
    }

    /**
     * Returns how much of a peer's grace stays used up after a timely cycle. The majority policy keeps a sick host, so
     * a lucky cycle only wins back its own length. Otherwise a master that is late most of the time would stay.
     */
    private long repaid(long usedNanos, long cycleNanos) {
        long mostNanos = graceNanos + timeoutNanos + 2 * lateNanos;
        return state.majority ? Math.max(0, Math.min(usedNanos, mostNanos) - 2 * cycleNanos) : 0;
    }

    /** Returns the time since the host's previous cycle, or 0 for its first. */
    private long onCycle(int host, long atNanos) {
        long gapNanos = cycleNanos[host] == Sightings.NEVER ? 0 : atNanos - cycleNanos[host];
        cycleNanos[host] = atNanos;
        if (gapNanos >= timeoutNanos) {
            lost = HostSet.with(lost, host);
        } else if (gapNanos <= lateNanos && HostSet.contains(lost, host)) {
            lost = HostSet.without(lost, host);
            onReturn(host, atNanos);
        }
        return gapNanos;
    }

    /** Each mount that returns shows that the outage is still ending, so the wait counts from the latest one. */
    private void onReturn(int host, long atNanos) {
        returnedNanos[host] = atNanos;
        for (int reference = 0; reference < seen.hostCount; reference++) {
            if (reference == host || reconnectingUntilNanos[reference] > atNanos) {
                reconnectingUntilNanos[reference] = atNanos + RECONNECT_NANOS;
            }
        }
    }

    /** Returns how much of the host's grace is used up after a cycle of the reference. */
    private long used(long nowNanos, long beforeNanos, int host, int reference, long gapNanos) {
        boolean isBack = !HostSet.contains(lost, host) && cycleNanos[host] > returnedNanos[reference];
        if (HostSet.contains(lost, reference) || !isBack && reconnectingUntilNanos[reference] > nowNanos) {
            return 0;
        }
        long waitedNanos = nowNanos - seen.movedNanos[host];
        return gapNanos <= Math.max(quickNanos, waitedNanos / FAR_BEHIND) ? beforeNanos + gapNanos : beforeNanos;
    }

    private void forget(int host) {
        cycleNanos[host] = Sightings.NEVER;
        reconnectingUntilNanos[host] = Sightings.NEVER;
        ownUsedNanos[host] = 0;
        lost = HostSet.without(lost, host);
        againstSelf = HostSet.without(againstSelf, host);
    }

    private static long put(long set, int host, boolean in) {
        return in ? HostSet.with(set, host) : HostSet.without(set, host);
    }
}
