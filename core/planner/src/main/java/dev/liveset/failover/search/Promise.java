package dev.liveset.failover.search;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.NonAgileVm;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.PromisedLosses;
import dev.liveset.failover.Proof;
import dev.liveset.failover.Protection;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Calculates the failover guarantee: first what the packing tests prove, then what a bounded search adds.
 *
 * <p>The number can still drop when a pool grows (PLANNER.md, "What is not proven"). The guarantee is about this
 * planner's plans, so keeping the better number would mean keeping the plans of the smaller pool too.
 */
public final class Promise {

    /** The maximum number of loss sequences to search. */
    private static final long ORDERS = 3_500;

    /**
     * In pools with placement constraints, nearly every VM has its own row in the tests. With up to this many sets of
     * hosts, it is then cheaper to visit each set once.
     */
    private static final long FEW_SETS = 20_000;

    /**
     * In pools of at most this many VMs, the search of sequences gets {@link #STEP_FACTOR} times the steps, so that it
     * hardly ever hits its limit.
     */
    private static final int FEW_VMS = 256;

    private static final int STEP_FACTOR = 30;

    private final PlannerPool pool;
    private final PlannerLimits limits;
    private final Survivors now;
    private final int[] live;

    public Promise(PlannerPool pool, PlannerLimits limits) {
        this.pool = pool;
        this.limits = limits;
        now = new Survivors(pool.arrays());
        live = left(now);
    }

    private static int[] left(Survivors state) {
        return IntStream.range(0, state.pool.hostCount)
                .filter(h -> !state.isGone(h))
                .toArray();
    }

    /** Returns the highest guarantee that the limits allow. */
    public FailoverPromise make() {
        return upTo(live.length);
    }

    /**
     * Returns the {@link FailoverPromise#tolerate number} of {@link #make}. In a pool of many hosts no sequences are
     * searched, so a search of simultaneous losses cannot raise the number above the sequential test and is skipped.
     */
    public int tolerated() {
        return toleratedUpTo(live.length);
    }

    /** Returns the number of {@link #upTo} in the same way. */
    public int toleratedUpTo(int enough) {
        FailoverPlan plan = PlanMaking.plan(pool, new BitSet(), limits);
        if (plan.isKept()) {
            Survivors settled = settled(plan);
            if (LossModel.of(settled) != null) {
                int inSequence = PackingTest.inSequence(settled);
                if (inSequence >= fewOrders(usedHosts())
                        && PackingTest.atOnce(now).losses() >= inSequence) {
                    return inSequence;
                }
            }
        }
        return upTo(enough).tolerate();
    }

    /** Returns the guarantee, searching only up to {@code enough} losses. */
    FailoverPromise upTo(int enough) {
        PoolArrays arrays = pool.arrays();
        FailoverPlan plan = PlanMaking.plan(pool, new BitSet(), limits);
        List<NonAgileVm> nonAgile = NonAgileVms.of(pool);
        int bound = UpperBounds.losses(arrays);
        if (!plan.isKept()) {
            PromisedLosses none = new PromisedLosses(
                    FailoverPromise.DOES_NOT_FIT, bound, Proof.NO_LOSS_PLANNED, Optional.of(currentOverflow(plan)));
            return new FailoverPromise(plan, none, none, nonAgile);
        }
        PromisedLosses atOnce = simultaneous(bound, Math.min(live.length, enough) + 1);
        return new FailoverPromise(plan, atOnce, sequential(settled(plan), atOnce, enough), nonAgile);
    }

    private static CounterExample currentOverflow(FailoverPlan plan) {
        return new CounterExample(List.of(), plan.leftOver(), !plan.isNodeLimitReached());
    }

    private Survivors settled(FailoverPlan plan) {
        return new Survivors(pool.after(plan).arrays());
    }

