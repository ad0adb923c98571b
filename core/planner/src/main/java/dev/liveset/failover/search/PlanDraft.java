package dev.liveset.failover.search;

import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** Builds a plan from an application's placements, and rejects each placement that breaks a rule of the pool. */
public final class PlanDraft {
    private final PlannerPool pool;
    private final BitSet lost;
    private final Survivors state;
    /** The VMs that need a restart, in the order in which they get a host. */
    private final List<Integer> waiting;

    private final int[] hostOf;

    public PlanDraft(PlannerPool pool, BitSet lostHosts) {
        this.pool = pool;
        PoolArrays arrays = pool.arrays();
        lost = arrays.newlyLost(lostHosts);
        state = new Survivors(arrays);
        state.lose(lost);
        waiting = IntStream.of(arrays.largestFirst)
                .filter(this::needsRestart)
                .boxed()
                .sorted(Comparator.<Integer, Protection>comparing(vm -> arrays.protection[vm])
                        .thenComparingInt(vm -> arrays.rank[vm]))
                .toList();
        hostOf = IntStream.range(0, pool.vmCount()).map(vm -> PlannerVm.NO_HOST).toArray();
    }

    private boolean needsRestart(int vm) {
        Protection protection = pool.vm(vm).protection();
        boolean ran = pool.vm(vm).host() != PlannerVm.NO_HOST;
        return state.hostOf(vm) < 0
                && (protection == Protection.PROTECTED || protection == Protection.BEST_EFFORT && ran);
    }

    public PlanDraft placeAll(int[] hostOfVm) {
        if (hostOfVm.length != pool.vmCount()) {
            throw new IllegalArgumentException(
                    "the plan has " + hostOfVm.length + " VMs, but the pool has " + pool.vmCount());
        }
        for (int vm = 0; vm < hostOfVm.length; vm++) {
            if (hostOfVm[vm] != PlannerVm.NO_HOST && hostOfVm[vm] != state.hostOf(vm)) {
                place(vm, hostOfVm[vm]);
            }
        }
        return this;
    }

    public PlanDraft placeAll(BiFunction<PlannerVm, List<PlannerHost>, PlannerHost> choice) {
        for (int vm : waiting) {
            List<Integer> hosts = hostsFor(vm);
            if (!hosts.isEmpty()) {
                List<PlannerHost> offered = hosts.stream().map(pool::host).toList();
                PlannerHost chosen = choice.apply(pool.vm(vm), offered);
                if (chosen == null || !offered.contains(chosen)) {
                    throw invalid(vm, "must go to one of the hosts that were offered");
                }
                place(vm, hosts.get(offered.indexOf(chosen)));
            }
        }
        return this;
    }

    private List<Integer> hostsFor(int vm) {
        return IntStream.range(0, pool.hostCount())
                .filter(host -> state.isReachable(vm, host) && state.fits(vm, host))
                .boxed()
                .toList();
    }

    private void place(int vm, int host) {
        if (host < 0 || host >= pool.hostCount()) {
            throw invalid(vm, "is placed on host " + host + ", which is not in the pool");
        }
        if (!needsRestart(vm)) {
            throw invalid(vm, "is placed although it needs no restart");
        }
        String problem = problem(vm, host);
        if (problem != null) {
            throw invalid(vm, "is placed on " + pool.host(host).name() + ", which " + problem);
        }
        state.start(vm, host);
        hostOf[vm] = host;
    }

    private String problem(int vm, int host) {
        if (state.isGone(host)) {
            return "is lost";
        } else if (!state.isReachable(vm, host)) {
            return "is disabled or may not run it";
        } else if (!state.hasRoom(vm, host)) {
            return "has no room for it";
        }
        return state.fits(vm, host) ? null : "runs a VM that it must be kept apart from";
    }

    /** Checks that a plan that was made elsewhere accounts for every VM that needs a restart. */
    public void requireAccountedFor(List<LeftOver> leftOver) {
        BitSet listed = new BitSet();
        leftOver.forEach(one -> listed.set(one.vm()));
        for (int vm : waiting) {
            if (state.hostOf(vm) < 0 && !listed.get(vm)) {
                throw invalid(vm, "needs a restart, but the plan ignores it");
            }
        }
    }

    public FailoverPlan plan() {
        List<LeftOver> leftOver = new ArrayList<>();
        for (int vm : waiting) {
            if (state.hostOf(vm) < 0) {
                List<Integer> hosts = hostsFor(vm);
                if (!hosts.isEmpty()) {
                    throw invalid(
                            vm,
                            "is not placed although it fits on "
                                    + pool.host(hosts.get(0)).name());
                }
                leftOver.add(state.explain(vm));
            }
        }
        return new FailoverPlan(pool, lost, hostOf, leftOver, false);
    }

    private IllegalArgumentException invalid(int vm, String problem) {
        return new IllegalArgumentException("VM " + pool.vm(vm).name() + " " + problem);
    }
}
