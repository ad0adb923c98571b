package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.VmNote;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.Inspection;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.recovery.table.Resize;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Notes which hosts have yet to inspect a new VM, takes their reports, and gives up on those that are late. */
final class InspectionWait {
    private final MasterTable table;
    private final AttributeCheck attributeCheck;
    private final WakeTime wake;

    /** Since when this master has been waiting for each VM. */
    private final Map<VmId, Long> sinceNanos = new HashMap<>();

    InspectionWait(MasterTable table, AttributeCheck attributeCheck, WakeTime wake) {
        this.table = table;
        this.attributeCheck = attributeCheck;
        this.wake = wake;
    }

    /** Whether a command with this record begins a wait. Without room for the notes, the VM is judged at once. */
    static boolean isBegunBy(VmRecord ofCommand, MasterTable table, RecoveryView view) {
        return Inspection.isAskedFor(ofCommand)
                && table.find(ofCommand.vm()) == null
                && table.hasRoomForNote(ofCommand, view);
    }

    /** Whether the command has an offered VM judged, and started if it passes. */
    static boolean endsOffer(PoolCommand command, MasterTable table) {
        if (!(command instanceof PoolCommand.Protect protect)) {
            return false;
        }
        VmId vm = protect.vm().vm();
        boolean waits = Inspection.isAskedFor(protect.vm())
                && table.notes(VmNote.UNINSPECTED).containsKey(vm);
        return table.notes(VmNote.OFFERED).containsKey(vm) && !waits && Inspection.hasNeverRun(table.find(vm));
    }

    void begin(VmId vm, RecoveryView view) {
        table.note(VmNote.UNINSPECTED, vm, Inspection.note(view.liveset));
        sinceNanos.put(vm, view.nowNanos);
        wake.at(view.nowNanos + Inspection.PATIENCE_NANOS);
    }

    void onReport(int host, String report, RecoveryView view) {
        Map<String, VmId> byTag = new HashMap<>();
        table.notes(VmNote.UNINSPECTED).keySet().forEach(vm -> byTag.put(Inspection.tag(vm), vm));
        for (Inspection found : Inspection.parse(report)) {
            VmId vm = byTag.remove(found.tag());
            if (vm != null) {
                store(table.find(vm), host, found, view);
                awaitOnly(vm, ~HostSet.of(host));
            }
        }
    }

    private void store(VmRecord vm, int host, Inspection found, RecoveryView view) {
        VmRecord sized = found.largerMib() > vm.memoryMib() ? Resize.withMemory(vm, found.largerMib()) : vm;
        String unfit = vm.attributes().get(Attribute.CANNOT_START_ON);
        boolean isNews =
                found.hasObstacle() && !HostSet.contains(vm.attributes().hosts(Attribute.CANNOT_START_ON), host);
        Attributes after = isNews
                ? vm.attributes().with(Attribute.CANNOT_START_ON, unfit + (unfit.isEmpty() ? "" : ",") + host)
                : vm.attributes();
        boolean fits =
                !isNews || attributeCheck.refusal(Attribute.Scope.VM, vm.attributes(), after, false, view) == null;
        table.put(fits ? sized.withAttributes(after) : sized);
    }

    private void awaitOnly(VmId vm, long hosts) {
        long awaited = Inspection.hosts(table.notes(VmNote.UNINSPECTED).get(vm));
        table.editNote(VmNote.UNINSPECTED, vm, Inspection.note(awaited & hosts));
    }

    /** A VM that has run is the pool's, even if it later loses its assignment. */
    private void dropVoidOffers() {
        Map<VmId, String> offers = table.notes(VmNote.OFFERED);
        if (offers.isEmpty()) {
            return;
        }
        for (VmId vm : List.copyOf(offers.keySet())) {
            if (!Inspection.hasNeverRun(table.find(vm))) {
                table.note(VmNote.OFFERED, vm, "");
            }
        }
    }

    /** Allocates nothing while no VM is new. */
    void advance(RecoveryView view) {
        dropVoidOffers();
        Map<VmId, String> notes = table.notes(VmNote.UNINSPECTED);
        if (notes.isEmpty()) {
            sinceNanos.clear();
            return;
        }
        sinceNanos.keySet().retainAll(notes.keySet());
        for (VmId vm : List.copyOf(notes.keySet())) {
            sinceNanos.putIfAbsent(vm, view.nowNanos);
            long endNanos = sinceNanos.get(vm) + Inspection.PATIENCE_NANOS;
            if (view.nowNanos - endNanos >= 0) {
                awaitOnly(vm, HostSet.EMPTY);
            } else {
                wake.at(endNanos);
            }
        }
    }
}
