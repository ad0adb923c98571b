package dev.liveset.sim.world;

import dev.liveset.HostSet;
import java.util.function.Function;

/**
 * Defines which hosts of a pool run a model of XenServer's xhad. The tests have that model.
 *
 * @param xhads the hosts that run the model
 * @param model creates its process on a host
 */
public record PoolComposition(long xhads, Function<SimHost, HostProcess> model) {
    /** A pool in which every host runs Liveset. */
    static final PoolComposition OURS = new PoolComposition(0, null);

    public boolean isXhad(int host) {
        return HostSet.contains(xhads, host);
    }
}
