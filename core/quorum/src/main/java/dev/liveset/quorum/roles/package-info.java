/**
 * The two sides of {@code LivesetQuorum}. A part of the agent that takes only a {@link QuorumView} cannot change the
 * quorum.
 */
package dev.liveset.quorum.roles;
