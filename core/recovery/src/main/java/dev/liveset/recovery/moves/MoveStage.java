package dev.liveset.recovery.moves;

import dev.liveset.recovery.VmRecord;

/** How far a VM's move has got (RECOVERY.md, "E6: move"). */
public enum MoveStage {
    /** No move has begun. One may be {@linkplain Moves#queuedDestination queued}. */
    NONE,
    /** The destination has a permit, and the VM is still assigned to its source. */
    ORDERED,
    /** The VM is assigned to the destination, and the source migrates or stops it. */
    HANDING_OVER,
    /** The move's permit has ended, and a VM that was to be stopped for it is not known to run yet. */
    RESTARTING;

    public static MoveStage of(VmRecord vm) {
        if (vm.move() == null) {
            return vm.hold().isMoving() ? RESTARTING : NONE;
        }
        return vm.hasMoveTurned() ? HANDING_OVER : ORDERED;
    }

    /** Whether the record has a permit for the destination, so that two hosts may claim the VM. */
    public boolean hasPermit() {
        return this == ORDERED || this == HANDING_OVER;
    }
}
