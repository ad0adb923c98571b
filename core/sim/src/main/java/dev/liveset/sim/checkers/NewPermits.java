package dev.liveset.sim.checkers;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolTable;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiConsumer;

/** Finds the permits in a table that no earlier table contained. */
final class NewPermits {
    private record Given(VmId vm, Permit permit) {}

    private final Set<Given> given = new HashSet<>();

    /**
     * Calls {@code each} for every new permit and its VM. A move's permit is not new when it becomes the assignment.
     */
    void of(PoolTable table, BiConsumer<VmRecord, Permit> each) {
        for (VmRecord vm : table.vms()) {
            if (isNew(vm, vm.assignment())) {
                each.accept(vm, vm.assignment());
            }
            if (isNew(vm, vm.move())) {
                each.accept(vm, vm.move());
            }
        }
    }

    /** Revoking a permit gives the VM to no host. */
    private boolean isNew(VmRecord vm, Permit permit) {
        return permit != null && !permit.isRevoked() && given.add(new Given(vm.vm(), permit));
    }
}
