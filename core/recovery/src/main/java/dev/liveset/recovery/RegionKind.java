package dev.liveset.recovery;

import org.jspecify.annotations.NullMarked;

/**
 * The three areas (regions) that each host owns in the statefile. They hold the VMs that the host may be running
 * ({@link Manifest}), its copy of the pool's VMs and settings ({@link PoolTable}), and the reason why it last fenced
 * itself.
 */
@NullMarked
public enum RegionKind {
    MANIFEST,
    MASTER,
    LAST_WORDS
}
