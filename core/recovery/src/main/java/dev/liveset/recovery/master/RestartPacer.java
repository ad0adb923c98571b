package dev.liveset.recovery.master;

import dev.liveset.VmId;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.support.WakeTime;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/**
 * Enforces the restart order. A VM waits until every assigned VM of a lower order is running and that VM's start delay
 * has passed.
 */
final class RestartPacer {
    private static final long LOOK_AGAIN_NANOS = 100_000_000L;

    /** A start that takes longer than this no longer delays other VMs. */
    static final long PATIENCE_NANOS = 60_000_000_000L;

    private static final class Started {
        int rank;
        long delayNanos;
        long assignedNanos;
        boolean wasLocked;
        boolean runs;
        long runsSinceNanos;
    }

    private final AssignmentFacts assignmentFacts;
    private final WakeTime wake;
    private final Map<VmId, Started> started = new HashMap<>();
    private int lowestRank = Integer.MAX_VALUE;

    RestartPacer(AssignmentFacts assignmentFacts, WakeTime wake) {
        this.assignmentFacts = assignmentFacts;
        this.wake = wake;
    }

    void clear() {
        started.clear();
        lowestRank = Integer.MAX_VALUE;
    }

    /** Returns the restart order, with all negative orders sorted last. */
    static int rank(VmRecord record) {
        return record.order() < 0 ? Integer.MAX_VALUE : record.order();
    }

    void assigned(VmRecord record, long nowNanos) {
        Started entry = new Started();
        entry.rank = rank(record);
        entry.delayNanos = Math.max(0, record.startDelayMillis()) * 1_000_000L;
        entry.assignedNanos = nowNanos;
        started.put(record.vm(), entry);
        lowestRank = Math.min(lowestRank, entry.rank);
    }

    /** Makes later VMs wait, during this pass, for a VM whose start has failed and will be retried. */
    void awaitRetry(VmRecord record) {
        lowestRank = Math.min(lowestRank, rank(record));
    }

    /** Drops the starts that no longer delay other VMs. */
    void update(MasterTable table, RecoveryView view) {
        lowestRank = Integer.MAX_VALUE;
        if (started.isEmpty()) {
            return; // The usual case, which allocates nothing.
        }
        for (Iterator<Map.Entry<VmId, Started>> all = started.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<VmId, Started> next = all.next();
            if (isOver(next.getValue(), table.find(next.getKey()), view)) {
                all.remove();
            } else {
                lowestRank = Math.min(lowestRank, next.getValue().rank);
            }
        }
    }

    private boolean isOver(Started entry, VmRecord record, RecoveryView view) {
        if (record == null
                || !record.desiredRunning()
                || record.assignment() == null
                || assignmentFacts.answer(record.vm(), record.assignment()) != null) {
            return true;
        }
        Claim claim = assignmentFacts.claim(record.assignment().host(), record.vm(), view);
        // The start that follows the wait for a lock must not find the patience used up.
        entry.wasLocked |= claim != null && claim.problem() == Claim.Problem.DISK_LOCKED;
        long patienceNanos = entry.wasLocked ? PendingStarts.ORDER_NANOS : PATIENCE_NANOS;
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

    boolean mayStart(VmRecord record) {
        return rank(record) <= lowestRank;
    }
}
