package dev.liveset.examples.host;

import dev.liveset.io.BootClock;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.Simulation;
import java.util.List;

/**
 * Loads a host's classes before this process replaces another one, because no heartbeats are sent between the two. A
 * short simulation of a pool loads them, since it runs the same agent.
 */
final class WarmUp {
    private static final List<String> A_POOL_FORMS =
            List.of("0 power-on h1", "0 power-on h2", "4 enable-ha", "8 expect-online all");

    private WarmUp() {}

    static void run() {
        new BootClock().getAsLong();
        new Simulation(SimPools.fast(2), SimSettings.calm()).play(A_POOL_FORMS, 1);
    }
}
