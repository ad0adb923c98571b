package dev.liveset.recovery.master;

import dev.liveset.VmId;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.RecoveryActions;
import java.util.HashSet;
import java.util.Set;

/** Reports a VM that should be running but is not. Each VM is reported only once until it recovers. */
final class RestartFailureReporter {
    private final Set<VmId> told = new HashSet<>();
    private final Set<VmId> held = new HashSet<>();

    void clear() {
        told.clear();
        held.clear();
    }

    void failed(VmId vm, String why, RecoveryActions actions) {
        if (told.add(vm)) {
            actions.restartFailed(vm, why);
        }
    }

    /** Reports a VM that waits for an operator. An earlier report with another reason must not hide that. */
    void held(VmRecord record, String why, RecoveryActions actions) {
        if (held.add(record.vm()) && told.contains(record.vm())) {
            actions.warn("VM " + record.name() + " cannot be started yet: " + why + ".");
        }
        failed(record.vm(), why, actions);
    }

    void recovered(VmId vm) {
        told.remove(vm);
        held.remove(vm);
    }
}
