package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.support.WakeTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Lets only a few VMs leave each host at a time. Migrations share the host's link, and a move that has not been ordered
 * can still be cancelled or planned again. It counts from the table and the claims, so a new master keeps the pace.
 */
final class MovePacer {
    /** A stop that fails is repeated for ever, so a move by stop and start loses its turn after this time. */
    private static final long STOP_NANOS = 120_000_000_000L;

    private final WakeTime wake;
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    /** How many more moves each host may begin. */
    private final int[] turns = new int[HostSet.MAX_HOSTS];
    /** When each such move was first seen. */
    private final Map<VmId, Long> stopping = new HashMap<>();

    MovePacer(MasterTable table, AssignmentFacts assignmentFacts, WakeTime wake) {
        this.wake = wake;
        this.table = table;
        this.assignmentFacts = assignmentFacts;
    }

    /** Counts the moves that are under way from these hosts. A call that hangs must not hold up the other VMs. */
    void count(long sources, RecoveryView view) {
        if (sources == HostSet.EMPTY) {
            stopping.clear();
            return;
        }
        stopping.keySet()
                .removeIf(vm -> table.find(vm) == null || table.find(vm).move() == null);
        Arrays.fill(turns, table.poolAttributes().movesAtOnce());
        for (int place = table.nextUnsettled(0); place >= 0; place = table.nextUnsettled(place + 1)) {
            VmRecord record = table.at(place);
            long hosts = record.move() == null
                    ? HostSet.EMPTY
                    : HostSet.without(sources, record.move().host());
            for (long rest = hosts; rest != 0; rest &= rest - 1) {
                Claim claim = assignmentFacts.claim(HostSet.lowest(rest), record.vm(), view);
                if (claim != null && claim.state() != ClaimState.UNKNOWN && !isStuckStopping(record, view)) {
                    takeTurn(HostSet.lowest(rest));
                }
            }
        }
    }

    private boolean isStuckStopping(VmRecord record, RecoveryView view) {
        if (!record.hold().isMoving()) {
            return false;
        }
        long endNanos = stopping.computeIfAbsent(record.vm(), vm -> view.nowNanos) + STOP_NANOS;
        if (view.nowNanos - endNanos < 0) {
            wake.at(endNanos);
            return false;
        }
        return true;
    }

    boolean hasTurn(int source) {
        return turns[source] > 0;
    }

    void takeTurn(int source) {
        turns[source]--;
    }
}
