package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.moves.AutoMoves;
import dev.liveset.recovery.moves.HostTrouble;
import dev.liveset.recovery.regions.AttributeSpace;
import dev.liveset.recovery.regions.VmNote;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Remembers the VMs that the {@link Rebalancer} must leave alone for a while, and the hosts that keep failing. Hosts
 * share no clock, so each note holds the minutes that are left, and a new master goes on counting them down.
 */
final class MovePauses {
    private static final int TICK_MINUTES = 10;

    // A pause may begin just before a tick, so each has one tick to spare.
    private static final int VM_MINUTES = 24 * 60 + TICK_MINUTES;
    private static final int BUSY_MINUTES = 20 + TICK_MINUTES;
    private static final int HOST_MINUTES = 6 * 60 + TICK_MINUTES;

    private final RecoverySettings settings;
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    private long tickNanos = RecoveryView.NEVER;

    MovePauses(RecoverySettings settings, MasterTable table, AssignmentFacts assignmentFacts) {
        this.settings = settings;
        this.table = table;
        this.assignmentFacts = assignmentFacts;
    }

    /** An operator or another tool has chosen the VM's host. */
    static void onPlaced(MasterTable table, VmId vm) {
        if (AutoMoves.areOn(table.poolAttributes())) {
            table.note(VmNote.LEFT_ALONE, vm, Integer.toString(VM_MINUTES));
        }
    }

    void clear() {
        tickNanos = RecoveryView.NEVER;
    }

    void onBusy(VmId vm) {
        table.note(VmNote.LEFT_ALONE, vm, Integer.toString(BUSY_MINUTES));
    }

    /** The master cannot tell whether the VM or the host is at fault, so it counts against both. */
    void onFailed(VmId vm, int to, RecoveryView view) {
        table.note(VmNote.LEFT_ALONE, vm, Integer.toString(VM_MINUTES));
        change(
                to,
                old -> new HostTrouble(
                        old.incarnation(),
                        old.failures(),
                        Math.min(HostTrouble.FAILED_MIGRATIONS, old.failedMigrations() + 1),
                        HOST_MINUTES),
                view);
    }

    void onArrived(int host, RecoveryView view) {
        change(host, old -> new HostTrouble(old.incarnation(), old.failures(), 0, old.minutes()), view);
    }

    boolean isLeftAlone(VmId vm) {
        return table.notes(VmNote.LEFT_ALONE).containsKey(vm);
    }

    long failingHosts(boolean isForRoom, RecoveryView view) {
        long failing = HostSet.EMPTY;
        for (int host = 0; host < view.hostCount; host++) {
            if (of(host).isFailing(isForRoom)) {
                failing = HostSet.with(failing, host);
            }
        }
        return failing;
    }

    /** Counts the hosts that have come back from a failure, and the time. */
    void advance(RecoveryView view) {
        boolean hasPoolStayedUp = false;
        for (int host = 0; host < view.hostCount; host++) {
            hasPoolStayedUp |= HostSet.contains(view.liveset, host) && of(host).incarnation() == view.incarnation[host];
        }
        for (long rest = view.countedHosts(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long now = view.incarnation[host];
            HostTrouble old = of(host);
            if (table.intent().isInMaintenance(host)) {
                change(host, any -> new HostTrouble(0, 0, 0, 0), view); // Somebody is looking after it.
            } else if (isExpectedToRestart(host, view)) {
                change(host, any -> new HostTrouble(0, old.failures(), old.failedMigrations(), old.minutes()), view);
            } else if (HostSet.contains(view.liveset, host) && old.incarnation() != now) {
                HostTrouble next = old.incarnation() != 0 && hasPoolStayedUp
                        ? new HostTrouble(now, Math.min(HostTrouble.FAILURES, old.failures() + 1), 0, HOST_MINUTES)
                        : new HostTrouble(now, old.failures(), 0, old.minutes());
                change(host, any -> next, view);
            }
        }
        tickNanos = tickNanos == RecoveryView.NEVER ? view.nowNanos : tickNanos;
        if (view.nowNanos - tickNanos >= TimeUnit.MINUTES.toNanos(TICK_MINUTES)) {
            tickNanos = view.nowNanos;
            tick(view);
        }
    }

    private boolean isExpectedToRestart(int host, RecoveryView view) {
        return table.intent().isDraining(host) || table.intent().poolOff() || assignmentFacts.leavesInOrder(host, view);
    }

    private void tick(RecoveryView view) {
        Map<VmId, String> notes = table.notes(VmNote.LEFT_ALONE);
        for (VmId vm : List.copyOf(notes.keySet())) {
            table.note(VmNote.LEFT_ALONE, vm, countedDown(notes.get(vm)));
        }
        for (long rest = view.countedHosts(); rest != 0; rest &= rest - 1) {
            change(HostSet.lowest(rest), old -> old.after(TICK_MINUTES), view);
        }
    }

    private static String countedDown(String note) {
        int minutes = note.matches("[0-9]{1,4}") ? Integer.parseInt(note) - TICK_MINUTES : 0;
        return minutes > 0 ? Integer.toString(minutes) : "";
    }

    /** Drops all notes. It allocates nothing if there are none. */
    void forgetAll(RecoveryView view) {
        table.dropNotes(VmNote.LEFT_ALONE);
        for (int host = 0; host < view.hostCount; host++) {
            if (!table.hostAttributes(host).get(HostTrouble.NOTE).isEmpty()) {
                store(host, "", view);
            }
        }
    }

    private HostTrouble of(int host) {
        return HostTrouble.of(table.hostAttributes(host));
    }

    private void change(int host, UnaryOperator<HostTrouble> change, RecoveryView view) {
        store(host, change.apply(of(host)).format(), view);
    }

    /** VMs and settings come first, so the note is left out on a full statefile. */
    private void store(int host, String note, RecoveryView view) {
        Attributes before = table.hostAttributes(host);
        Attributes after = before.merge(new Attributes(HostTrouble.NOTE + "=" + note));
        int growth = AttributeSpace.bytes(after) - AttributeSpace.bytes(before);
        if (growth <= 0 || table.attributeBytes() + growth <= AttributeSpace.room(table.size(), settings, view)) {
            table.setHostAttributes(host, after);
        }
    }
}
