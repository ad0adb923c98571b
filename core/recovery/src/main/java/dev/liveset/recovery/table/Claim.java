package dev.liveset.recovery.table;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;

/**
 * A host's durable record that a VM may be running on it. The host writes the claim before it starts the VM, and drops
 * the claim only after the VM has definitely stopped; see <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>.
 *
 * @param vm the VM
 * @param permit the master's permission for the host to run the VM
 * @param state what the host knows about the VM's state
 * @param migration whether another tool has migrated the VM away from the host
 * @param arrived whether the VM has been seen on this host. For an incoming VM, true means that the VM has arrived. For
 *     a VM without a permit, false means that the hypervisor may have started it at boot. For any other VM, true means
 *     that a migration reported by the hypervisor may refer to an earlier run, or to the pool's own move.
 * @param problem what is wrong with the VM on this host
 * @param largerMib the VM's size in MiB according to the hypervisor, if that is more than its record says or the VM is
 *     being resized; otherwise 0
 */
public record Claim(
        VmId vm,
        Permit permit,
        ClaimState state,
        Migration migration,
        boolean arrived,
        Problem problem,
        int largerMib) {
    /** The largest size that a claim can hold, just under 16 TiB. */
    public static final int MAX_MIB = (1 << 24) - 1;

    /** What is wrong with a VM whose host is alive. The ordinal is the number stored on disk. */
    public enum Problem {
        NONE,
        /** The VM has stopped soon after its start more than once. */
        KEEPS_ENDING,
        /** The VM cannot start because another process holds a lock on its disk. */
        DISK_LOCKED,
        /** The host cannot reach the VM's disk. */
        DISK_LOST,
        /** As {@link #DISK_LOST}, and for so long that the master looks for a host that has the disk. */
        DISK_LOST_TOO_LONG,
        /** The VM is paused because its storage is full. */
        DISK_FULL,
        /** The guest does not answer the liveness probe, and the host may not reset it. */
        HUNG,
        /** An operator or the guest has paused the VM. */
        PAUSED,
        /** The guest has crashed, and its process is still there. */
        CRASHED,
        /** The VM should stop, but its guest has not shut down, and the host may not cut its power. */
        STAYS_UP
    }

    /**
     * What a host knows about a migration that was started by another tool. The ordinal is the number stored on disk.
     */
    public enum Migration {
        NONE,
        /**
         * The hypervisor reported that the VM was migrated away, and this host is looking for the VM on the other
         * hosts.
         */
        UNRESOLVED,
        /** The VM was not found on any host in the pool, so the master must record that the VM has left the pool. */
        OUTSIDE
    }

    /** Creates a record that a VM may be running on a host, for a VM that no other tool has migrated away. */
    public Claim(VmId vm, Permit permit, ClaimState state) {
        this(vm, permit, state, Migration.NONE, false, Problem.NONE, 0);
    }

    /** Returns whether the VM has run here under the permit of a move. */
    public boolean hasMovedIn() {
        return state == ClaimState.INCOMING && arrived;
    }

    /** Returns whether the VM has no permit, and cannot have been started at boot. */
    public boolean hasAppearedSinceBoot() {
        return permit.epoch() == 0 && arrived;
    }

    /** Returns whether a migration that the hypervisor reports may be from an earlier run, or the pool's own. */
    public boolean explainsMigration() {
        return state != ClaimState.INCOMING && permit.epoch() != 0 && arrived;
    }
}
