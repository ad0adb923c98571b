package dev.liveset.failover;

import org.jspecify.annotations.NullMarked;

/** A single change that would let a pool tolerate its target number of host failures. */
@NullMarked
public sealed interface Remedy {

    /** Add an enabled host with the given memory for VMs, in MiB. */
    record AddHost(long memoryMib) implements Remedy {}

    /**
     * Free {@code mib} MiB on the host with the given index, by adding memory or removing VMs that are not protected.
     */
    record FreeMemory(int host, long mib) implements Remedy {}

    /** Stop protecting the VM with the given index. */
    record Unprotect(int vm) implements Remedy {}
}
