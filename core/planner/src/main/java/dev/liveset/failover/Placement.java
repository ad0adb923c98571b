package dev.liveset.failover;

import org.jspecify.annotations.NullMarked;

/**
 * One step of a restart plan: a VM and the host on which to start it.
 *
 * @param vm the index of the VM in the pool
 * @param host the index of the host in the pool
 */
@NullMarked
public record Placement(int vm, int host) {}
