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
     * Takes over the suspicion of the previous agent. The resume record does not name the former members in the
     * evidence, so this host's own slot stands for them: no packet ever clears that link.
     *
     * @param members the other members
     */
    public void inherit(long members, int self) {
        evidence = HostSet.with(members, self);
        losses.inherit(evidence);
    }

    /**
     * Returns whether the next agent must {@link #inherit} the suspicion. A host that is only starting does not count
     * here, because its own card may be the reason why it is not heard.
     */
    public boolean isEstablished(long nowNanos, long members) {
        long peers = HostSet.size(members) == 1 ? members | evidence : members;
        return losses.isLossyWithAll(nowNanos, peers, quietNanos);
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
