package dev.liveset.failover.search;

import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.VmPreference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Improves on the plan for the VMs that wait now. That plan packs them tightly, which protects the guarantee but piles
 * them on few hosts. PLANNER.md, "Where a VM starts", gives the rules.
 */
public final class Spreading {
    private final PlannerPool pool;
    private final List<VmPreference> preferences;
    private final PlannerLimits limits;

    public Spreading(PlannerPool pool, List<VmPreference> preferences, PlannerLimits limits) {
        this.pool = pool;
        this.preferences = preferences;
        this.limits = limits;
    }

    /** Honors preferences for any planner, by allowing each waiting VM only where it wants to run. */
    public static FailoverPlan narrowing(FailoverPlanner planner, PlannerPool pool, List<VmPreference> preferences) {
        PoolArrays arrays = pool.arrays();
        PlannerPool.Builder narrow = null;
        for (int v = 0; v < arrays.vmCount; v++) {
            VmPreference preference = preferences.get(v);
            BitSet wanted = new BitSet();
            for (int h = 0; h < arrays.hostCount && arrays.vmHost[v] < 0; h++) {
                boolean wants = preference.hosts() == 0 ? h == preference.lastHost() : !preference.rejects(h);
                wanted.set(h, wants && arrays.receives[h] && arrays.allows(v, h));
            }
            if (!wanted.isEmpty() && arrays.protection[v] == Protection.PROTECTED) {
                narrow = narrow == null ? pool.toBuilder() : narrow;
                narrow.set(v, pool.vm(v).allowedOn(wanted));
            }
        }
        FailoverPlan plan = narrow == null ? null : planner.plan(narrow.build(), new BitSet());
        return plan != null && plan.isComplete() ? plan : planner.plan(pool, new BitSet());
    }

    public FailoverPlan plan(int target) {
        FailoverPlan best = PlanMaking.plan(pool, new BitSet(), limits);
        int[] waiting = placedBy(best);
        int[] settled = IntStream.of(waiting).filter(this::hasOwnPlace).toArray();
        int[] others = IntStream.of(waiting).filter(vm -> !hasOwnPlace(vm)).toArray();
        FailoverPlan home = settled.length == 0 ? null : settle(settled, others);
        if (home != null
                && (isSame(home, best)
                        || Tolerance.upTo(target, pool.after(best), limits).holdsIn(pool.after(home), limits))) {
            best = home;
        } else {
            others = waiting;
        }
        Tolerance packed = null;
        // Large VMs matter most to the guarantee, so each further attempt leaves more of them where they were packed.
        for (int kept : IntStream.of(0, (others.length + 7) / 8, (others.length + 1) / 2)
                .distinct()
                .toArray()) {
            FailoverPlan spread = spread(best, Arrays.copyOfRange(others, kept, others.length));
            if (spread == null) {
                continue;
            } else if (isSame(spread, best)) {
                break;
            }
            packed = packed == null ? toleranceToKeep(best, waiting, target) : packed;
            if (packed.holdsIn(pool.after(spread), limits)) {
                return spread;
            }
        }
        return best;
    }

    /**
     * Whether the proof of this pool's full guarantee can take seconds. Its resources or rules leave the proof to the search
     * of sequences, and it has too many hosts for that search to end before its limit.
     */
    public static boolean isGuaranteeCostly(PlannerPool pool) {
        return hasManyOrders(pool.hostCount()) && isConstrained(pool);
    }

    /** Whether more than memory limits where the VMs can restart. */
    public static boolean isConstrained(PlannerPool pool) {
        return LossModel.of(new Survivors(pool.arrays())) == null;
    }

    /** Whether this many hosts can fail in more sequences than a search tries. */
    public static boolean hasManyOrders(int hosts) {
        return Promise.fewOrders(hosts) < hosts;
    }

    /** A restart must keep the whole guarantee, which was given for it. An ordinary start need not wait seconds for that. */
    private Tolerance toleranceToKeep(FailoverPlan packed, int[] waiting, int target) {
        if (isGuaranteeCostly(pool) && IntStream.of(waiting).noneMatch(this::hasLostItsHost)) {
            return Tolerance.upTo(Math.max(target, Lookahead.FAR), pool.after(packed), limits);
        }
        return Tolerance.of(pool.after(packed), limits);
    }

    private boolean hasLostItsHost(int vm) {
        int lastHost = preferences.get(vm).lastHost();
        return lastHost >= 0 && !pool.arrays().receives[lastHost];
    }

    private int[] placedBy(FailoverPlan plan) {
        return IntStream.of(pool.arrays().largestFirst)
                .filter(vm -> plan.hostOf(vm) >= 0)
                .toArray();
    }

