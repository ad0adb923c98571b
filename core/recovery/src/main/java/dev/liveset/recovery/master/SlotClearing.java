package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.recovery.table.VmSetting;
import java.util.Set;

/**
 * Clears the pool table of everything that refers to a permanently removed host, so that the next host in its slot
 * inherits nothing; see <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>, <i>Reusing a slot</i>.
 */
public final class SlotClearing {
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;

    SlotClearing(MasterTable table, AssignmentFacts assignmentFacts) {
        this.table = table;
        this.assignmentFacts = assignmentFacts;
    }

    /** Returns whether the table has nothing left that a new host in one of these slots would inherit. */
    public static boolean areCleared(PoolTable table, long slots) {
        PoolIntent intent = table.intent();
        return ((intent.draining() | intent.recalled()) & slots) == HostSet.EMPTY
                && table.confirmedDead().stream().noneMatch(dead -> HostSet.contains(slots, dead.host()))
                && table.vms().stream().noneMatch(vm -> holdsPermit(slots, vm) || isAllowedByName(slots, vm))
                && table.withoutAttributesOf(slots).equals(table);
    }

    /** Runs after {@link MigrationWatch}, which needs the permits to find VMs that may still run on a removed host. */
    void advance(RecoveryView view) {
        long slots = view.vacant & ~view.liveset;
        if (slots == HostSet.EMPTY) {
            return;
        }
        boolean hasPermits = false;
        for (int place = 0; place < table.size(); place++) {
            VmRecord before = table.at(place);
            VmRecord record = isSettled(before, slots, view) ? revoked(before) : before;
            if (isAllowedByName(slots, record)) {
                record = allowedOn(record, record.allowedHosts() & ~slots);
            }
            if (!record.equals(before)) {
                table.put(record);
            }
            hasPermits |= holdsPermit(slots, record);
        }
        // Until then, a confirmation shows that the VMs of an unarmed host are not running.
        for (long rest = hasPermits ? HostSet.EMPTY : slots; rest != 0; rest &= rest - 1) {
            table.withdrawDead(HostSet.lowest(rest));
        }
    }

    /** Whether the VM is assigned to one of the slots, and no member has anything left to do with that permit. */
    private boolean isSettled(VmRecord record, long slots, RecoveryView view) {
        return isHeldIn(slots, record.assignment())
                && (record.move() == null || record.hasMoveTurned())
                && (assignmentFacts.claimer(record.vm(), view) < 0 || isOnlyStartedByOthers(record, view));
    }

    /** The pool leaves such a VM alone, so its claim may never end. */
    private boolean isOnlyStartedByOthers(VmRecord record, RecoveryView view) {
        return !record.desiredRunning() && assignmentFacts.finder(record.vm(), -1, view) >= 0;
    }

    /**
     * A VM without an assignment starts as soon as it should run. A VM that went down with its host must keep one,
     * because its protection decides whether it restarts.
     */
    private VmRecord revoked(VmRecord record) {
        boolean wasNeverStarted = assignmentFacts.isAnswered(record, Answer.Kind.REFUSED);
        if (record.desiredRunning() ? wasNeverStarted : !record.gone()) {
            return record.withAssignment(null).withMove(null);
        }
        Permit last = record.assignment();
        Permit revoked = new Permit(last.epoch(), last.sequence(), last.host(), 0);
        return record.withAssignment(revoked).withMove(record.move() == null ? null : revoked);
    }

    private static boolean holdsPermit(long slots, VmRecord record) {
        return isHeldIn(slots, record.assignment()) || isHeldIn(slots, record.move());
    }

    private static boolean isHeldIn(long slots, Permit permit) {
        return permit != null && !permit.isRevoked() && HostSet.contains(slots, permit.host());
    }

    /** A VM that may run anywhere may also run on the next host. */
    private static boolean isAllowedByName(long slots, VmRecord record) {
        return record.allowedHosts() != -1L && (record.allowedHosts() & slots) != HostSet.EMPTY;
    }

    private static VmRecord allowedOn(VmRecord record, long hosts) {
        VmRecord setting = new VmRecord(
                record.vm(),
                record.name(),
                1,
                record.protection(),
                0,
                0,
                hosts,
                0,
                false,
                false,
                null,
                null,
                false,
                VmRecord.Hold.NONE,
                Attributes.NONE);
        return record.withSettings(setting, Set.of(VmSetting.ALLOWED_HOSTS));
    }
}
