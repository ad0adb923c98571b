package dev.liveset.recovery.table;

/**
 * The state of a VM that a host has claimed, meaning that the VM may be running there. The ordinal is the number stored
 * on disk.
 */
public enum ClaimState {
    /** The host is about to start the VM. */
    CLAIMED,
    /** The host has started the VM. */
    RUNNING,
    /** The VM is being moved to this host and has not been started here yet. */
    INCOMING,
    /** The host is stopping the VM or is about to stop it. */
    STOPPING,
    /**
     * The VM may be running here or elsewhere. This happens when a hypervisor call times out, the hypervisor no longer
     * lists the VM, or another tool is moving the VM to this host.
     */
    UNKNOWN
}
