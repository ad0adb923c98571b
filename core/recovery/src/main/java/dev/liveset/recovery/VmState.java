package dev.liveset.recovery;

import org.jspecify.annotations.NullMarked;

/**
 * The state of a VM on a host, or the way it stopped there. Report a specific state only if the hypervisor is sure of
 * it; otherwise report {@link #GONE}.
 */
@NullMarked
public enum VmState {
    /** The VM is starting. The start may still fail. */
    STARTING,
    /** The VM is running. */
    RUNNING,
    /** The VM is paused and keeps its memory and disks. Liveset treats it as running and notifies the operator. */
    PAUSED,
    /** The VM is being migrated to this host and is still running on another one. */
    ARRIVING,
    /**
     * The guest has crashed, but its process still exists. The hypervisor must end that process before starting the VM
     * again.
     */
    CRASHED,
    /** The VM stopped because the guest shut itself down. */
    HALTED,
    /** An administrator or another tool stopped the VM at the hypervisor. */
    STOPPED,
    /** The VM stopped because the guest or its process crashed. */
    FAILED,
    /** The VM was live-migrated to another host. */
    MIGRATED,
    /** The VM was suspended to disk. Booting it from its disks would lose the saved state. */
    SAVED,
    /** The VM is not on this host, and the hypervisor does not know why. */
    GONE,
    /**
     * The guest has ended a run that was set up to end at its first reboot, as an installer's is. Liveset treats that like
     * {@link #HALTED}, but reports no crash when it starts the VM again.
     */
    REBOOTED;

    /** Returns whether a VM in this state is present on the host and may be using its disks. */
    public boolean isHere() {
        return ordinal() <= CRASHED.ordinal();
    }
}
