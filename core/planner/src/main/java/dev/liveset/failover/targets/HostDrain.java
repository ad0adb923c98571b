package dev.liveset.failover.targets;

import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import java.util.List;
import java.util.Optional;

/**
 * Plans where the VMs of some hosts go, whatever their protection. If not all fit, protected VMs have priority.
 *
 * @param leavers the VMs that must go
 */
public record HostDrain(Placing placement, long hosts, List<Leaver> leavers) {
    /** @param place the VM's index */
    public record Leaver(int place, PlannerVm vm, boolean isProtected) {}

    public FailoverPlan plan(FailoverPlanner planner) {
        FailoverPlan all = place(Protection.PROTECTED, planner);
        return all.isComplete() ? all : place(Protection.BEST_EFFORT, planner);
    }

    /** The plan, and the target that it breaks. */
    public record Outcome(FailoverPlan plan, Optional<Breach> breach) {}

    /** @param accepted the part of this drain that is already under way */
    public Outcome check(HostDrain accepted, Optional<Targets> targets, FailoverPlanner planner) {
        FailoverPlan plan = plan(planner);
        return new Outcome(
                plan,
                targets.flatMap(
                        set -> set.brokenBy(() -> accepted.after(accepted.plan(planner)), after(plan), planner)));
    }

    private FailoverPlan place(Protection ofOthers, FailoverPlanner planner) {
        PlannerPool.Builder rest = withoutHosts();
        for (Leaver leaver : leavers) {
            rest.set(leaver.place(), leaver.vm().with(leaver.isProtected() ? Protection.PROTECTED : ofOthers));
        }
        return placement.answerIn(rest.build(), planner);
    }

    /** Returns the pool once the hosts are gone and their VMs are placed as planned. */
    private PlannerPool after(FailoverPlan plan) {
        PlannerPool.Builder rest = withoutHosts();
        for (int place = 0; place < placement.pool().vmCount(); place++) {
            PlannerVm vm = placement.pool().vm(place);
            if (vm.host() != PlannerVm.NO_HOST && (hosts >>> vm.host() & 1) != 0) {
                rest.set(place, vm.on(vm.incomingHost() == PlannerVm.NO_HOST ? plan.hostOf(place) : vm.incomingHost()));
            }
        }
        return rest.build();
    }

    private PlannerPool.Builder withoutHosts() {
        PlannerPool pool = placement.pool();
        PlannerPool.Builder rest = pool.toBuilder();
        for (long gone = hosts; gone != 0; gone &= gone - 1) {
            rest.set(
                    Long.numberOfTrailingZeros(gone),
                    pool.host(Long.numberOfTrailingZeros(gone)).alive(false));
        }
        return rest;
    }
}
