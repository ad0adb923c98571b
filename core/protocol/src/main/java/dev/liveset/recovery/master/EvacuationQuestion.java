package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import java.util.List;

/**
 * Asks where the VMs of some hosts go, whatever their protection. If not all fit, protected VMs have priority.
 *
 * @param leavers the VMs that must go
 */
record EvacuationQuestion(Placer.Question placement, long hosts, List<Leaver> leavers)
        implements Planning.Question<FailoverPlan> {
    /** @param place the VM's position in the table */
    record Leaver(int place, PlannerVm vm, boolean isProtected) {}

    @Override
    public FailoverPlan answer(FailoverPlanner planner) {
        FailoverPlan all = place(Protection.PROTECTED, planner);
        return all.isComplete() ? all : place(Protection.BEST_EFFORT, planner);
    }

    private FailoverPlan place(Protection ofOthers, FailoverPlanner planner) {
        PlannerPool.Builder rest = withoutHosts();
        for (Leaver leaver : leavers) {
            rest.set(leaver.place(), leaver.vm().with(leaver.isProtected() ? Protection.PROTECTED : ofOthers));
        }
        return placement.answerIn(rest.build(), planner);
    }

    /** Returns the pool once the hosts are gone and their VMs are placed as planned. */
    PlannerPool after(FailoverPlan plan) {
        PlannerPool.Builder rest = withoutHosts();
        for (int place = 0; place < placement.pool().vmCount(); place++) {
            PlannerVm vm = placement.pool().vm(place);
            if (vm.host() != PlannerVm.NO_HOST && HostSet.contains(hosts, vm.host())) {
                rest.set(place, vm.on(vm.incomingHost() == PlannerVm.NO_HOST ? plan.hostOf(place) : vm.incomingHost()));
            }
        }
        return rest.build();
    }

    private PlannerPool.Builder withoutHosts() {
        PlannerPool pool = placement.pool();
        PlannerPool.Builder rest = pool.toBuilder();
        for (long gone = hosts; gone != 0; gone &= gone - 1) {
            rest.set(HostSet.lowest(gone), pool.host(HostSet.lowest(gone)).alive(false));
        }
        return rest;
    }
}
