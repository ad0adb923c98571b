package dev.liveset.recovery.master;

import dev.liveset.VmId;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.targets.Placing;
import dev.liveset.recovery.PlacementRules;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Prepares the question where the VMs that need a host should run, given their preferences and their last hosts. */
final class Placer {
    private final MasterTable table;
    /** The last hosts of VMs whose assignment a start command has cleared. */
    private final Map<VmId, Integer> lastHosts = new HashMap<>();

    Placer(MasterTable table) {
        this.table = table;
    }

    void clear() {
        lastHosts.clear();
    }

    /** Remembers the VM's host until the VM has been assigned again. */
    void remember(VmRecord record) {
        lastHosts
                .keySet()
                .removeIf(vm -> table.find(vm) == null || table.find(vm).assignment() != null);
        if (record.assignment() != null) {
            lastHosts.put(record.vm(), record.assignment().host());
        }
    }

    /** @param pool the model of the table as it is now */
    Placing question(PlannerPool pool) {
        List<VmPreference> preferences = new ArrayList<>(table.size());
        for (VmRecord record : table.vms()) {
            VmPreference own = PlacementRules.preference(record);
            int last = record.assignment() == null
                    ? lastHosts.getOrDefault(record.vm(), PlannerVm.NO_HOST)
                    : own.lastHost();
            preferences.add(
                    new VmPreference(own.hosts(), own.together(), last < pool.hostCount() ? last : PlannerVm.NO_HOST));
        }
        return new Placing(pool, preferences, table.isHaEnabled() ? table.hostFailuresToTolerate() : 0);
    }
}
