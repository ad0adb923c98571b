package dev.liveset.statefile;

import dev.liveset.PoolConfig;

/**
 * What a host says of the pool's configuration in its section (EDITIONS.md).
 *
 * @param running the number of the edition by which its agent lives
 * @param held the newest edition that counts for it; its agent is about to live by it when it does not yet
 * @param next what the pool is to take on; null for nothing
 * @param proposal who proposes it, and in which life: the incarnation of that host times 64, plus its index; 0 for nobody
 */
public record PoolWord(long running, PoolConfig held, PoolConfig next, long proposal) {}
