package dev.liveset.quorum.membership;

import dev.liveset.HostSet;

/**
 * Tracks the members that may still grant a master lock request that this host has withdrawn. A grant does not identify
 * its request, so this host makes no new request while an old grant can still arrive (PROTOCOL.md §5, <i>Master
 * lock</i>).
 */
final class LateGrants {
    /**
     * A member's third new section is the first that is certain to reflect the withdrawal. The first may have landed
     * before the request left the disk, and the second may have been filled in before that.
     */
    private static final int SECTIONS_TO_KNOW = 3;

    private final LivesetState state;
    private final Sightings seen;
    private final int[] movesBefore = new int[HostSet.MAX_HOSTS];
    private long awaited;
    private boolean isOnDisk;

    LateGrants(LivesetState state) {
        this.state = state;
        this.seen = state.seen;
    }

    void onRequestTakenBack() {
        awaited = HostSet.without(state.current, state.self);
        movesBefore[state.self] = seen.moves[state.self];
        isOnDisk = false;
        advance();
    }

    boolean mayCome() {
        return awaited != 0;
    }

    void advance() {
        awaited &= state.current;
        if (awaited == 0) {
            return;
        }
        if (!isOnDisk
                && seen.moves[state.self] != movesBefore[state.self]
                && !HostSet.contains(seen.lockRequest, state.self)) {
            isOnDisk = true;
            System.arraycopy(seen.moves, 0, movesBefore, 0, seen.hostCount);
        }
        for (long rest = awaited; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            boolean hasCome = HostSet.contains(seen.lockGrant[host], state.self);
            if (hasCome || isOnDisk && seen.moves[host] - movesBefore[host] >= SECTIONS_TO_KNOW) {
                awaited = HostSet.without(awaited, host);
            }
        }
    }
}
