package dev.liveset.member;

import dev.liveset.VmId;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import java.util.HashMap;
import java.util.Map;

/**
 * Remembers the moves in the tables that this host has read, because the table forgets a move once it is over. A VM on
 * another host may as well have been stopped and started. Thread-safe.
 */
final class SeenMoves {
    private Map<VmId, Integer> destinations = Map.of();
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

    synchronized boolean hasMoved(VmId vm, int host) {
        return destinations.getOrDefault(vm, -1) == host;
    }
}