    private boolean isSame(FailoverPlan one, FailoverPlan other) {
        return IntStream.range(0, pool.vmCount()).allMatch(vm -> one.hostOf(vm) == other.hostOf(vm));
    }

    /** False for a VM whose host was lost, because the guarantee that the pool has given covers its restart. */
    private boolean hasOwnPlace(int vm) {
        VmPreference preference = preferences.get(vm);
        return preference.lastHost() < 0
                ? preference.hosts() != 0 || preference.together() != 0
                : pool.arrays().receives[preference.lastHost()];
    }

    /** Puts the settled VMs where they want to be, and packs the others. Returns null if a VM finds no host. */
    private FailoverPlan settle(int[] settled, int[] others) {
        Layout layout = new Layout(pool, preferences);
        if (!startAll(layout, settled)) {
            return null;
        }
        if (others.length > 0) {
            PlannerPool.Builder rest = pool.toBuilder();
            IntStream.of(settled).forEach(vm -> rest.set(vm, pool.vm(vm).on(layout.state.hostOf(vm))));
            FailoverPlan packed = PlanMaking.plan(rest.build(), new BitSet(), limits);
            for (int vm : others) {
                if (packed.hostOf(vm) < 0) {
                    return null;
                }
                layout.start(vm, packed.hostOf(vm));
            }
        }
        return planOf(layout);
    }

    /** Places the given VMs of a plan again. Returns null if one of them finds no host. */
    private FailoverPlan spread(FailoverPlan plan, int[] vms) {
        Layout layout = new Layout(pool, preferences);
        IntStream.of(placedBy(plan)).forEach(vm -> layout.start(vm, plan.hostOf(vm)));
        IntStream.of(vms).forEach(layout::stop);
        return startAll(layout, vms) ? planOf(layout) : null;
    }

    private boolean startAll(Layout layout, int[] largestFirst) {
        Map<Integer, Long> groupMib = new HashMap<>();
        IntStream.of(largestFirst)
                .forEach(vm -> groupMib.merge(preferences.get(vm).together(), layout.arrays.need[vm], Long::sum));
        // VMs with preferred hosts choose first, so that their groups follow them.
        int[] vms = IntStream.concat(
                        IntStream.of(largestFirst)
                                .filter(vm -> preferences.get(vm).hosts() != 0),
                        IntStream.of(largestFirst)
                                .filter(vm -> preferences.get(vm).hosts() == 0))
                .toArray();
        for (int vm : vms) {
            int group = preferences.get(vm).together();
            int host = choose(layout, vm, group == 0 ? 0 : groupMib.get(group));
            if (host < 0) {
                return false;
            }
            layout.start(vm, host);
            groupMib.merge(group, -layout.arrays.need[vm], Long::sum);
        }
        return true;
    }

    /** Chooses by rules, then by room for the VM's whole group, then the last host, then the lowest load. */
    private int choose(Layout layout, int vm, long groupMib) {
        int best = -1;
        long bestRank = Long.MAX_VALUE;
        double bestLoad = 0;
        for (int h = 0; h < pool.hostCount(); h++) {
            if (layout.fits(vm, h)) {
                long rank = 4 * layout.penalty(vm, h)
                        + (layout.hasMemory(h, groupMib) ? 0 : 2)
                        + (h == preferences.get(vm).lastHost() ? 0 : 1);
                double load = layout.load(h, layout.arrays.need[vm]);
                if (rank < bestRank || rank == bestRank && load < bestLoad) {
                    best = h;
                    bestRank = rank;
                    bestLoad = load;
                }
            }
        }
        return best;
    }

    /** Completes the plan: a VM that the packed plan left over may fit now. */
    private FailoverPlan planOf(Layout layout) {
        PoolArrays arrays = layout.arrays;
        Survivors before = new Survivors(arrays);
        List<LeftOver> leftOver = new ArrayList<>();
        for (Protection protection : List.of(Protection.PROTECTED, Protection.BEST_EFFORT)) {
            for (int vm : arrays.largestFirst) {
                boolean waits = arrays.protection[vm] == protection
                        && layout.state.hostOf(vm) < 0
                        && (protection == Protection.PROTECTED || arrays.vmHost[vm] >= 0);
                int host = waits ? choose(layout, vm, 0) : -1;
                if (host >= 0) {
                    layout.start(vm, host);
                } else if (waits) {
                    leftOver.add(layout.state.explain(vm));
                }
            }
        }
        int[] hostOf = new int[arrays.vmCount];
        Arrays.setAll(hostOf, vm -> before.hostOf(vm) < 0 ? layout.state.hostOf(vm) : PlannerVm.NO_HOST);
        return new FailoverPlan(pool, new BitSet(), hostOf, leftOver, false);
    }
}
