package dev.liveset.failover.search;

/** A single change that would let a pool tolerate its target number of host failures. */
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
