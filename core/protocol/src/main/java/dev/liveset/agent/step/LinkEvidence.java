package dev.liveset.agent.step;

import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.quorum.membership.NetworkSigns;

/**
 * Computes this host's weight, so that in a tie the host with the broken network connection loses (PROTOCOL.md §5,
 * <i>Weight</i>). The witness weighs least, so it decides only between sides that are otherwise equal. A link or
 * witness that comes back counts again only after every host has had time to hear this one. Until then, this host
 * blames itself for the peers that it misses.
 */
final class LinkEvidence {
    /**
     * After a stall, or with a lossy card: less than a healthy host, but more than one whose cable is pulled, even with
     * a witness.
     */
    private static final int DOUBTED_LINK_WEIGHT = 2;

    private static final int WITNESS_WEIGHT = 1;
    private static final int MAX_EXTRA = 10_000;

    private final boolean counts;
    private final DebouncedSignal link;
    private final DebouncedSignal witness;
    private int extra;

    LinkEvidence(PoolConfig pool) {
        Timings timings = pool.timings();
        counts = pool.mode() == PoolConfig.Mode.STRICT; // An xhad always has weight 1.
        long steadyNanos = timings.heartbeatTimeoutNanos() + 2 * timings.heartbeatIntervalNanos();
        link = new DebouncedSignal(true, steadyNanos);
        witness = new DebouncedSignal(false, steadyNanos);
    }

    void onLink(long nowNanos, boolean carrier) {
        link.on(nowNanos, carrier);
    }

    void onWitness(long nowNanos, boolean reached) {
        witness.on(nowNanos, reached);
    }

    /**
     * Called when this host has stalled for long enough that its peers may have missed it. Its link and witness do not
     * count for a while, so it loses a tie.
     */
    void onStall(long nowNanos) {
        link.doubt(nowNanos);
        witness.doubt(nowNanos);
    }

    /** Sets the extra weight chosen by the operator. */
    void add(int operatorExtra) {
        extra = Math.max(0, Math.min(MAX_EXTRA, operatorExtra));
    }

    /** Returns {@link NetworkSigns} bits. If all hosts report the same sign, the whole network is probably down. */
    int signs(long nowNanos) {
        return (link.wasLostLately(nowNanos) ? NetworkSigns.CARRIER_LOST : 0)
                | (witness.wasLostLately(nowNanos) ? NetworkSigns.WITNESS_LOST : 0);
    }

    /** @param isLossy whether packets are being lost on every link to another member */
    int weight(long nowNanos, boolean isLossy) {
        int full = isLossy ? DOUBTED_LINK_WEIGHT : NetworkSigns.LINK_WEIGHT;
        int doubted = link.isOnlyDoubted(nowNanos) ? DOUBTED_LINK_WEIGHT : 0;
        int evidence = (link.counts(nowNanos) ? full : doubted) + (witness.counts(nowNanos) ? WITNESS_WEIGHT : 0);
        return 1 + extra + (counts ? evidence : 0);
    }
}