    /**
     * Checks whether the target can be guaranteed. Agrees with {@link #upTo}, but skips the search where the packing
     * tests alone decide.
     */
    Admission admission(int target) {
        Admission tested = TestedVerdict.of(LossModel.of(now), usedHosts(), target);
        if (tested != null) {
            return tested;
        }
        FailoverPlan plan = PlanMaking.plan(pool, new BitSet(), limits);
        if (!plan.isKept()) {
            return Admission.refused(Admission.Verdict.WOULD_NOT_FIT, Optional.of(currentOverflow(plan)));
        }
        PromisedLosses atOnce = simultaneous(UpperBounds.losses(pool.arrays()), Math.min(live.length, target) + 1);
        if (atOnce.promised() < target && atOnce.counterExample().isPresent()) {
            return Admission.refused(Admission.Verdict.BREAKS, atOnce.counterExample());
        }
        PromisedLosses inSequence = sequential(settled(plan), atOnce, target);
        if (Math.min(atOnce.promised(), inSequence.promised()) >= target) {
            return Admission.proven(
                    atOnce.proof() == inSequence.proof() ? atOnce.proof() : Proof.PACKING_TEST_AND_SEARCH);
        }
        Optional<CounterExample> broken = inSequence.counterExample();
        return Admission.refused(broken.isPresent() ? Admission.Verdict.BREAKS : Admission.Verdict.NOT_PROVEN, broken);
    }

    /** If the result is below its upper bound, searches again without the pool's spare hosts (lemma 8). */
    private PromisedLosses simultaneous(int bound, int enough) {
        PromisedLosses best = simultaneous(now, bound, enough);
        if (best.promised() == best.upperBound()) {
            return best;
        }
        for (int[] spare : SpareHosts.choices(now)) {
            PromisedLosses smaller = simultaneous(SpareHosts.without(now, spare), bound, enough);
            if (smaller.promised() > best.promised()) {
                best = new PromisedLosses(smaller.promised(), best.upperBound(), smaller.proof(), Optional.empty());
            }
        }
        return best;
    }

    private PromisedLosses simultaneous(Survivors state, int bound, int enough) {
        int[] hosts = left(state);
        PackingTest test = PackingTest.atOnce(state);
        boolean isRuled = test instanceof RuledProof;
        int promised = Math.max(0, test.losses());
        Proof proof = Proof.PACKING_TEST;
        LossSearch search = new LossSearch(pool.arrays(), limits, false);
        SetSearch sets = new SetSearch(state, hosts, search);
        int upper = bound;
        while (promised < Math.min(hosts.length, enough)) {
            List<SuspectRow> rows = test.suspects(promised + 1);
            LossSearch.Outcome outcome = isRuled && SetSearch.sets(hosts.length, promised + 1, FEW_SETS) <= FEW_SETS
                    ? sets.all(promised + 1, rows, burden(hosts))
                    : sets.suspects(promised + 1, rows);
            if (outcome == LossSearch.Outcome.LIMIT) {
                break;
            }
            if (outcome == LossSearch.Outcome.BROKEN) {
                upper = search.found().certain() ? promised : upper;
                break;
            }
            promised++;
            proof = Proof.PACKING_TEST_AND_SEARCH;
        }
        return new PromisedLosses(promised, upper, proof, Optional.ofNullable(search.found()));
    }

