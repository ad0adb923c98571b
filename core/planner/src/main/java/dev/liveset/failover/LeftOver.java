package dev.liveset.failover;

import org.jspecify.annotations.NullMarked;

/**
 * A VM that needs a restart but cannot be placed, and the host that comes closest to fitting it.
 *
 * @param vm the index of the VM
 * @param reason why the VM cannot be placed
 * @param nearestHost the index of the surviving host with the smallest shortfall, or {@link PlannerVm#NO_HOST} if the
 *     VM may not run on any surviving host
 * @param resource the resource that {@code nearestHost} is short of, such as {@code "memory"}; empty if capacity is not
 *     the problem
 * @param missing the size of the shortfall, in MiB for memory
 */
@NullMarked
public record LeftOver(int vm, Reason reason, int nearestHost, String resource, long missing) {

    /** Why a VM cannot be placed. */
    public enum Reason {
        /** The VM is not allowed on any enabled host that survives. More capacity would not help. */
        STRANDED,
        /** Every host with enough capacity already runs a VM of the same hard anti-affinity group. */
        ANTI_AFFINITY,
        /** No host on which the VM may run has enough free capacity. */
        NO_ROOM
    }
}
