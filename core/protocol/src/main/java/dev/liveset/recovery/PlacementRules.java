package dev.liveset.recovery;

import dev.liveset.HostSet;
import dev.liveset.Internal;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.VmPreference;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Translates the placement settings of VMs into the planner's terms.
 *
 * @hidden
 */
@Internal
public final class PlacementRules {
    private PlacementRules() {}

    public static VmPreference preference(VmRecord vm) {
        return new VmPreference(
                vm.attributes().hosts(Attribute.PREFER),
                vm.attributes().number(Attribute.TOGETHER),
                vm.assignment() == null ? PlannerVm.NO_HOST : vm.assignment().host());
    }

    /** Returns the hosts on which the VM is allowed and could start. */
    public static long fitHosts(VmRecord vm) {
        return vm.allowedHosts() & ~vm.attributes().hosts(Attribute.CANNOT_START_ON);
    }

    /**
     * Returns the most host failures that leave each protected VM a host that could start it. The planner exempts a VM
     * whose allowed hosts are all lost, which is right only if an operator has chosen them.
     *
     * @param pool the model of these VMs, in the same order
     */
    public static int toleranceLimit(List<VmRecord> vms, PlannerPool pool) {
        long alive = HostSet.EMPTY;
        long enabled = HostSet.EMPTY;
        for (int host = 0; host < pool.hostCount(); host++) {
            alive |= pool.host(host).alive() ? HostSet.of(host) : HostSet.EMPTY;
            enabled |= pool.host(host).enabled() ? HostSet.of(host) : HostSet.EMPTY;
        }
        int limit = Integer.MAX_VALUE;
        for (int place = 0; place < vms.size(); place++) {
            PlannerVm vm = pool.vm(place);
            long fit = alive & fitHosts(vms.get(place));
            if (vm.protection() == Protection.PROTECTED
                    && fit != (alive & vms.get(place).allowedHosts())) {
                long own = vm.host() == PlannerVm.NO_HOST ? HostSet.EMPTY : HostSet.of(vm.host());
                limit = Math.min(limit, HostSet.size(own | (fit & enabled)) - 1);
            }
        }
        return limit;
    }

    /** Returns the numbers of the anti-affinity groups in which some VM asks to be kept apart by rack. */
    public static Set<Integer> rackGroups(List<VmRecord> vms) {
        return vms.stream()
                .filter(vm -> vm.attributes().isSet(Attribute.APART_RACKS))
                .map(VmRecord::group)
                .collect(Collectors.toSet());
    }
}
