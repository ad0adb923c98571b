/**
 * The two sides of {@code QuorumEngine}: what goes in, and what comes out. A part of the agent that takes only a
 * {@link QuorumView} cannot change the quorum.
 *
 * <p>A host is given by its index, and a set of hosts as the bits of a {@code long}. Times are nanoseconds of the host's
 * monotonic clock, and {@code nowNanos} never decreases.
 */
package dev.liveset.quorum.roles;
