package dev.liveset.statefile.sections;

import dev.liveset.PoolConfig;

/**
 * The configuration record in a host's section: which edition the host runs, and how it votes on a proposed one; see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>. A section has room for only one of {@code next},
 * {@code refusal} and {@code before}, so the first that is not null is written.
 *
 * @param running the number of the edition that the host's agent is using
 * @param held the newest edition that the host knows to be decided; its agent is using it or is about to switch to it
 * @param next the edition that the host proposes or has voted for, or null
 * @param proposal identifies the proposer of {@code next} or of the refused edition, as its incarnation times 64 plus
 *     its index; 0 if there is none
 * @param refusal why the host refuses the proposed edition, or null if it does not
 * @param before the configuration before the change that led to {@code held}, or null if the host does not know it
 */
public record ConfigRecord(
        long running, PoolConfig held, PoolConfig next, long proposal, Refusal refusal, PoolConfig before) {
    /**
     * A host's reason for refusing a proposed configuration.
     *
     * @param edition the number of the proposed edition
     * @param reason a message for the operator
     */
    public record Refusal(long edition, String reason) {}

    /** Creates a record without a refusal and without the earlier configuration. */
    public ConfigRecord(long running, PoolConfig held, PoolConfig next, long proposal) {
        this(running, held, next, proposal, null, null);
    }
}
