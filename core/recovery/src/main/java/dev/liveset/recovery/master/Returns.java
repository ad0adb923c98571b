package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.targets.Homecoming;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.VmNote;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoveryView;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The part of {@link Failback} that migrates VMs back to their {@link Homes}, as soon as those take VMs again. */
final class Returns {
    private static final long RETRY_NANOS = 15_000_000_000L;

    /** After this many failed migrations, a VM stays where it is until an operator acts. */
    private static final int MOST_FAILURES = 3;

    /** @param keptAway the VMs whose return would break a target */
    private record Plan(List<Homecoming.Move> moves, List<Integer> keptAway) {}

    private record Question(Homecoming homecoming) implements Planning.Question<Plan> {
        @Override
        public Plan answer(FailoverPlanner planner) {
            List<Homecoming.Move> moves = homecoming.plan(planner);
            return new Plan(moves, moves.isEmpty() ? homecoming.withRoomAtHome() : List.of());
        }
    }

    private static final class Attempt {
        /** The VM's assignment when its move was requested, or null once that move has been judged. */
        Permit source;

        int failures;
        long retryNanos;
    }

    private final Planning planning;
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    private final FailureRecords failures;
    private final PoolModel model;
    private final Homes homes;
    private final MoveScheduler scheduler;
    private final WakeTime wake;
    private final Map<VmId, Attempt> attempts = new HashMap<>();

    /** The VMs and homes of the last plan, and when it was made. The same question is not repeated at once. */
    private int asked;

    private long askedNanos = RecoveryView.NEVER;

    /** The table's edits up to the last plan. After any further one, a VM that it has kept away may be able to return. */
    private long plannedEdits;

    Returns(
            Planning planning,
            MasterTable table,
            AssignmentFacts assignmentFacts,
            FailureRecords failures,
            PoolModel model,
            Homes homes,
            MoveScheduler scheduler,
            WakeTime wake) {
        this.planning = planning;
        this.table = table;
        this.assignmentFacts = assignmentFacts;
        this.failures = failures;
        this.model = model;
        this.homes = homes;
        this.scheduler = scheduler;
        this.wake = wake;
    }

    void clear() {
        attempts.clear();
    }

    void advance(RecoveryView view, RecoveryActions actions) {
        if (!attempts.isEmpty()) {
            attempts.entrySet().removeIf(attempt -> isOver(table.find(attempt.getKey()), attempt.getValue(), view));
        }
        if (!table.notes(VmNote.KEPT_AWAY).isEmpty()) {
            dropKeptAway(vm -> table.edits() != plannedEdits || !isDue(table.find(vm), view));
        }
        if (table.notes(VmNote.HOME).isEmpty() || scheduler.hasDue(view) || !homes.areReturnedTo()) {
            return;
        }
        SortedMap<Integer, Integer> due = new TreeMap<>();
        int about = 0;
        for (VmId vm : table.notes(VmNote.HOME).keySet()) {
            VmRecord record = table.find(vm);
            if (isOnItsWay(record, view)) {
                return; // The next plan builds on this move.
            } else if (isDue(record, view)) {
                due.put(table.placeOf(vm), table.homeOf(record));
                about = 31 * about + vm.hashCode() + record.assignment().hashCode();
            }
        }
        if (about == asked && view.nowNanos - askedNanos < RETRY_NANOS) {
            wake.at(askedNanos + RETRY_NANOS);
        } else if (!due.isEmpty()) {
            plan(due, about, view, actions);
        }
    }

    private void plan(SortedMap<Integer, Integer> due, int about, RecoveryView view, RecoveryActions actions) {
        // Negative, because this stage also asks about single VMs.
        Plan plan = planning.ask(
                Planning.Stage.FAILBACK,
                about | Integer.MIN_VALUE,
                () -> new Question(
                        new Homecoming(scheduler.withReservations(model.build(view, false)), due, model.targets(view))),
                view,
                actions);
        if (plan == null) {
            return;
        }
        asked = about;
        plannedEdits = table.edits();
        askedNanos = view.nowNanos;
        wake.at(askedNanos + RETRY_NANOS);
        Set<VmId> keptAway = plan.keptAway.stream().map(vm -> table.at(vm).vm()).collect(Collectors.toSet());
        dropKeptAway(vm -> !keptAway.contains(vm));
        keptAway.forEach(vm -> table.note(VmNote.KEPT_AWAY, vm, "yes"));
        for (Homecoming.Move move : plan.moves) {
            VmRecord record = table.at(move.vm());
            Attempt attempt = attempts.computeIfAbsent(record.vm(), vm -> new Attempt());
            attempt.source = record.assignment();
            attempt.retryNanos = view.nowNanos;
            scheduler.request(record, move.to(), VmRecord.Hold.NONE, MoveScheduler.Cause.RETURN, view.nowNanos);
        }
    }

    private void dropKeptAway(Predicate<VmId> isOutdated) {
        for (VmId vm : List.copyOf(table.notes(VmNote.KEPT_AWAY).keySet())) {
            if (isOutdated.test(vm)) {
                table.note(VmNote.KEPT_AWAY, vm, "");
            }
        }
    }

    /** A call that has missed its deadline is not waited for. */
    private boolean isOnItsWay(VmRecord record, RecoveryView view) {
        int claimer = assignmentFacts.holder(record.vm(), view);
        return record.move() != null
                && claimer >= 0
                && assignmentFacts.claim(claimer, record.vm(), view).state() == ClaimState.RUNNING;
    }

    /** Judges the VM's last move once it has ended, and returns whether there is nothing more to try. */
    private boolean isOver(VmRecord record, Attempt attempt, RecoveryView view) {
        if (record == null) {
            return true;
        }
        if (table.homeOf(record) < 0) {
            scheduler.withdraw(record.vm());
            return true;
        }
        if (attempt.source != null && record.move() == null && !scheduler.isWaiting(record.vm())) {
            Permit move = scheduler.takeGrant(record.vm());
            if (move != null && attempt.source.equals(record.assignment())) {
                attempt.retryNanos = view.nowNanos + RETRY_NANOS;
                if (model.isTarget(move.host(), view)
                        && !assignmentFacts.wasBusy(record, move, view)
                        && ++attempt.failures >= MOST_FAILURES) {
                    homes.giveUp(record);
                    return true;
                }
            }
            attempt.source = null;
        }
        return false;
    }

    private boolean isDue(VmRecord record, RecoveryView view) {
        Attempt attempt = attempts.get(record.vm());
        if (attempt != null && view.nowNanos - attempt.retryNanos < 0) {
            wake.at(attempt.retryNanos);
            return false;
        }
        return model.isToReturn(record, view)
                && !homes.awaitsUplinkReport(table.homeOf(record), view)
                && record.move() == null
                && !scheduler.isWaiting(record.vm())
                && record.hold() == VmRecord.Hold.NONE
                && assignmentFacts.isMovable(record, view)
                && !record.isAssignedTo(table.homeOf(record))
                && !table.intent().isDraining(record.assignment().host())
                && !HostSet.contains(failures.of(record.vm()).barredWhileWorking(view.nowNanos), table.homeOf(record));
    }
}
