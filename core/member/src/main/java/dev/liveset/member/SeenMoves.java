package dev.liveset.member;

import dev.liveset.VmId;
import dev.liveset.agent.PoolStatus;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.Permit;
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
    private record Move(Permit to, VmRecord.Hold hold) {
        /** A live migration does not outlast a reboot of its destination, even if the VM then starts there. */
        boolean explains(VmRecord vm) {
            return vm.isToRunNow()
                    && vm.isAssignedTo(to.host())
                    && (hold.isMoving() || vm.assignment().incarnation() == to.incarnation());
        }
    }

    private Map<VmId, Move> moves = new HashMap<>();
    private Set<VmId> arrivals = Set.of();
    private long sequence;

    synchronized void onTable(PoolTable table) {
        if (table.sequence() <= sequence) {
            return;
        }
        Map<VmId, Move> next = new HashMap<>();
        for (VmRecord vm : table.vms()) {
            Move move = vm.hasMoveTurned() ? new Move(vm.move(), vm.hold()) : moves.get(vm.vm());
            if (move != null && move.explains(vm)) {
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
            boolean runsSinceArrival = claim.state() == ClaimState.RUNNING
                    && (arrivals.contains(claim.vm())
                            || holdOfMove(claim.vm(), status.host()).equals(Optional.of(VmRecord.Hold.NONE)));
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
                .filter(move -> move.to.host() == host)
                .map(Move::hold);
    }
}
