package dev.liveset.failover.targets;

import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.Spreading;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * A pool, with everything else that decides where its VMs start.
 *
 * @param rule says which places are harmful; null to accept the planner's choice
 */
public record Placing(PlannerPool pool, List<VmPreference> preferences, int target, AdmissionRule rule) {
    public Placing(PlannerPool pool, List<VmPreference> preferences, int target) {
        this(pool, preferences, target, null);
    }

    /** Places the waiting VMs in a variant of the pool that has the same VMs. */
    public FailoverPlan answerIn(PlannerPool variant, FailoverPlanner planner) {
        return planner.place(variant, preferences, target);
    }

    /**
     * Like {@link #answerIn}, but a VM goes elsewhere if only that keeps the targets.
     *
     * @param unprotected the waiting VMs that need no failover room
     */
    FailoverPlan startsIn(PlannerPool variant, BitSet unprotected, FailoverPlanner planner) {
        FailoverPlan plan = answerIn(variant, planner);
        int[] placed = placedBy(plan, variant);
        boolean mayTryOthers =
                rule != null && placed.length > 0 && IntStream.of(placed).noneMatch(vm -> hasLostItsHost(vm, variant));
        if (mayTryOthers && Spreading.isConstrained(variant.after(plan))) {
            return harmless(variant, plan, unprotected, planner);
        }
        boolean isLoneAndUnprotected = target > 0 && placed.length == 1 && unprotected.get(placed[0]);
        return isLoneAndUnprotected ? withoutFailoverRoom(variant, plan, placed[0], planner) : plan;
    }

    static int[] placedBy(FailoverPlan plan, PlannerPool pool) {
        return IntStream.range(0, pool.vmCount())
                .filter(vm -> plan.hostOf(vm) >= 0)
                .toArray();
    }

    /** Such a restart waits for no further proofs. */
    private boolean hasLostItsHost(int vm, PlannerPool variant) {
        int lastHost = preferences.get(vm).lastHost();
        return lastHost >= 0 && !variant.host(lastHost).alive();
    }

    /** Returns the plan, or a like one if that does no harm and the plan does. */
    private FailoverPlan harmless(PlannerPool variant, FailoverPlan plan, BitSet unprotected, FailoverPlanner planner) {
        int[] placed = placedBy(plan, variant);
        PlannerPool.Builder without = variant.toBuilder();
        PlannerPool.Builder with = variant.toBuilder();
        for (int vm : placed) {
            PlannerVm exempt = variant.vm(vm).with(Protection.UNPROTECTED);
            without.set(vm, exempt);
            with.set(vm, (unprotected.get(vm) ? exempt : variant.vm(vm)).on(plan.hostOf(vm)));
        }
        PlannerPool before = without.build();
        PlannerPool planned = with.build();
        Predicate<PlannerPool> isHarmless = rule.harmlessAfter(before, planner);
        // The rule counts hosts that are away, but the next failure will not wait for them.
        Predicate<PlannerPool> holdsNow = any -> planner.toleratedHostFailures(any, target) >= target;
        Optional<PlannerPool> found = Optional.empty();
        if (rule.countsAbsentHostsOf(planned) && !holdsNow.test(planned) && holdsNow.test(before)) {
            found = OtherHosts.find(planned, placed, holdsNow.and(isHarmless));
        }
        if (found.isEmpty() && !isHarmless.test(planned)) {
            found = OtherHosts.find(planned, placed, isHarmless);
        }
        return found.map(better -> answerIn(pinnedAsIn(better, variant, placed), planner))
                .orElse(plan);
    }

    private static PlannerPool pinnedAsIn(PlannerPool placed, PlannerPool variant, int[] vms) {
        PlannerPool.Builder pinned = variant.toBuilder();
        for (int vm : vms) {
            pinned.set(vm, variant.vm(vm).allowedOn(1L << placed.vm(vm).host()));
        }
        return pinned.build();
    }

    /** The planner reserves failover room for each VM that it places, and so may see no host that keeps the target. */
    private FailoverPlan withoutFailoverRoom(PlannerPool variant, FailoverPlan plan, int vm, FailoverPlanner planner) {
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
        return new Placing(larger.withUsedResources().build(), all, target, rule);
    }

    /** Returns a copy for a variant of the pool that has the same VMs. */
    public Placing in(PlannerPool variant) {
        return new Placing(variant, preferences, target, rule);
    }

    public boolean isSameAs(Placing other) {
        boolean hasSameRule = rule == null ? other.rule == null : other.rule != null && rule.isSameAs(other.rule);
        return target == other.target
                && hasSameRule
                && pool.equals(other.pool)
                && preferences.equals(other.preferences);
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
