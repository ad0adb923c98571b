package dev.liveset.recovery.table;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;

/**
 * Something that this host has done with a VM, or has seen it do. Only the journal gets it.
 *
 * @param permit that of this host's claim; for {@link Kind#SENT}, the destination's
 * @param boot identifies the boot of this host
 * @param table the table that this host followed then, which has the VM
 */
public record RunNews(VmId vm, Kind kind, Permit permit, long boot, PoolTable table) {
    public enum Kind {
        /** This host has started the VM, and it had not run under this claim before. */
        STARTED,
        /** This host has started the VM again, after it had ended here. */
        RESTARTED_IN_PLACE,
        /** This host has started the VM to end a move, because the hypervisor cannot migrate. */
        MOVED_BY_RESTART,
        /** This host has started the VM because its migration had failed, or for a rescue. */
        STARTED_INSTEAD_OF_MIGRATION,
        /** This host has started the VM because it had ended on its way here. */
        STARTED_AFTER_END_IN_MIGRATION,
        /** The VM runs here although this host has not started it. */
        ARRIVED,
        /** This host's call to migrate the VM has succeeded, or a host that is lost had found the VM. */
        SENT,
        /** This host has stopped the VM as the pool had ordered. */
        SHUT_DOWN,
        /** The VM has ended here without an order, or was stopped because it no longer worked. */
        ENDED
    }
}
