package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.targets.HostDrain;
import dev.liveset.failover.targets.Placing;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.VmNote;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.PlacementRules;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoveryView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Migrates the VMs whose host has lost the uplink of one of their networks (RECOVERY.md, "A dead uplink"). Unlike an
 * {@link Evacuation}, it leaves the host's other VMs alone, and never shuts a VM down.
 */
final class UplinkMoves {
    private static final long TROUBLE_NANOS = 60_000_000_000L;
    private static final long LOOK_NANOS = 2_000_000_000L;
    private static final long RETRY_NANOS = 15_000_000_000L;

    /** The stage's other questions are about numbers that are negative or small. */
    private static final int SUBJECT = 1 << 30;

    private record Question(HostDrain drain) implements Planning.Question<FailoverPlan> {
        @Override
        public FailoverPlan answer(FailoverPlanner planner) {
            return drain.plan(planner);
        }
    }

    /** What this master has tried for a VM whose uplink is troubled. */
    private static final class Attempt {
        final int source;
        final Backoff failed = new Backoff("", 60, 3_600);
        long dueNanos;

        /** The destination of the move that was requested and has not been judged yet, or -1. */
        int to = -1;

        Attempt(int source, long dueNanos) {
            this.source = source;
            this.dueNanos = dueNanos;
        }
    }

    private final Planning planning;
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    private final FailureRecords failures;
    private final PoolModel model;
    private final MoveScheduler scheduler;
    private final WakeTime wake;
    private final Map<VmId, Attempt> attempts = new TreeMap<>();
    private long lookedNanos = RecoveryView.NEVER;

    UplinkMoves(
            Planning planning,
            MasterTable table,
            AssignmentFacts assignmentFacts,
            FailureRecords failures,
            PoolModel model,
            MoveScheduler scheduler,
            WakeTime wake) {
        this.planning = planning;
        this.table = table;
        this.assignmentFacts = assignmentFacts;
        this.failures = failures;
        this.model = model;
        this.scheduler = scheduler;
        this.wake = wake;
    }

    void clear() {
        attempts.clear();
    }

    void advance(RecoveryView view, RecoveryActions actions) {
        if (!table.uplinks().hasTrouble()) {
            table.dropNotes(VmNote.NETWORKS);
            if (attempts.isEmpty()) {
                return;
            }
        }
        if (view.nowNanos - lookedNanos >= LOOK_NANOS || planning.continues(Planning.Stage.FAILBACK)) {
            lookedNanos = view.nowNanos;
            look(view, actions);
        }
        wake.at(lookedNanos + LOOK_NANOS);
    }

    private void look(RecoveryView view, RecoveryActions actions) {
        attempts.entrySet().removeIf(attempt -> isOver(attempt.getKey(), attempt.getValue(), view));
        SortedMap<Integer, Long> due = new TreeMap<>();
        for (VmId vm : table.notes(VmNote.NETWORKS).keySet()) {
            VmRecord record = table.find(vm);
            failures.of(vm).onTroubledUplinks(table.uplinks().troubled(table.networksOf(record)), view.nowNanos);
            if (record.move() == null && isTroubled(record)) {
                Attempt attempt = attempts.computeIfAbsent(
                        vm, any -> new Attempt(record.assignment().host(), view.nowNanos + TROUBLE_NANOS));
                long hosts = isDue(record, attempt, view) ? destinations(record, attempt, view) : HostSet.EMPTY;
                if (hosts != HostSet.EMPTY) {
                    due.put(table.placeOf(vm), hosts);
                }
            }
        }
        if (!due.isEmpty()) {
            plan(due, view, actions);
        }
    }

    private boolean isTroubled(VmRecord record) {
        return record != null
                && record.assignment() != null
                && record.isToRunNow()
                && HostSet.contains(
                        table.uplinks().troubled(table.networksOf(record)),
                        record.assignment().host());
    }

