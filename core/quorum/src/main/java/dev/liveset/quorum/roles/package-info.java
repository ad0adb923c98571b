/**
 * What the quorum shows. A part of the agent that takes only a {@link QuorumView} cannot change the quorum.
 *
 * <p>A host is given by its index, and a set of hosts as the bits of a {@code long}. Times are nanoseconds of the host's
 * monotonic clock, and {@code nowNanos} never decreases.
 */
package dev.liveset.quorum.roles;
