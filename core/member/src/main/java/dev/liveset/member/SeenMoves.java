package dev.liveset.member;

import dev.liveset.VmId;
import dev.liveset.agent.PoolStatus;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers the moves in the tables that this host has read, because the table forgets a move once it is over. A VM on
 * another host may as well have been stopped and started. Thread-safe.
 */
final class SeenMoves {
    /** @param hold what the VM had when its move turned, which tells a live migration from a stop and a start */
    private record Move(int to, VmRecord.Hold hold) {}

    private Map<VmId, Move> moves = new HashMap<>();
    private Set<VmId> arrivals = Set.of();
    private long sequence;

    synchronized void onTable(PoolTable table) {
        if (table.sequence() <= sequence) {
            return;
        }
        Map<VmId, Move> next = new HashMap<>();
        for (VmRecord vm : table.vms()) {
            Move move = vm.hasMoveTurned() ? new Move(vm.move().host(), vm.hold()) : moves.get(vm.vm());
            if (move != null && vm.isToRunNow() && vm.isAssignedTo(move.to)) {
                next.put(vm.vm(), move);
            }
        }
        moves = next;
        sequence = table.sequence();
    }

    /** Notes the VMs that this host has seen arrive. A new master may end such a move before the journal has looked. */
    synchronized void onStatus(PoolStatus status) {
        onTable(status.table());
        Set<VmId> next = new HashSet<>();
        for (Claim claim : status.claims()) {
            boolean wasMigrating = holdOfMove(claim.vm(), status.host()).equals(Optional.of(VmRecord.Hold.NONE));
            if (wasMigrating && claim.state() == ClaimState.CLAIMED) {
                onEndedDuringMove(claim.vm());
            }
            boolean runsSinceArrival =
                    claim.state() == ClaimState.RUNNING && (arrivals.contains(claim.vm()) || wasMigrating);
            if (runsSinceArrival || claim.hasMovedIn() || claim.hasAppearedSinceBoot()) {
                next.add(claim.vm());
            }
        }
        arrivals = next;
    }

    /** Forgets a live migration to this host, because the VM had to be started here. */
    synchronized void onEndedDuringMove(VmId vm) {
        moves.remove(vm);
    }

    /** Whether the VM came to this host alive, and has run here since. */
    synchronized boolean hasArrivedHere(VmId vm) {
        return arrivals.contains(vm);
    }

    synchronized boolean hasMoved(VmId vm, int host) {
        return holdOfMove(vm, host)
                .filter(hold -> hold != VmRecord.Hold.COLD_MOVE && hold != VmRecord.Hold.RESCUE)
                .isPresent();
    }

    /** Whether the pool has moved the VM to that host by a stop and a start. */
    synchronized boolean hasRestarted(VmId vm, int host) {
        return holdOfMove(vm, host).filter(VmRecord.Hold::isMoving).isPresent();
    }

    private Optional<VmRecord.Hold> holdOfMove(VmId vm, int host) {
        return Optional.ofNullable(moves.get(vm))
                .filter(move -> move.to == host)
                .map(Move::hold);
    }
}
