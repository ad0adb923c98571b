package dev.liveset.sim.world;

/**
 * What the simulated operator does for a pool that cannot recover by itself. The operator steps in only where the
 * manual says that a person must act, and only after the simulator has checked that the situation is real.
 */
public enum Intervention {
    /**
     * The pool has asked about a dead host that had no running watchdog, whose data is damaged or rolled back, or that
     * saw all other hosts leave. Or too few hosts are left for the majority policy. For each confirmed host, the pool
     * gets the time for one more attempt to form.
     */
    CONFIRMS_A_HOST_OFF,
    /** For a clone or a machine without a hardware id, powers off the original and confirms that. */
    CONFIRMS_AN_ORIGINAL_OFF,
    /** A fate has asked for the confirmation. */
    CONFIRMS_A_HOST_FOR_THE_SCHEDULER,
    /** The record of a dead incarnation is damaged or rolled back. */
    CONFIRMS_AN_INCARNATION,
    /** The writer of a table whose copies are both destroyed is powered off, confirmed and powered on again. */
    GIVES_UP_A_LOST_TABLE,
    /** The pool names a departed host, because its section is damaged or its goodbye was overwritten. */
    STARTS_A_HOST,
    /** The pool names the host because it cannot form without it, or because its manifest and local disk are lost. */
    ENDS_A_MAINTENANCE,
    /** A host that has reset itself too often asks to be let in. */
    ENDS_A_QUARANTINE,
    /** A host cannot join, and has a new id, key or configuration. This happens even during faults. */
    RESTARTS_A_MEMBER_WITH_NEW_SETTINGS,
    /** The host was disarmed, has a different configuration, or asks for a reboot. */
    REBOOTS_A_MACHINE,
    /** Corrects the clock of a reinstalled host. */
    SETS_A_CLOCK,
    /** The status still says that the pool has lost a restored statefile, so the operator gives {@code ha disk}. */
    REPLACES_A_RESTORED_STATEFILE,
    /** Enters a new disk in the pool files if no host is online, the old disk is out of reach, or a host asks for it. */
    NAMES_THE_NEW_DISK,
    /** Corrects the pool state INVALID. */
    RESETS_THE_POOL_STATE,
    /**
     * Starts a VM that is recorded as gone and runs nowhere. Stops and starts one that is reported missing while an
     * unarmed host is outside the liveset.
     */
    STARTS_A_MISSING_VM
}
