package dev.liveset.quorum.membership;

import dev.liveset.HostSet;

/**
 * Removes the members that have said goodbye, without a round or a wait (PROTOCOL.md §6, <i>Goodbye</i>). A goodbye
 * arrives on either channel, and applies only to the incarnation that said it.
 */
final class Goodbyes {
    private final LivesetState state;
    private final Sightings seen;
    /** The hosts whose goodbye has not been outdated by a later membership. */
    private long said;
    /** For each host: the newest incarnation that has said goodbye. */
    private final long[] incarnation = new long[HostSet.MAX_HOSTS];
    /** For each host: the hosts that this incarnation counted or had accepted. */
    private final long[] peers = new long[HostSet.MAX_HOSTS];
    /** For each host: the newest incarnation that has echoed a heartbeat which this agent sent as a member. */
    private final long[] echoing = new long[HostSet.MAX_HOSTS];

    private long onlineNanos = Long.MAX_VALUE;

    Goodbyes(LivesetState state) {
        this.state = state;
        this.seen = state.seen;
    }

    void onGoodbye(int host, long itsIncarnation, long itsPeers) {
        if (host != state.self && itsIncarnation > incarnation[host]) {
            said = HostSet.with(said, host);
            incarnation[host] = itsIncarnation;
            peers[host] = itsPeers;
        }
    }

    void onEcho(int host, long itsIncarnation, long sentNanos) {
        if (sentNanos >= onlineNanos) {
            echoing[host] = itsIncarnation;
        }
    }

    void advance(long nowNanos) {
        if (!state.online()) {
            return;
        }
        onlineNanos = Math.min(onlineNanos, nowNanos);
        for (long rest = said & state.current; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (!hasLeft(host)) {
                said = HostSet.without(said, host);
            } else if (isCurrent(host) && knowsPeersOf(host)) {
                state.letGo(host, nowNanos);
                state.bursts++;
            }
        }
        for (long rest = absent() & state.mayHaveEntered; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (isCurrent(host)) {
                state.mayHaveEntered = HostSet.without(state.mayHaveEntered, host);
                state.invited = HostSet.without(state.invited, host);
                state.goneNanos[host] = nowNanos;
            }
        }
    }

    /** Rules out a delayed goodbye: any incarnation after one that has echoed this member needs its consent to join. */
    private boolean isCurrent(int host) {
        return echoing[host] == incarnation[host];
    }

    /** Two hosts that have just joined may know only the leaving host. Without it, each would elect itself. */
    private boolean knowsPeersOf(int host) {
        return HostSet.isSubset(peers[host] & state.counted, state.current | state.removed | absent());
    }

    /** Whether the host's last incarnation in a liveset has said goodbye. */
    boolean hasLeft(int host) {
        return HostSet.contains(said, host) && incarnation[host] == seen.livesetIncarnation(host);
    }

    /** Returns the hosts for which {@link #hasLeft} holds. */
    long left() {
        long left = 0;
        for (long rest = said; rest != 0; rest &= rest - 1) {
            left |= hasLeft(HostSet.lowest(rest)) ? Long.lowestOneBit(rest) : 0;
        }
        return left;
    }

    /** Returns the hosts that have left, are no longer counted, and have not started again. They are in no domain. */
    long absent() {
        long absent = 0;
        for (long rest = state.online() ? said & ~state.current : said; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            absent = incarnation[host] == seen.incarnation(host) ? HostSet.with(absent, host) : absent;
        }
        return absent;
    }

    /** Whether this agent has removed the incarnation that left, and has read its last section. */
    boolean isRecorded(int host) {
        return hasLeft(host) && state.removedIncarnation[host] == incarnation[host] && state.hasLeft(host);
    }
}
