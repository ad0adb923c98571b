/**
 * Ordinary life, enumerated: each {@link Operation} and lasting {@link State} meets each {@link Fault} and each other
 * operation. {@link Pairs} lists them, {@link PairRun} plays one, {@link Judge} says what harm it did, and
 * {@link Limit} is a row of the table of harm that cannot be avoided.
 */
package dev.liveset.sim.pairs;
