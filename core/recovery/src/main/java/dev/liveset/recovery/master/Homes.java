package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.VmNote;
import java.util.List;

/**
 * Brings the layout back after all hosts have shut down. A VM's <i>home</i> is the first host that it had to leave for a
 * reboot, until that host is back. A VM that is down prefers its home to the host on which it ran last.
 */
final class Homes {
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;

    Homes(MasterTable table, AssignmentFacts assignmentFacts) {
        this.table = table;
        this.assignmentFacts = assignmentFacts;
    }

    /** Notes the homes of the VMs on rebooting hosts, and drops those that have no use any more. */
    void advance(RecoveryView view) {
        long rebooting = table.intent().rebooting() & ~table.intent().maintenance();
        for (int place = 0; rebooting != HostSet.EMPTY && place < table.size(); place++) {
            VmRecord record = table.at(place);
            if (record.shouldRun() && record.assignment() != null && table.homeOf(record) < 0) {
                int source = table.sourceOfMove(record);
                int host = source < 0 ? record.assignment().host() : source;
                if (HostSet.contains(rebooting, host)) {
                    table.note(VmNote.HOME, record.vm(), Integer.toString(host));
                }
            }
        }
        if (!table.notes(VmNote.HOME).isEmpty()) {
            for (VmId vm : List.copyOf(table.notes(VmNote.HOME).keySet())) {
                if (isOver(table.find(vm), view)) {
                    table.note(VmNote.HOME, vm, "");
                }
            }
        }
    }

    private boolean isOver(VmRecord record, RecoveryView view) {
        int home = table.homeOf(record);
        if (!record.desiredRunning() || home < 0 || !HostSet.contains(view.countedHosts(), home)) {
            return true;
        }
        boolean isBack = !table.intent().isRebooting(home) && assignmentFacts.isReceiving(home, view);
        return isBack && assignmentFacts.runsAsAssigned(record, view);
    }
}
