package dev.liveset.heartbeat.messages;

import dev.liveset.HostSet;

/**
 * The suspicion that this host's own card loses packets; see "Weight" in PROTOCOL.md. It arises when the links to all
 * other members lose packets, and only a sound link ends it. It outlasts those members, because a single link does not
 * show which end is at fault. Otherwise a lossy card could win against one healthy host after another.
 */
public final class CardSuspicion {
    private final LossMeter losses;
    private final long quietNanos;

    /** The present and former members whose lossy links are the evidence. Empty while there is no suspicion. */
    private long evidence;

    /** Creates a suspicion for which a member that has not been heard for {@code quietNanos} may complete the evidence. */
    public CardSuspicion(LossMeter losses, long quietNanos) {
        this.losses = losses;
        this.quietNanos = quietNanos;
    }

    /**
     * Updates the evidence, and returns whether it points to this host's card.
     *
     * @param members the other members
     * @param writers the other hosts that write to the statefile, including those that are starting
     */
    public boolean isAtFault(long nowNanos, long members, long writers) {
        if (evidence != HostSet.EMPTY && (!isMeasuredLossy(nowNanos, evidence) || losses.hasSoundLink(members))) {
            evidence = HostSet.EMPTY;
        }
        if (isMeasuredLossy(nowNanos, members)) {
            evidence |= members;
        }
        long peers = HostSet.size(members) == 1 ? members | evidence | writers : members;
        return losses.isLossyWithAll(nowNanos, peers, quietNanos);
    }

    private boolean isMeasuredLossy(long nowNanos, long hosts) {
        return losses.isLossyWithEach(nowNanos, hosts, Long.MAX_VALUE);
    }
}
