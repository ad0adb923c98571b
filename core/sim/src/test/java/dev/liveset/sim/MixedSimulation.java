package dev.liveset.sim;

import dev.liveset.PoolConfig;
import dev.liveset.sim.faults.MixedScheduleGenerator;
import dev.liveset.sim.faults.Schedule;
import dev.liveset.sim.parts.SimRandom;
import dev.liveset.sim.world.PoolComposition;
import dev.liveset.sim.world.XhadProcess;
import dev.liveset.sim.xhad.XhadTimings;

/** Random schedules of mixed pools, each decided by its seed alone; at least one host runs the original, and one does not. Immutable. */
final class MixedSimulation {
    private final PoolConfig pool;
    private final SimSettings settings;

    MixedSimulation(PoolConfig pool, SimSettings settings) {
        this.pool = pool;
        this.settings = settings;
    }

    /** Runs the schedule of a seed, which also decides which hosts run the original. A run that fails has its story. */
    RunReport run(long seed) {
        RunReport report = new MixedRun(schedule(seed), makeup(seed), false).run();
        return report.violation() == null ? report : new MixedRun(schedule(seed), makeup(seed), true).run();
    }

    private Schedule schedule(long seed) {
        return new MixedScheduleGenerator(pool, settings, seed).generate();
    }

    private PoolComposition makeup(long seed) {
        long mixtures = pool.allHosts() - 1; // neither none nor all
        SimRandom random = new SimRandom(SimRandom.mix(~seed, pool.hostCount()));
        return XhadProcess.on(random.between(1, mixtures), XhadTimings.of(pool.timings()));
    }
}
