package dev.liveset.sim.world;

/** What the simulated operator does for a pool that cannot recover by itself (TESTING.md). */
public enum Intervention {
    CONFIRMS_A_HOST_OFF,
    CONFIRMS_AN_ORIGINAL_OFF,
    CONFIRMS_A_HOST_FOR_THE_SCHEDULER,
    CONFIRMS_AN_INCARNATION,
    GIVES_UP_A_LOST_TABLE,
    STARTS_A_HOST,
    ENDS_A_MAINTENANCE,
    ENDS_A_QUARANTINE,
    RESTARTS_A_MEMBER_WITH_NEW_SETTINGS,
    REBOOTS_A_MACHINE,
    SETS_A_CLOCK,
    NAMES_THE_NEW_DISK,
    RESETS_THE_POOL_STATE,
    STARTS_A_MISSING_VM
}
