package dev.liveset.sim.world;

/** The cases in which the checkers demand less than the rules say, because no pool could do more safely. */
public enum Exemption {
    /** Nothing is checked after a watchdog has broken. */
    BROKEN_WATCHDOG,
    /** After storage has lost writes or returned stale data, only safety is checked. */
    STORAGE_BROKE_ITS_GUARANTEES,
    /**
     * No pool needs to form without enough hosts, as when it rightly asks for one whose agent the operator stopped
     * before it could say goodbye, or when the only running machines are not admitted to it.
     */
    TOO_FEW_HOSTS,
    /**
     * The master need not start VMs or accept commands while it waits for a confirmation about a host that is off or
     * has left, if late writes or a restore may have replaced its last manifest. The same holds if the manifest is
     * destroyed and the machine is still on, so that the operator cannot confirm that it is off.
     */
    MASTER_WAITS_FOR_A_LOST_MANIFEST,
    /**
     * A VM that was migrated out of the pool counts as stopped if the source's hypervisor and the statefile have lost
     * every trace of that, and no host that remembers it has written since. The hypervisor forgets with each new
     * process.
     */
    MIGRATION_LEFT_NO_TRACE,
    /**
     * A restored statefile may undo commands without a warning, unless a host that has written since the snapshot is up
     * or has followed the master since. A machine that was removed and added under a new id does not count. The same
     * holds for a destroyed table that no member remembers.
     */
    LOSS_WITHOUT_A_WITNESS,
    /** An epoch may repeat or fall if the statefile has lost the last one, and no member that promised it remembers it. */
    EPOCH_WITHOUT_A_WITNESS,
    /**
     * Commands may be lost if the newest pool table is destroyed or rolled back, or if late writes replace it while its
     * writer is down or has lost its own copy. A member that remembers the table must warn.
     */
    COMMANDS_UNDONE_WITH_A_WARNING,
    /**
     * If the clock of a master without a watchdog stood still, it may say that it is master for too long, and one command
     * that it has acknowledged may be lost.
     */
    UNARMED_MASTER_STOOD_STILL,
    /** A host without a watchdog may write as master until it learns of its successor. */
    UNARMED_SECOND_MASTER,
    /** A host without a watchdog may be removed alive. */
    UNARMED_HOST_REMOVED_ALIVE,
    /**
     * A VM that a hypervisor started at boot may keep running if the pool has it as shut down, or if the operator ends
     * that host's agent before it can act.
     */
    BOOT_COPY_LEFT_RUNNING,
    /** A self-reset is not judged while several faults are active. */
    RESET_AMID_SEVERAL_FAULTS
}
