package dev.liveset.failover.targets;

import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.VmPreference;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** A pool, with everything else that decides where its VMs start. */
public record Placing(PlannerPool pool, List<VmPreference> preferences, int target) {
    /** Places the waiting VMs in a variant of the pool that has the same VMs. */
    public FailoverPlan answerIn(PlannerPool variant, FailoverPlanner planner) {
        return planner.place(variant, preferences, target);
    }

    /**
     * Like {@link #answerIn}, but an unprotected VM that starts alone goes elsewhere if only that keeps the target. The
     * planner reserves failover room for each VM that it places, and so may see no host that keeps it.
     *
     * @param unprotected the waiting VMs that need no such room
     */
    FailoverPlan startsIn(PlannerPool variant, BitSet unprotected, FailoverPlanner planner) {
        FailoverPlan plan = answerIn(variant, planner);
        int[] placed = IntStream.range(0, variant.vmCount())
                .filter(vm -> plan.hostOf(vm) >= 0)
                .toArray();
        if (target == 0 || placed.length != 1 || !unprotected.get(placed[0])) {
            return plan;
        }
        int vm = placed[0];
        PlannerPool after = withUnprotected(variant, vm, plan.hostOf(vm));
        if (planner.toleratedHostFailures(after) >= target) {
            return plan;
        }
        // On a host whose loss is too much, the VM takes no room from the survivors.
        BitSet lost = new BitSet();
        Targets.examples(planner.maxHostFailuresToTolerate(after))
                .forEach(loss -> loss.lostHosts().forEach(lost::set));
        Optional.ofNullable(variant.vm(vm).allowedHosts()).ifPresent(lost::and);
        FailoverPlan other = answerIn(
                variant.toBuilder().set(vm, variant.vm(vm).allowedOn(lost)).build(), planner);
        return other.hostOf(vm) >= 0
                        && planner.toleratedHostFailures(withUnprotected(variant, vm, other.hostOf(vm))) >= target
                ? other
                : plan;
    }

    private static PlannerPool withUnprotected(PlannerPool pool, int vm, int host) {
        return pool.toBuilder()
                .set(vm, pool.vm(vm).with(Protection.UNPROTECTED).on(host))
                .build();
    }

    /**
     * Places the waiting VMs. If not all fit, those that were running come first, and the newcomers get what is left.
     *
     * @param newcomers the VMs that wait for an ordered start, or have no claim to room for another reason
     * @param unprotected see {@link #startsIn}
     * @return plans for different VMs, in the order in which to carry them out
     */
    public List<FailoverPlan> plans(BitSet newcomers, BitSet unprotected, FailoverPlanner planner) {
        FailoverPlan all = startsIn(pool, unprotected, planner);
        if (newcomers.isEmpty() || all.leftOver().stream().allMatch(left -> newcomers.get(left.vm()))) {
            return List.of(all);
        }
        PlannerPool.Builder former = pool.toBuilder();
        newcomers.stream().forEach(vm -> former.set(vm, pool.vm(vm).with(Protection.UNPROTECTED)));
        FailoverPlan first = answerIn(former.build(), planner);
        PlannerPool.Builder rest = pool.toBuilder();
        first.waves()
                .forEach(wave -> wave.placements()
                        .forEach(placed ->
                                rest.set(placed.vm(), pool.vm(placed.vm()).on(placed.host()))));
        first.leftOver().forEach(left -> rest.set(left.vm(), pool.vm(left.vm()).with(Protection.UNPROTECTED)));
        return List.of(first, answerIn(rest.build(), planner));
    }

    /** Returns a copy with more VMs, which do not run. Each has its preference at the same position. */
    public Placing with(List<PlannerVm> vms, List<VmPreference> theirPreferences) {
        PlannerPool.Builder larger = pool.toBuilder();
        vms.forEach(vm -> larger.add(vm.with(Protection.UNPROTECTED)));
        List<VmPreference> all = new ArrayList<>(preferences);
        all.addAll(theirPreferences);
        return new Placing(larger.withUsedResources().build(), all, target);
    }

    /** Returns a copy for a variant of the pool that has the same VMs. */
    public Placing in(PlannerPool variant) {
        return new Placing(variant, preferences, target);
    }

    public boolean isSameAs(Placing other) {
        return target == other.target && pool.equals(other.pool) && preferences.equals(other.preferences);
    }

    /** Returns one of the destinations to which the VM can move at no cost to the targets, or a negative number. */
    public int safeDestination(int vm, long destinations, Targets targets, FailoverPlanner planner) {
        PlannerVm leaving =
                pool.vm(vm).on(PlannerVm.NO_HOST).with(Protection.PROTECTED).allowedOn(destinations);
        int to = answerIn(pool.toBuilder().set(vm, leaving).build(), planner).hostOf(vm);
        return to >= 0
                        && targets.areNoHarder(
                                pool,
                                pool.toBuilder().set(vm, pool.vm(vm).on(to)).build(),
                                planner)
                ? to
                : PlannerVm.NO_HOST;
    }
}
