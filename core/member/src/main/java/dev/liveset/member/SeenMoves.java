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
import java.util.Set;

/**
 * Remembers the moves in the tables that this host has read, because the table forgets a move once it is over. A VM on
 * another host may as well have been stopped and started. Thread-safe.
 */
final class SeenMoves {
    private Map<VmId, Integer> destinations = Map.of();
    private Set<VmId> arrivals = Set.of();
    private long sequence;

    synchronized void onTable(PoolTable table) {
        if (table.sequence() <= sequence) {
            return;
        }
        Map<VmId, Integer> next = new HashMap<>();
        for (VmRecord vm : table.vms()) {
            Integer to = vm.hasMoveTurned() ? Integer.valueOf(vm.move().host()) : destinations.get(vm.vm());
            boolean isRestart = vm.hold() == VmRecord.Hold.COLD_MOVE || vm.hold() == VmRecord.Hold.RESCUE;
            if (to != null && vm.isToRunNow() && vm.isAssignedTo(to) && !isRestart) {
                next.put(vm.vm(), to);
            }
        }
        destinations = next;
        sequence = table.sequence();
    }

    /** Notes the VMs that this host has seen arrive. A new master may end such a move before the journal has looked. */
    synchronized void onStatus(PoolStatus status) {
        onTable(status.table());
        Set<VmId> next = new HashSet<>();
        for (Claim claim : status.claims()) {
            boolean stillRuns = claim.state() == ClaimState.RUNNING && arrivals.contains(claim.vm());
            if (stillRuns || claim.hasMovedIn() || claim.hasAppearedSinceBoot()) {
                next.add(claim.vm());
            }
        }
        arrivals = next;
    }

    /** Whether the VM came to this host alive, and has run here since. */
    synchronized boolean hasArrivedHere(VmId vm) {
        return arrivals.contains(vm);
    }

    synchronized boolean hasMoved(VmId vm, int host) {
        return destinations.getOrDefault(vm, -1) == host;
    }
}
