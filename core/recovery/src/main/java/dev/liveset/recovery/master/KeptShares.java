package dev.liveset.recovery.master;

import dev.liveset.VmId;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.VmNote;
import dev.liveset.recovery.table.RecoveryView;
import java.util.List;

/**
 * Lets a stopped VM keep its share of the pool until something else changes, so that stopping it and starting it again
 * make nothing worse, even in a pool that misses its targets. The VM's note says on which terms it ran.
 */
final class KeptShares {

    private KeptShares() {}

    /** Takes the record from before the stop. */
    static void onStopped(MasterTable table, VmRecord vm, RecoveryView view) {
        if (vm.desiredRunning() && table.poolAttributes().isSet(Attribute.ADMISSION_CONTROL)) {
            table.note(VmNote.SHARE, vm.vm(), terms(table, vm, view) + vm.memoryMib());
        }
    }

    static void onStarted(MasterTable table, VmId vm) {
        table.note(VmNote.SHARE, vm, "");
    }

    /** Called when another VM has been given more of the pool. */
    static void endAll(MasterTable table) {
        table.dropNotes(VmNote.SHARE);
    }

    static boolean isKeptBy(MasterTable table, VmRecord vm, RecoveryView view) {
        String note = table.notes(VmNote.SHARE).get(vm.vm());
        if (note == null || vm.desiredRunning() || !note.matches("[0-9a-f]+:[0-9]{1,18}")) {
            return false;
        }
        String terms = terms(table, vm, view);
        return note.startsWith(terms) && vm.memoryMib() <= Long.parseLong(note.substring(terms.length()));
    }

    /** Returns a fingerprint of the pool's hosts and targets, and of what the VM needs besides memory. */
    private static String terms(MasterTable table, VmRecord vm, RecoveryView view) {
        List<Object> terms = List.of(
                view.countedHosts(),
                table.hostFailuresToTolerate(),
                table.poolAttributes().isSet(Attribute.TOLERATE_RACK),
                vm.protection().ordinal(),
                vm.allowedHosts(),
                vm.group(),
                vm.hardGroup(),
                vm.attributes().requires(),
                Sizes.wanted(table, vm).attributes().resources());
        return Integer.toHexString(terms.toString().hashCode()) + ":";
    }
}
