package dev.liveset.recovery.master;

import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.VmRecord;
import dev.liveset.HostSet;
import java.util.Arrays;

/**
 * Lets only a few VMs leave each host at a time. Migrations share the host's link, and a move that has not been ordered
 * can still be cancelled or planned again. It counts from the table and the claims, so a new master keeps the pace.
 */
final class MovePacer {
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    /** How many more moves each host may begin. */
    private final int[] turns = new int[HostSet.MAX_HOSTS];

    MovePacer(MasterTable table, AssignmentFacts assignmentFacts) {
        this.table = table;
        this.assignmentFacts = assignmentFacts;
    }

    /** Counts the moves that are under way from these hosts. A call that hangs must not hold up the other VMs. */
    void count(long sources, RecoveryView view) {
        if (sources == HostSet.EMPTY) {
            return;
        }
        Arrays.fill(turns, table.poolAttributes().movesAtOnce());
        for (int place = table.nextUnsettled(0); place >= 0; place = table.nextUnsettled(place + 1)) {
            VmRecord record = table.at(place);
            long hosts = record.move() == null ? HostSet.EMPTY : HostSet.without(sources, record.move().host());
            for (long rest = hosts; rest != 0; rest &= rest - 1) {
                Claim claim = assignmentFacts.claim(HostSet.lowest(rest), record.vm(), view);
                if (claim != null && claim.state() != ClaimState.UNKNOWN) {
                    takeTurn(HostSet.lowest(rest));
                }
            }
        }
    }

    boolean hasTurn(int source) {
        return turns[source] > 0;
    }

    void takeTurn(int source) {
        turns[source]--;
    }
}
