package dev.liveset.failover.search;

import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;

/**
 * A change to one VM on one host, in the terms of the packing tests.
 *
 * @param host the host on which the VM runs or ran
 * @param roomAfter the host's free memory after the change, in MiB
 * @param before the VM's size as the tests counted it before the change; 0 if it was not counted
 * @param protectedBefore true if the VM was protected, false if it was best-effort
 * @param after the VM's size as the tests count it after the change; 0 if it is not counted
 * @param protectedAfter whether the VM is protected after the change
 * @param addsSize whether the new size is new to the pool
 * @param mayDivide whether the remaining sizes may divide each other, even if the earlier ones did not
 */
record VmDelta(
        int host,
        long roomAfter,
        long before,
        boolean protectedBefore,
        long after,
        boolean protectedAfter,
        boolean addsSize,
        boolean mayDivide) {

    /**
     * Returns the delta for a change, or null if the change is not this simple and the packing model must be rebuilt.
     */
    static VmDelta of(PoolChange change, PlannerPool pool) {
        PlannerVm old = null;
        PlannerVm vm;
        if (change instanceof PoolChange.AddVm add) {
            vm = add.vm();
        } else if (change instanceof PoolChange.SetVm set) {
            old = pool.vm(set.index());
            vm = set.vm();
        } else {
            return null;
        }
        int from = old == null ? PlannerVm.NO_HOST : old.host();
        boolean waits = vm.host() < 0 && vm.protection() == Protection.PROTECTED;
        boolean moves = from >= 0 && vm.host() >= 0 && from != vm.host();
        int host = Math.max(from, vm.host());
        if (host < 0
                || host >= pool.hostCount()
                || waits
                || moves
                || !isSimple(vm)
                || (old != null && !isSimple(old))) {
            return null;
        }
        PoolArrays arrays = pool.arrays();
        long room = arrays.free(0, host);
        long roomAfter = room + (from >= 0 ? old.memoryMib() : 0) - (vm.host() >= 0 ? vm.memoryMib() : 0);
        // A host with no room may be overcommitted, so we cannot know how much a stop would free. And once more memory
        // is free, another resource may run out first.
        if (!arrays.alive[host]
                || roomAfter < 0
                || (room == 0 && from >= 0)
                || (roomAfter > room && arrays.resourceCount > 1)) {
            return null;
        }
        return new VmDelta(
                host,
                roomAfter,
                from >= 0 && old.protection() != Protection.UNPROTECTED ? old.memoryMib() : 0,
                from >= 0 && old.protection() == Protection.PROTECTED,
                vm.host() >= 0 && vm.protection() != Protection.UNPROTECTED ? vm.memoryMib() : 0,
                vm.host() >= 0 && vm.protection() == Protection.PROTECTED,
                vm.protection() != Protection.UNPROTECTED && !arrays.sizes.has(vm.memoryMib()),
                old != null
                        && old.protection() != Protection.UNPROTECTED
                        && arrays.sizes.divideWithout(old.memoryMib())
                        && arrays.isOnlyOne(old.memoryMib()));
    }

    private static boolean isSimple(PlannerVm vm) {
        return vm.allowedHosts() == null
                && vm.group() < 0
                && vm.incomingHost() < 0
                && vm.resources().isEmpty();
    }
}
