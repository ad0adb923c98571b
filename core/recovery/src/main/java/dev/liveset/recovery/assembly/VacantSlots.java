package dev.liveset.recovery.assembly;

import dev.liveset.recovery.master.SlotClearing;
import dev.liveset.recovery.table.PoolTable;

/**
 * Tells when the slot of a permanently removed host can be reused; see
 * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>.
 */
public final class VacantSlots {
    private VacantSlots() {}

    /** Returns whether the table has nothing left that a new host in one of these slots would inherit. */
    public static boolean areCleared(PoolTable table, long slots) {
        return SlotClearing.areCleared(table, slots);
    }
}
