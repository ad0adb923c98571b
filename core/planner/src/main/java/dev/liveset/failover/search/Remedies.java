package dev.liveset.failover.search;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.Protection;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;

/** Suggests the smallest single changes that would let a pool tolerate a target number of host failures. */
public final class Remedies {

    /** The maximum number of hosts and of VMs to try, so that large pools still get a quick answer. */
    private static final int CANDIDATES = 32;

    private final PlannerPool pool;
    private final int target;
    private final PlannerLimits limits;
    private final FailoverPromise promise;

    private Remedies(PlannerPool pool, int target, PlannerLimits limits) {
        this.pool = pool;
        this.target = target;
        this.limits = limits;
        promise = new Promise(pool, limits).upTo(target);
    }

    /**
     * Returns up to three remedies, each proven to reach the target by itself:
     *
     * <ul>
     *   <li>the smallest host to add;
     *   <li>the least memory to free on one of the fullest hosts;
     *   <li>the smallest VM to stop protecting, chosen from the hosts whose loss the pool cannot handle.
     * </ul>
     *
     * <p>The list is empty if the pool already meets the target, or if no such change is enough.
     */
    public static List<Remedy> of(PlannerPool pool, int target, PlannerLimits limits) {
        return new Remedies(pool, target, limits).find();
    }

    private List<Remedy> find() {
        List<Remedy> found = new ArrayList<>();
        if (promise.tolerate() >= target) {
            return found;
        }
        long most = mostUseful();
        long added = smallest(most, mib -> holds(new PoolChange.AddHost(PlannerHost.of("new host", mib))));
        if (added > 0) {
            found.add(new Remedy.AddHost(added));
        }
        Remedy freed = freeMemory(most);
        if (freed != null) {
            found.add(freed);
        }
        Remedy unprotected = unprotect();
        if (unprotected != null) {
            found.add(unprotected);
        }
        return found;
    }

    /** Returns the most memory that can be useful on one host: enough to hold all VMs. */
    private long mostUseful() {
        long sum = 1;
        for (int v = 0; v < pool.vmCount(); v++) {
            sum += pool.vm(v).memoryMib();
        }
        return Math.min(sum, Checks.MAX_AMOUNT / 2);
    }

    /** A new host that a VM may not use takes that VM out of the guarantee, which is no remedy. */
    private boolean holds(PoolChange change) {
        FailoverPromise changed = new Promise(change.applyTo(pool), limits).upTo(target);
        return changed.tolerate() >= target && uncoveredVms(changed) <= uncoveredVms(promise);
    }

    /** Returns how many VMs can lose all of their hosts within the target. */
    private long uncoveredVms(FailoverPromise of) {
        return of.nonAgile().stream()
                .filter(vm -> vm.hosts().cardinality() <= target)
                .count();
    }

    /**
     * Returns the smallest value up to {@code most} for which {@code holds} is true, or 0 if there is none. The
     * predicate must also be true for every larger value.
     */
    private static long smallest(long most, LongPredicate holds) {
        if (!holds.test(most)) {
            return 0;
        }
        long no = 0;
        long yes = most;
        while (yes - no > 1) {
            long middle = (no + yes) >>> 1;
            if (holds.test(middle)) {
                yes = middle;
            } else {
                no = middle;
            }
        }
        return yes;
    }

    private Remedy freeMemory(long most) {
        List<Integer> fullestFirst = IntStream.range(0, pool.hostCount())
                .filter(h -> pool.host(h).alive() && pool.host(h).enabled())
                .boxed()
                .sorted(Comparator.<Integer>comparingLong(pool::freeMib).thenComparing(Comparator.naturalOrder()))
                .limit(CANDIDATES)
                .toList();
        Remedy.FreeMemory best = null;
        for (int host : fullestFirst) {
            PlannerHost before = pool.host(host);
            long room = Math.min(best == null ? most : best.mib() - 1, Checks.MAX_AMOUNT - before.memoryMib());
            long mib = room < 1
                    ? 0
                    : smallest(
                            room,
                            more -> holds(new PoolChange.SetHost(host, before.withMemory(before.memoryMib() + more))));
            best = mib > 0 ? new Remedy.FreeMemory(host, mib) : best;
        }
        return best;
    }

    private Remedy unprotect() {
        List<Integer> breaking = promise.simultaneous()
                .counterExample()
                .or(() -> promise.sequential().counterExample())
                .map(CounterExample::lostHosts)
                .orElse(List.of());
        List<Integer> largestFirst = IntStream.range(0, pool.vmCount())
                .filter(v -> pool.vm(v).protection() == Protection.PROTECTED)
                .filter(v ->
                        pool.vm(v).host() < 0 || breaking.contains(pool.vm(v).host()))
                .boxed()
                .sorted(Comparator.<Integer>comparingLong(v -> -pool.vm(v).memoryMib())
                        .thenComparing(Comparator.naturalOrder()))
                .limit(CANDIDATES)
                .toList();
        Remedy best = null;
        for (int vm : largestFirst) {
            if (holds(new PoolChange.SetVm(vm, pool.vm(vm).with(Protection.UNPROTECTED)))) {
                best = new Remedy.Unprotect(vm);
            }
        }
        return best;
    }
}
