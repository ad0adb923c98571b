package dev.liveset.member;

import org.jspecify.annotations.NullMarked;

/**
 * A reason to postpone the restart of a host's process; see {@link Member#restartRisks}.
 *
 * @param sentence what is wrong, and what to do
 * @param isLackOfRoom whether the pool is healthy, but the other hosts have no room for this host's VMs
 */
@NullMarked
public record RestartRisk(String sentence, boolean isLackOfRoom) {}
