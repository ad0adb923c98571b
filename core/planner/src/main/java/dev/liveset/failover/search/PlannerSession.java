package dev.liveset.failover.search;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.RackTolerance;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Tracks a changing pool. For each proposed change, such as starting a VM, it can check whether the pool would still
 * survive a target number of host failures.
 *
 * <p>The session reuses its earlier calculations, so it does not start from scratch when one VM is started, stopped or
 * resized. This reuse affects only speed: a new session for the same pool gives the same results.
 *
 * <p>Not thread-safe.
 */
public final class PlannerSession {

    private final PlannerLimits limits;
    private final int target;
    private PlannerPool pool;
    private FailoverPromise promise;
    private Boolean holds;
    private RackTolerance racks;

    /** The packing model of the pool, updated in step with single VM changes; null if the pool has no such model. */
    private LossModel model;

    private boolean isModelled;

    /** The last change passed to {@link #admit(PoolChange)}; {@link #answered} is its verdict. */
    private PoolChange asked;

    private Admission.Verdict answered;

    /**
     * Creates a session that starts from {@code pool}.
     *
     * @param target the number of host failures that the pool should tolerate; at least 0
     */
    public PlannerSession(PlannerPool pool, int target, PlannerLimits limits) {
        if (target < 0) {
            throw new IllegalArgumentException("target is " + target + "; give 0 or more host failures");
        }
        this.pool = pool;
        this.target = target;
        this.limits = limits;
    }

    /** Returns the pool with all applied changes. */
    public PlannerPool pool() {
        return pool;
    }

    /**
     * Returns how many host failures the current pool is guaranteed to survive. The result is cached until the next
     * change.
     */
    public FailoverPromise promise() {
        if (promise == null) {
            promise = new Promise(pool, limits).make();
            holds = promise.tolerate() >= target;
        }
        return promise;
    }

    /**
     * Returns how many host failures the pool would be guaranteed to survive after {@code change}, without applying the
     * change.
     */
    public FailoverPromise whatIf(PoolChange change) {
        return new Promise(change.applyTo(pool), limits).make();
    }

    /** Returns the restart plan for the loss of the given hosts from the current pool. */
    public FailoverPlan plan(BitSet lostHosts) {
        return PlanMaking.plan(pool, lostHosts, limits);
    }

    /**
     * Checks whether the pool would still tolerate the target number of host failures after {@code change}. Does not apply the change.
     *
     * <p>If the target is at least 1 and the pool {@linkplain #rackTolerance() survives the loss of any one rack}, it must also
     * do so after the change. The counter-example then names the hosts of a rack, however many they are.
     */
    public Admission admit(PoolChange change) {
        return withRacks(admitForHosts(change), () -> change.applyTo(pool));
    }

    /** Like {@link #admit(PoolChange)}, for any number of changes that lead to this pool. */
    public Admission admit(PlannerPool after) {
        Admission ofHosts = holdsNow()
                ? new Promise(after, limits).admission(target)
                : Admission.without(Admission.Verdict.NO_PROMISE_NOW);
        return withRacks(ofHosts, () -> after);
    }

    private Admission withRacks(Admission ofHosts, Supplier<PlannerPool> after) {
        if (target == 0
                || !ofHosts.isAllowed()
                || rackTolerance().racks().isEmpty()
                || !rackTolerance().survives()) {
            return ofHosts;
        }
        Optional<CounterExample> broken = RackTolerance.of(after.get(), limits).counterExample();
        return broken.isEmpty() ? ofHosts : Admission.refused(Admission.Verdict.BREAKS, broken);
    }

    /** Returns whether the current pool survives the loss of any one rack. The result is cached until the next change. */
    public RackTolerance rackTolerance() {
        if (racks == null) {
            racks = RackTolerance.of(pool, limits);
        }
        return racks;
    }

    private Admission admitForHosts(PoolChange change) {
        if (!holdsNow()) {
            return Admission.without(Admission.Verdict.NO_PROMISE_NOW);
        }
        LossModel after = modelAfter(change);
        Admission tested = after == null ? null : TestedVerdict.of(after, Promise.usedHosts(change, pool), target);
        Admission admission = tested != null ? tested : new Promise(change.applyTo(pool), limits).admission(target);
        asked = change;
        answered = admission.verdict();
        return admission;
    }

    /** Continues with another pool, and reuses nothing. */
    public void restartWith(PlannerPool other) {
        pool = other;
        promise = null;
        holds = null;
        racks = null;
        model = null;
        isModelled = false;
        asked = null;
    }

    /** Applies {@code change}, even if {@link #admit(PoolChange)} refused it. */
    public void apply(PoolChange change) {
        PlannerPool after = change.applyTo(pool);
        model = modelAfter(change);
        isModelled = model != null;
        holds = change.equals(asked) ? answered == Admission.Verdict.STILL_PROMISED : null;
        pool = after;
        promise = null;
        // A change to a VM cannot give the pool racks.
        racks = racks != null
                        && racks.racks().isEmpty()
                        && (change instanceof PoolChange.AddVm || change instanceof PoolChange.SetVm)
                ? racks
                : null;
        asked = null;
    }

    private boolean holdsNow() {
        if (holds == null) {
            holds = new Promise(pool, limits).admission(target).verdict() == Admission.Verdict.STILL_PROMISED;
        }
        return holds;
    }

    /** Returns the packing model after the change, or null if it must be rebuilt from the changed pool. */
    private LossModel modelAfter(PoolChange change) {
        if (!isModelled) {
            model = LossModel.of(new Survivors(pool.arrays()));
            isModelled = true;
        }
        VmDelta delta = model == null ? null : VmDelta.of(change, pool);
        return delta == null || !model.isKnownAfter(delta) ? null : model.after(delta);
    }
}
