package dev.liveset.recovery.regions;

import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import java.nio.charset.StandardCharsets;

/** The room that {@link Attributes} have and take on the statefile. */
public final class AttributeSpace {
    // The sizes of a master region's parts (FORMATS.md). On a compact statefile, attributes use the bytes that no VM
    // record needs.
    private static final int PAGE_BYTES = 4096;
    private static final int FIXED_BYTES = 1184;
    private static final int VM_BYTES = 184;
    private static final int BLOCK_BYTES = 56;
    private static final int ENTRY_BYTES = 8;
    private static final int LIST_MARKS = 3;

    /** Any other statefile has room for the most that each owner can have. */
    private static final long UNLIMITED = Integer.MAX_VALUE;

    private AttributeSpace() {}

    /** Returns how many bytes of attributes fit beside this many VMs. */
    public static long room(int vms, RecoverySettings settings, RecoveryView view) {
        if (view.diskVms > 0 && !view.hasCompactDisk) {
            return UNLIMITED;
        }
        long most = view.diskVms > 0 ? view.diskVms : settings.maxVms();
        long slot = (FIXED_BYTES + VM_BYTES * most + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
        return slot - FIXED_BYTES - (long) VM_BYTES * vms - BLOCK_BYTES;
    }

    public static int bytes(Attributes of) {
        return of.isEmpty() ? 0 : textBytes(of) + listBytes(of);
    }

    /** Returns what the labels, requirements and resources add to an entry. */
    public static int listBytes(Attributes of) {
        return of.hasLists() ? LIST_MARKS + bytes(of.labels()) + bytes(of.requires()) + bytes(of.resources()) : 0;
    }

    /** Returns the size of an entry without its lists, which {@link Attributes#MAX_BYTES} does not count. */
    public static int textBytes(Attributes of) {
        return ENTRY_BYTES + bytes(of.text());
    }

    private static int bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
