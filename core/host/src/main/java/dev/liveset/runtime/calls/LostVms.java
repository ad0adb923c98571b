package dev.liveset.runtime.calls;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.recovery.VmRecord;
import java.util.Set;
import java.util.stream.Collectors;

/** Remembers which VMs had no host after the liveset last shrank, because a permit does not say why it was given. */
final class LostVms {
    /** Null before the first status. */
    private PoolStatus last;

    private Set<VmId> vms = Set.of();

    void onStatus(PoolStatus status) {
        if (last != null && !HostSet.isSubset(last.liveset(), status.liveset())) {
            vms = last.table().vms().stream()
                    .filter(vm -> vm.shouldRun()
                            && vm.assignment() != null
                            && !HostSet.contains(
                                    status.liveset(), vm.assignment().host()))
                    .map(VmRecord::vm)
                    .collect(Collectors.toSet());
        }
        last = status;
    }

    boolean contains(VmId vm) {
        return vms.contains(vm);
    }
}
