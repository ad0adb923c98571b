package dev.liveset.recovery;

import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerAlert;
import dev.liveset.failover.PlannerAlerts;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.RackTolerance;
import java.util.Optional;

/**
 * Tracks how many host failures the pool can tolerate. It reports when that number drops, when it falls below the
 * operator's target, and when it reaches the target again.
 */
final class OvercommitWatch {
    static final long EVERY_NANOS = 500_000_000L;

    /** The target while HA is off. No number is below it. */
    private static final int NO_TARGET = Integer.MIN_VALUE;

    private final FailoverPlanner planner;
    private final MasterTable table;
    private final PoolModel model;
    private final RegionCache regionCache;
    private final OwnManifest own;
    private final WakeTime wake;
    private boolean asked;
    private long askedNanos;
    private long askedOf;
    private PlannerAlerts alerts = new PlannerAlerts();
    private int planExistsFor = -1;
    /** The pool that was last passed to the planner. The next field is its answer. */
    private PlannerPool plannedFor;

    private int promised;
    private boolean rackIsTooMuch;

    OvercommitWatch(
            FailoverPlanner planner,
            MasterTable table,
            PoolModel model,
            RegionCache regionCache,
            OwnManifest own,
            WakeTime wake) {
        this.planner = planner;
        this.table = table;
        this.model = model;
        this.regionCache = regionCache;
        this.own = own;
        this.wake = wake;
    }

    int planExistsFor() {
        return planExistsFor;
    }

    /** Called in every step while this host is not master, so it allocates only if there is something to clear. */
    void clear() {
        if (asked) {
            rackIsTooMuch = false;
            planExistsFor = -1;
            alerts = new PlannerAlerts();
            asked = false;
        }
    }

    /** Leaves the calculation to the next pass, so that it does not delay the write of an edited table. */
    void postpone(RecoveryView view) {
        wake.at(view.nowNanos);
    }

    /** Runs the planner when its input may have changed, at most twice a second. */
    void advance(RecoveryView view, RecoveryActions actions) {
        long state = ((table.edits() * 31 + regionCache.news()) * 31 + own.durableSequence()) * 31 + view.liveset;
        if (asked && state == askedOf) {
            return;
        }
        if (asked && view.nowNanos - askedNanos < EVERY_NANOS) {
            wake.at(askedNanos + EVERY_NANOS);
            return;
        }
        asked = true;
        askedOf = state;
        askedNanos = view.nowNanos;
        PlannerPool pool = model.build(view, false);
        if (!pool.equals(plannedFor)) {
            plannedFor = pool;
            promised = planner.toleratedHostFailures(pool);
        }
        watchRacks(pool, actions);
        planExistsFor = Math.max(0, promised);
        int target = table.isHaEnabled() ? table.hostFailuresToTolerate() : NO_TARGET;
        for (PlannerAlert alert : alerts.onPromise(promised, target)) {
            tell(alert, actions);
        }
    }

    private void watchRacks(PlannerPool pool, RecoveryActions actions) {
        Optional<RackTolerance.Rack> broken =
                table.isHaEnabled() && table.poolAttributes().isSet(Attribute.TOLERATE_RACK)
                        ? planner.rackTolerance(pool).brokenBy()
                        : Optional.empty();
        if (broken.isPresent() && !rackIsTooMuch) {
            actions.warn("The pool cannot restart all protected VMs if rack "
                    + broken.get().name() + " is lost; bring hosts back, or free memory in the other racks.");
        }
        rackIsTooMuch = broken.isPresent();
    }

    private void tell(PlannerAlert alert, RecoveryActions actions) {
        if (alert instanceof PlannerAlert.PromiseDropped dropped) {
            if (table.isHaEnabled() && dropped.before() > planExistsFor) {
                actions.promiseDropped(dropped.before(), planExistsFor);
            }
        } else {
            actions.overcommitted(
                    alert instanceof PlannerAlert.Overcommitted, table.hostFailuresToTolerate(), planExistsFor);
        }
    }
}
