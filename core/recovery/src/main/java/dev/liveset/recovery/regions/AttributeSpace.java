package dev.liveset.recovery.regions;

import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import java.nio.charset.StandardCharsets;

/** The room that {@link Attributes} have and take on the statefile. */
public final class AttributeSpace {
    // The sizes of a master region's parts (FORMATS.md). Attributes use the bytes that no VM record needs.
    private static final int PAGE_BYTES = 4096;
    private static final int FIXED_BYTES = 1184;
    private static final int VM_BYTES = 184;
    private static final int BLOCK_BYTES = 56;
    private static final int ENTRY_BYTES = 8;

    private AttributeSpace() {}

    /** Returns how many bytes of attributes fit beside this many VMs. */
    public static long room(int vms, RecoverySettings settings, RecoveryView view) {
        long most = view.diskVms > 0 ? view.diskVms : settings.maxVms();
        long slot = (FIXED_BYTES + VM_BYTES * most + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
        return slot - FIXED_BYTES - (long) VM_BYTES * vms - BLOCK_BYTES;
    }

    public static int bytes(Attributes of) {
        return of.isEmpty() ? 0 : ENTRY_BYTES + of.text().getBytes(StandardCharsets.UTF_8).length;
    }
}
