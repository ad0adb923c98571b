package dev.liveset.recovery.master;

import dev.liveset.VmId;
import dev.liveset.recovery.regions.VmNote;
import dev.liveset.recovery.table.RecoveryView;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/** The {@link FailureRecord} of each VM. The records are stored in the pool table, so the next master has them too. */
final class FailureRecords {
    private final MasterTable table;
    private final Map<VmId, FailureRecord> records = new HashMap<>();

    /** Stands in for the VMs that have no record. No failure is ever added to it. */
    private final FailureRecord none = new FailureRecord();

    FailureRecords(MasterTable table) {
        this.table = table;
    }

    /** Called when this master has copied its predecessor's table. */
    void load(RecoveryView view) {
        records.clear();
        table.notes(VmNote.FAILED).forEach((vm, text) -> records.put(vm, FailureRecord.parse(text, view.nowNanos)));
    }

    /** Returns the VM's record. Use {@link #open} to add to it. */
    FailureRecord of(VmId vm) {
        return records.getOrDefault(vm, none);
    }

    FailureRecord open(VmId vm) {
        if (!records.containsKey(vm)) {
            records.put(vm, new FailureRecord());
        }
        return records.get(vm);
    }

    void forget(VmId vm) {
        if (records.remove(vm) != null) {
            table.note(VmNote.FAILED, vm, "");
        }
    }

    /** Called after each pass, so that a failure and the decision that follows from it share one write. */
    void store(RecoveryView view) {
        if (records.isEmpty()) {
            return;
        }
        for (Iterator<Map.Entry<VmId, FailureRecord>> all = records.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<VmId, FailureRecord> next = all.next();
            next.getValue().age(view);
            boolean isOver = next.getValue().isEmpty() || table.find(next.getKey()) == null;
            table.note(
                    VmNote.FAILED, next.getKey(), isOver ? "" : next.getValue().format());
            if (isOver) {
                all.remove();
            }
        }
    }
}
