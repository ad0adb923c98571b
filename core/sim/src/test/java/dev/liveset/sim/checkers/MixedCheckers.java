package dev.liveset.sim.checkers;

import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.Toolstack;
import java.util.List;

/** The checkers of a pool with xhad, which check only what Liveset hosts are responsible for. */
public final class MixedCheckers {
    private MixedCheckers() {}

    /** Creates the checkers and attaches them to the pool. */
    public static Checkers watch(SimPool pool, Toolstack toolstack) {
        Checkers checkers = new Checkers(pool);
        pool.showTo(List.of(
                new MixedInstances(pool, toolstack),
                new MixedRemovals(pool),
                new FedByWrites(pool),
                checkers.moments()));
        return checkers;
    }
}
