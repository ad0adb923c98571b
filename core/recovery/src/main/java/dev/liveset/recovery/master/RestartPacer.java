package dev.liveset.recovery.master;

import dev.liveset.VmId;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.FirstInOrder;
import dev.liveset.recovery.table.RecoveryView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Enforces the start order, for every start that the master permits. A VM waits until every assigned VM of a lower order
 * is running and that VM's start delay has passed. A VM in a start set holds up only that set.
 */
final class RestartPacer {
    private static final long LOOK_AGAIN_NANOS = 100_000_000L;

    /** A VM that has not come up within this time no longer delays other VMs, however often it is tried. */
    static final long PATIENCE_NANOS = 60_000_000_000L;

    /** The same for a VM that has not failed, but waits for a dead host's lock on its disk to expire. */
    private static final long LOCK_PATIENCE_NANOS = 300_000_000_000L;

    private static final class Started {
        VmRecord record;
        long delayNanos;
        long assignedNanos;
        boolean wasLocked;
        boolean runs;
        long runsSinceNanos;
    }

    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    private final PendingStarts needs;
    private final FailureRecords failures;
    private final WakeTime wake;
    private final Map<VmId, Started> started = new HashMap<>();

    /** The VMs that have had their turn, but got no host. */
    private final Set<VmId> passedOver = new HashSet<>();

    /** When each move by a stop and a start was first seen. */
    private final Map<VmId, Long> movingNanos = new HashMap<>();

    // The VMs that are starting, that wait for their turn, and that are being moved.
    private final FirstInOrder starting = new FirstInOrder();
    private final FirstInOrder waiting = new FirstInOrder();
    private final FirstInOrder moving = new FirstInOrder();

    RestartPacer(
            MasterTable table,
            AssignmentFacts assignmentFacts,
            PendingStarts needs,
            FailureRecords failures,
            WakeTime wake) {
        this.table = table;
        this.assignmentFacts = assignmentFacts;
        this.needs = needs;
        this.failures = failures;
        this.wake = wake;
    }

    void clear() {
        started.clear();
        passedOver.clear();
        movingNanos.clear();
        starting.clear();
    }

    void assigned(VmRecord record, long nowNanos) {
        if (failures.of(record.vm()).hasFailed() && assignmentFacts.isAnswered(record, Answer.Kind.FAILED)) {
            return; // The patience counts from the first attempt.
        }
        Started entry = new Started();
        entry.record = record;
        entry.delayNanos = Math.max(0, record.startDelayMillis()) * 1_000_000L;
        entry.assignedNanos = nowNanos;
        started.put(record.vm(), entry);
        holdLaterThan(record);
    }

    /** Makes the VMs that come after this one wait, during this pass. */
    void holdLaterThan(VmRecord record) {
        starting.add(record);
    }

    /** Lets later VMs go ahead of one that could have started now, but has got no host. */
    void passOver(VmRecord record, RecoveryView view) {
        if (passedOver.add(record.vm())) {
            lookAgain(view);
        }
    }

    /** Finds the VMs that delay others. An idle pool's pass allocates nothing. */
    void update(RecoveryView view) {
        starting.clear();
        waiting.clear();
        moving.clear();
        if (!started.isEmpty() || !passedOver.isEmpty() || !movingNanos.isEmpty()) {
            started.entrySet().removeIf(entry -> isOver(entry.getValue(), table.find(entry.getKey()), view));
            started.values().forEach(entry -> starting.add(entry.record));
            passedOver.removeIf(vm -> table.find(vm) == null || !needs.isNeeded(table.find(vm), view));
            movingNanos
                    .keySet()
                    .removeIf(vm -> table.find(vm) == null || table.find(vm).move() == null);
        }
        for (int place = table.nextUnsettled(0); place >= 0; place = table.nextUnsettled(place + 1)) {
            VmRecord record = table.at(place);
            if (waiting.wouldBeFirst(record) && !passedOver.contains(record.vm()) && needs.isNeeded(record, view)) {
                waiting.add(record);
            } else if (record.move() != null && record.hold().isMoving() && isAboutToStart(record, view)) {
                moving.add(record);
            }
        }
    }

    private boolean isAboutToStart(VmRecord record, RecoveryView view) {
        movingNanos.putIfAbsent(record.vm(), view.nowNanos);
        long endNanos = movingNanos.get(record.vm()) + PATIENCE_NANOS;
        if (view.nowNanos - endNanos < 0) {
            wake.at(endNanos);
            return true;
        }
        return record.desiredRunning()
                && assignmentFacts.mayAssign(record.vm(), record.move().host(), view);
    }

    private boolean isOver(Started entry, VmRecord record, RecoveryView view) {
        if (record == null || !record.desiredRunning() || record.assignment() == null) {
            return true;
        }
        boolean isRetried = assignmentFacts.isAnswered(record, Answer.Kind.FAILED) && needs.isNeeded(record, view);
        if (assignmentFacts.answer(record) != null && !isRetried) {
            return true;
        }
        Claim claim = assignmentFacts.claim(record.assignment().host(), record.vm(), view);
        // The start that follows the wait for a lock must not find the patience used up.
        entry.wasLocked =
                !isRetried && (entry.wasLocked || claim != null && claim.problem() == Claim.Problem.DISK_LOCKED);
        entry.runs &= !isRetried;
        long patienceNanos = entry.wasLocked ? LOCK_PATIENCE_NANOS : PATIENCE_NANOS;
        if (!entry.runs && view.nowNanos - entry.assignedNanos >= patienceNanos) {
            return true;
        }
        if (!entry.runs && claim != null && claim.state() == ClaimState.RUNNING) {
            entry.runs = true;
            entry.runsSinceNanos = view.nowNanos;
        }
        if (entry.runs && view.nowNanos - entry.runsSinceNanos >= entry.delayNanos) {
            return true;
        }
        wake.at(entry.runs ? entry.runsSinceNanos + entry.delayNanos : entry.assignedNanos + patienceNanos);
        return false;
    }

    /** Requests another pass soon, while a VM is waiting for a member's VM listing or for its preferred host. */
    void lookAgain(RecoveryView view) {
        wake.at(view.nowNanos + LOOK_AGAIN_NANOS);
    }

    /** For the VMs of a plan, which come in their order. */
    boolean mayStart(VmRecord record) {
        return starting.before(record) == null;
    }

    /** Whether the VM needs a host, and waits for VMs of a lower order. */
    boolean delays(VmRecord record, RecoveryView view) {
        return !mayStart(record) && needs.isNeeded(record, view);
    }

    /** For a VM whose host is already chosen. A guest that shuts down slowly holds up other moves, but no restart. */
    boolean mayStartUnplanned(VmRecord record) {
        return mayStart(record)
                && waiting.before(record) == null
                && (record.move() == null || moving.before(record) == null);
    }
}
