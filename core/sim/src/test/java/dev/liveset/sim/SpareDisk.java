package dev.liveset.sim;

import dev.liveset.StatefilePlace;

/** A second disk for tests outside this package, because the test kit offers none. */
public final class SpareDisk {
    private SpareDisk() {}

    public static StatefilePlace formatFor(TestPool pool) {
        return pool.world().editions().format(pool.world().statefileSwap().room());
    }
}
