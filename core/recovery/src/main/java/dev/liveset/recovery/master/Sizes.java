package dev.liveset.recovery.master;

import dev.liveset.failover.search.Room;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.VmNote;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.recovery.table.Resize;

/**
 * Keeps each VM's record as large as the VM is or is about to be (RECOVERY.md, "Memory"). A VM that may be running gets
 * its next size only when its host reports that size, or when its run has ended.
 */
final class Sizes {
    private final MasterTable table;
    private final AssignmentFacts facts;

    Sizes(MasterTable table, AssignmentFacts facts) {
        this.table = table;
        this.facts = facts;
    }

    /** Returns the VM's record with the size that its owner has set. */
    static VmRecord wanted(MasterTable table, VmRecord vm) {
        return Resize.asNext(vm, note(table, VmNote.RESIZE, vm), note(table, VmNote.NEXT_RESOURCES, vm));
    }

    private static String note(MasterTable table, VmNote kind, VmRecord vm) {
        return table.notes(kind).getOrDefault(vm.vm(), "");
    }

    /** Returns the record that the table must have if the VM is changed as wanted. */
    VmRecord reserved(VmRecord wanted, RecoveryView view) {
        VmRecord known = table.find(wanted.vm());
        return known != null && mayRun(known, view) ? Resize.atLeast(known, wanted) : wanted;
    }

    /** Whether the VM may be running with resources that do not fit into one list with the wanted ones. */
    boolean cannotReserve(VmRecord wanted, RecoveryView view) {
        VmRecord known = table.find(wanted.vm());
        return known != null
                && mayRun(known, view)
                && !Room.areWithin(known.resources(), reserved(wanted, view).resources());
    }

    /** Stores the {@link #reserved} record, and notes what is wanted. */
    void put(VmRecord wanted, RecoveryView view) {
        VmRecord known = table.find(wanted.vm());
        VmRecord reserved = reserved(wanted, view);
        String sizes = "";
        if (known != null && mayRun(known, view)) {
            Resize before = Resize.of(known, note(table, VmNote.RESIZE, known));
            // The VM may already have grown to a size that is now taken back.
            long presentMib = wanted.memoryMib() < known.memoryMib() ? known.memoryMib() : before.presentMib();
            sizes = new Resize(presentMib, wanted.memoryMib()).note();
        }
        put(reserved, sizes, Resize.resourcesNote(reserved, wanted));
    }

    private void put(VmRecord record, String sizes, String resources) {
        table.put(record);
        table.editNote(VmNote.RESIZE, record.vm(), sizes);
        table.editNote(VmNote.NEXT_RESOURCES, record.vm(), resources);
    }

    private boolean mayRun(VmRecord vm, RecoveryView view) {
        return vm.move() != null || facts.claimer(vm.vm(), view) >= 0 || !facts.isEnded(vm.vm(), vm.assignment(), view);
    }

    /** Follows the hosts' claims. It must come before a VM gets a new permit, so that it starts with its next size. */
    void advance(RecoveryView view) {
        for (int place = table.nextUnsettled(0); place >= 0; place = table.nextUnsettled(place + 1)) {
            VmRecord vm = table.at(place);
            boolean isResized = !note(table, VmNote.RESIZE, vm).isEmpty()
                    || !note(table, VmNote.NEXT_RESOURCES, vm).isEmpty();
            long listedMib = listedMib(vm, view);
            if (isResized && !mayRun(vm, view)) {
                put(wanted(table, vm), "", "");
            } else if (listedMib > 0) {
                onPresentSize(vm, listedMib);
            }
        }
    }

    /** Takes what the VM's host has found by an inspection. A listing knows better, because it shows no next size. */
    void onInspected(VmRecord vm, long mib, RecoveryView view) {
        if (mib > 0 && listedMib(vm, view) == 0) {
            onPresentSize(vm, mib);
        }
    }

    private long listedMib(VmRecord vm, RecoveryView view) {
        Claim claim = facts.assignedClaim(vm, view);
        return claim == null ? 0 : claim.largerMib();
    }

    private void onPresentSize(VmRecord vm, long mib) {
        String note = note(table, VmNote.RESIZE, vm);
        Resize before = Resize.of(vm, note);
        Resize now = before.seenAt(mib);
        if (now.reservedMib() != vm.memoryMib() || !now.note().equals(note)) {
            put(Resize.withMemory(vm, now.reservedMib()), now.note(), note(table, VmNote.NEXT_RESOURCES, vm));
        }
    }
}
