package dev.liveset.recovery.moves;

import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.words.Advice;

/** When a host may cut the power of a guest that the table wants stopped (RECOVERY.md, "A guest that stays up"). */
public enum PowerCut {
    NEVER,
    /** If the guest is paused, or has not shut down in time. */
    AS_LAST_RESORT,
    AT_ONCE;

    /** The key of the master's note on a VM whose stop or move is forced, and on a host whose maintenance is. */
    public static final String FORCED = "forced";

    /** What to do about a guest that stays up. */
    public static final String ADVICE = "Shut it down from inside, or " + Advice.FORCE.words();

    /**
     * @param held the permit under which the VM runs
     * @param note the VM's note {@link #FORCED}
     * @param host the attributes of the VM's host
     */
    public static PowerCut of(VmRecord vm, Permit held, String note, PoolIntent intent, Attributes host) {
        boolean isForced = note.equals(note(held)) || vm.assignment() != null && note.equals(note(vm.assignment()));
        if (vm.hold() == VmRecord.Hold.RESCUE || isForced && !vm.isToRunNow()) {
            return AT_ONCE;
        }
        boolean mustEnd = intent.poolOff() || intent.isRebooting(held.host());
        return isForced || mustEnd || intent.isInMaintenance(held.host()) && isForced(host) ? AS_LAST_RESORT : NEVER;
    }

    /** Returns the note that forces the end of the run under this permit, and of no later one. */
    public static String note(Permit run) {
        return Moves.note(run.host(), run);
    }

    /** Whether the maintenance of the host with these attributes is forced. */
    public static boolean isForced(Attributes host) {
        return !host.get(FORCED).isEmpty();
    }
}
