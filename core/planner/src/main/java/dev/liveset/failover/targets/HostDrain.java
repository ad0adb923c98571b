package dev.liveset.failover.targets;

import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Plans where the VMs of some hosts go, whatever their protection. If not all fit, protected VMs have priority.
 *
 * @param leavers the VMs that must go
 */
public record HostDrain(Placing placement, long hosts, List<Leaver> leavers) {
    /**
     * A VM that must go.
     *
     * @param place the VM's index
     * @param mayStop whether it may be stopped instead, so that it gets only the room that the others leave
     */
    public record Leaver(int place, PlannerVm vm, boolean isProtected, boolean mayStop) {}

    public FailoverPlan plan(FailoverPlanner planner) {
        FailoverPlan plan = place(leaver -> true, planner);
        if (!places(plan, leaver -> !leaver.mayStop) && leavers.stream().anyMatch(Leaver::mayStop)) {
            plan = place(leaver -> !leaver.mayStop, planner);
        }
        return places(plan, leaver -> !leaver.mayStop)
                        && plan.leftOver().stream().allMatch(this::mayStayDown)
                ? plan
                : place(leaver -> leaver.isProtected && !leaver.mayStop, planner);
    }

    private boolean places(FailoverPlan plan, Predicate<Leaver> needsRoom) {
        return leavers.stream().filter(needsRoom).allMatch(leaver -> plan.hostOf(leaver.place) != PlannerVm.NO_HOST);
    }

    /** A protected VM that waits for a restart comes before unprotected leavers. */
    private boolean mayStayDown(LeftOver left) {
        return placement.pool().vm(left.vm()).protection() != Protection.PROTECTED
                || leavers.stream().anyMatch(leaver -> leaver.place == left.vm());
    }

    /**
     * What stands against a drain.
     *
     * @param staying the VMs that find no host, and may not be stopped
     * @param breach a target that refuses the drain
     * @param warning a target that does not
     */
    public record Outcome(FailoverPlan plan, List<Leaver> staying, Optional<Breach> breach, Optional<Breach> warning) {}

    /**
     * @param accepted the part of this drain that is already under way
     * @param isStrict whether a binding target also refuses if the pool misses it already
     */
    public Outcome check(
            HostDrain accepted,
            Optional<Targets> binding,
            boolean isStrict,
            Optional<Targets> advisory,
            FailoverPlanner planner) {
        FailoverPlan plan = plan(planner);
        Function<Targets, Optional<Breach>> broken =
                set -> set.brokenBy(() -> accepted.after(accepted.plan(planner)), after(plan), planner);
        List<Leaver> staying = leavers.stream()
                .filter(leaver -> !leaver.mayStop && plan.hostOf(leaver.place) == PlannerVm.NO_HOST)
                .toList();
        Optional<Breach> breach = binding.flatMap(isStrict ? set -> set.missedBy(after(plan), planner) : broken);
        return new Outcome(plan, staying, breach, advisory.flatMap(broken));
    }

    private FailoverPlan place(Predicate<Leaver> comesFirst, FailoverPlanner planner) {
        PlannerPool.Builder rest = withoutHosts();
        for (Leaver leaver : leavers) {
            rest.set(
                    leaver.place(),
                    leaver.vm().with(comesFirst.test(leaver) ? Protection.PROTECTED : Protection.BEST_EFFORT));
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
        for (Leaver leaver : leavers) {
            if (leaver.mayStop && plan.hostOf(leaver.place) == PlannerVm.NO_HOST) {
                rest.set(leaver.place, leaver.vm.on(PlannerVm.NO_HOST).with(Protection.UNPROTECTED));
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
