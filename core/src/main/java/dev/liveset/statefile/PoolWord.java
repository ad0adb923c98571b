package dev.liveset.statefile;

import dev.liveset.PoolConfig;

/**
 * A host's statement about the pool's configuration, written in its section (EDITIONS.md).
 *
 * @param running the number of the edition that the host's agent uses
 * @param held the newest edition that is decided for the host; its agent uses that edition or is about to switch to it
 * @param next the edition that the host proposes or has promised; null for none
 * @param proposal identifies the proposer of {@code next}: its incarnation times 64, plus its index; 0 for none
 */
public record PoolWord(long running, PoolConfig held, PoolConfig next, long proposal) {}
