package dev.liveset.recovery.table;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmBusyException;

/**
 * A host's report that it has finished with a {@link Permit}, the master's permission to run a VM. The VM is not
 * running on this host under that permit, and never will. The master waits for this report before assigning the VM
 * again; see <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>.
 *
 * @param vm the VM
 * @param permit the permit that the host has finished with
 * @param kind why the permit ended
 * @param words a human-readable message from the hypervisor; may be empty
 * @param obstacle what has kept the VM from moving, if the master or a view treats that specially
 */
public record Answer(VmId vm, Permit permit, Kind kind, String words, Obstacle obstacle) {
    public Answer(VmId vm, Permit permit, Kind kind, String words) {
        this(vm, permit, kind, words, Obstacle.NONE);
    }

    /** Creates a report that a {@link Permit} has ended, without a message from the hypervisor. */
    public Answer(VmId vm, Permit permit, Kind kind) {
        this(vm, permit, kind, "");
    }

    /** Returns a copy with the given message from the hypervisor. */
    public Answer withWords(String said) {
        return new Answer(vm, permit, kind, said, obstacle);
    }

    public Answer withObstacle(Obstacle found) {
        return new Answer(vm, permit, kind, words, found);
    }

    public boolean isBusy() {
        return obstacle == Obstacle.BUSY;
    }

    /** What has kept a VM from moving. The ordinal is the number stored on disk. */
    public enum Obstacle {
        NONE,
        /** The hypervisor threw {@link VmBusyException}, so the master waits and tries again. */
        BUSY,
        /** The guest has not shut down, and the move may not cut its power. */
        GUEST_STAYS_UP
    }

    /**
     * The reason why a host's permission to run a VM ({@link Permit}) ended. The ordinal is the number stored on disk.
     */
    public enum Kind {
        /** The VM ran on this host and has definitely stopped. */
        STOPPED,
        /** The start failed, and the VM is definitely not running on this host. */
        FAILED,
        /**
         * The host did not accept the master's permission to run the VM. The source host of a live migration also
         * reports this if the migration failed.
         */
        REFUSED,
        /**
         * The VM was shut down from inside the guest, stopped by an administrator or suspended to disk, and should stay
         * down.
         */
        HALTED
    }
}