    /**
     * The packing tests give a number that never drops when the pool grows. What the search adds must not drop either,
     * so the search is restricted in two ways.
     *
     * <p>First, it covers only numbers of losses for which it can try every sequence. Otherwise it could hit its limit
     * in a large pool and succeed in a smaller one.
     *
     * <p>Second, plans look only two losses ahead. So more than two losses are searched only if the pool survives one
     * more than that simultaneously. Without that reserve, it would be luck whether the chosen placements suffice.
     */
    private PromisedLosses sequential(Survivors settled, PromisedLosses atOnce, int enough) {
        int promised = PackingTest.inSequence(settled);
        Proof proof = Proof.PACKING_TEST;
        LossSearch search = new LossSearch(pool.arrays(), sequenceLimits(), true);
        int[] heaviestFirst = heaviestFirst();
        int most = Math.min(live.length, enough);
        if (LossModel.of(settled) != null) {
            most = Math.min(most, searchedLosses(atOnce.promised()));
        }
        while (promised < most) {
            LossSearch.Outcome outcome = new OrderSearch(settled, heaviestFirst, search).orders(promised + 1);
            if (outcome != LossSearch.Outcome.NONE_BREAKS) {
                break;
            }
            promised++;
            proof = Proof.PACKING_TEST_AND_SEARCH;
        }
        return new PromisedLosses(promised, atOnce.upperBound(), proof, Optional.ofNullable(search.found()));
    }

    /** Returns the limits for sequential losses. Adding hosts or memory does not change them. */
    private PlannerLimits sequenceLimits() {
        boolean isSmall = pool.vmCount() <= FEW_VMS;
        return new PlannerLimits(
                limits.nodesPerPlan(),
                isSmall
                        ? Math.min(limits.stepsPerPromise(), Long.MAX_VALUE / STEP_FACTOR) * STEP_FACTOR
                        : limits.stepsPerPromise());
    }

    private int searchedLosses(int atOnce) {
        return Math.min(fewOrders(usedHosts()), Math.max(Lookahead.FAR, atOnce - 1));
    }

    private int usedHosts() {
        BitSet used = usedHosts(pool.arrays(), PlannerVm.NO_HOST);
        return used.cardinality();
    }

    /** Returns how many hosts have VMs after a change to one VM. */
    static int usedHosts(PoolChange change, PlannerPool pool) {
        PoolChange.SetVm set = change instanceof PoolChange.SetVm known ? known : null;
        PlannerVm vm = set == null ? ((PoolChange.AddVm) change).vm() : set.vm();
        BitSet used = usedHosts(pool.arrays(), set == null ? PlannerVm.NO_HOST : set.index());
        if (vm.host() >= 0) {
            used.set(vm.host());
        }
        return used.cardinality();
    }

    private static BitSet usedHosts(PoolArrays arrays, int except) {
        BitSet used = new BitSet();
        for (int v = 0; v < arrays.vmCount; v++) {
            if (arrays.vmHost[v] >= 0 && v != except) {
                used.set(arrays.vmHost[v]);
            }
        }
        return used;
    }

    /**
     * Returns the largest number of losses that has at most {@link #ORDERS} sequences. Hosts without VMs do not count,
     * so adding one changes nothing.
     */
    static int fewOrders(int usedHosts) {
        int losses = 0;
        long orders = usedHosts;
        for (int left = usedHosts; left > 0 && orders <= ORDERS; orders *= left) {
            losses++;
            left--;
        }
        return Math.max(1, losses);
    }

    private int[] heaviestFirst() {
        long[] burden = burden(live);
        return IntStream.range(0, live.length)
                .boxed()
                .sorted(Comparator.<Integer>comparingLong(i -> -burden[i]).thenComparing(Comparator.naturalOrder()))
                .mapToInt(i -> live[i])
                .toArray();
    }

    /** Returns, for each of the hosts, the memory of its protected VMs plus the free memory that is lost with it. */
    private long[] burden(int[] hosts) {
        PoolArrays arrays = pool.arrays();
        long[] byHost = new long[arrays.hostCount];
        for (int v = 0; v < arrays.vmCount; v++) {
            if (arrays.vmHost[v] >= 0 && arrays.protection[v] == Protection.PROTECTED) {
                byHost[arrays.vmHost[v]] += arrays.need(0, v);
            }
        }
        return Arrays.stream(hosts)
                .mapToLong(h -> byHost[h] + (arrays.receives[h] ? arrays.free(0, h) : 0))
                .toArray();
    }
}
