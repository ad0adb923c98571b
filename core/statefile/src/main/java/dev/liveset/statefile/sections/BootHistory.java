package dev.liveset.statefile.sections;

import java.util.List;

/**
 * The part of a host section that says what has become of earlier incarnations; see
 * <a href="{@docRoot}/manual/FORMATS.html">FORMATS</a>. It changes rarely, so writers and readers reuse an instance
 * until it does.
 *
 * @param boot a hash of the writer's boot id
 * @param first the lowest incarnation of the writer whose VMs cannot outlive this boot
 * @param records the writer's own earlier incarnations, and as many of other hosts as fit
 */
public record BootHistory(long boot, long first, Status status, List<BootRecord> records) {
    /** The number of records that fit in a section. */
    public static final int MAX_RECORDS = 13;

    /** The state of the writer's current incarnation. The statefile stores the ordinal. */
    public enum Status {
        /** It has not been a member, so it has started no VMs. */
        STARTING,
        UNARMED,
        /** Its watchdog stops every VM, and keeps running until the host's manifest says otherwise. */
        ARMED,
        LEFT
    }

    public BootHistory {
        records = List.copyOf(records);
    }
}
