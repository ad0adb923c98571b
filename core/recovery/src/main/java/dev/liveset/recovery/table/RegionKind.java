package dev.liveset.recovery.table;

/**
 * The three areas (regions) that each host owns in the statefile. They hold the VMs that the host may be running
 * ({@link Manifest}), its copy of the pool's VMs and settings ({@link PoolTable}), and the reason why it last fenced
 * itself.
 */
public enum RegionKind {
    MANIFEST,
    MASTER,
    LAST_WORDS
}