    /** Follows the VM's last move, and returns whether there is nothing more to try. */
    private boolean isOver(VmId vm, Attempt attempt, RecoveryView view) {
        VmRecord record = table.find(vm);
        if (record != null && record.move() != null) {
            return false; // The assignment names the destination before the move has succeeded.
        }
        boolean isOver = !isTroubled(record) || !record.isAssignedTo(attempt.source);
        if (attempt.to < 0) {
            return isOver;
        }
        if (isOver || !table.isHaEnabled() || !HostSet.contains(better(record), attempt.to)) {
            scheduler.withdraw(vm, MoveScheduler.Cause.RETURN);
        }
        if (isOver) {
            if (record != null && record.isAssignedTo(attempt.to)) {
                failures.open(vm).onLeftForUplink(attempt.source, view.nowNanos);
            }
        } else if (!scheduler.isWaiting(vm)) {
            onNotMoved(record, attempt, view);
        }
        return isOver;
    }

    private void onNotMoved(VmRecord record, Attempt attempt, RecoveryView view) {
        attempt.to = -1;
        Permit move = scheduler.takeGrant(record.vm());
        if (move == null) {
            return;
        }
        attempt.dueNanos = view.nowNanos + RETRY_NANOS;
        if (!assignmentFacts.wasBusy(record, move, view)) {
            attempt.failed.add(move.host(), view.nowNanos);
        }
    }

    /** A host that is being emptied anyway leaves its VMs to the {@link Evacuation}. */
    private boolean isDue(VmRecord record, Attempt attempt, RecoveryView view) {
        if (view.nowNanos - attempt.dueNanos < 0 || !table.isHaEnabled()) {
            return false;
        }
        boolean isEmptied = HostSet.contains(table.intent().draining() | model.degraded(view), attempt.source);
        boolean isMoving = table.destinationOf(record) >= 0 || scheduler.isWaiting(record.vm());
        if (isEmptied || isMoving || record.hold() != VmRecord.Hold.NONE) {
            return false;
        }
        VmMobility mobility = table.mobilityOf(record);
        return assignmentFacts.isMovable(record, view)
                && model.evacuee(record, view).canMigrate()
                && mobility.busyWith().isEmpty();
    }

    private long better(VmRecord record) {
        return table.uplinks().betterThan(record.assignment().host(), table.networksOf(record));
    }

    private long destinations(VmRecord record, Attempt attempt, RecoveryView view) {
        long hosts = model.targetsAmong(better(record) & PlacementRules.fitHosts(record), view)
                & ~failures.of(record.vm()).barredWhileWorking(view.nowNanos);
        attempt.failed.renew(view.nowNanos);
        return hosts & ~attempt.failed.hosts();
    }

    /** @param due the hosts to which each VM may go, by its position */
    private void plan(SortedMap<Integer, Long> due, RecoveryView view, RecoveryActions actions) {
        FailoverPlan plan = planning.ask(
                Planning.Stage.FAILBACK, SUBJECT | due.hashCode() >>> 2, () -> question(due, view), view, actions);
        if (plan == null) {
            return;
        }
        for (int place : due.keySet()) {
            VmRecord record = table.at(place);
            Attempt attempt = attempts.get(record.vm());
            attempt.to = plan.hostOf(place);
            if (attempt.to < 0) {
                attempt.dueNanos = view.nowNanos + RETRY_NANOS;
            } else {
                scheduler.request(record, attempt.to, VmRecord.Hold.NONE, MoveScheduler.Cause.RETURN, view.nowNanos);
            }
        }
    }

    private Question question(SortedMap<Integer, Long> due, RecoveryView view) {
        Placing now = model.withPreferences(view, true, Map.of());
        List<HostDrain.Leaver> leavers = new ArrayList<>();
        due.forEach((place, hosts) -> leavers.add(new HostDrain.Leaver(
                place,
                now.pool().vm(place).on(PlannerVm.NO_HOST).allowedOn(hosts),
                table.at(place).protection() == VmRecord.Protection.RESTART,
                false)));
        return new Question(new HostDrain(now.in(scheduler.withReservations(now.pool())), HostSet.EMPTY, leavers));
    }
}
