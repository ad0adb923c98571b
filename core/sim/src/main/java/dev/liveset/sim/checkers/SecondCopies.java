package dev.liveset.sim.checkers;

import dev.liveset.VmId;
import dev.liveset.sim.world.Exemption;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.VmInstance;
import java.util.HashSet;
import java.util.Set;

/** Measures how long VMs really run twice, in the cases that {@link OneInstance} does not hold against the pool. */
public final class SecondCopies {
    private static final long LOOK_MILLIS = 250;

    private SecondCopies() {}

    public static void measure(SimPool pool) {
        Set<VmId> seen = new HashSet<>();
        int inside = 0;
        int outside = 0;
        for (SimHost host : pool.hosts()) {
            for (VmInstance instance : host.hypervisor().running()) {
                VmId vm = instance.vm();
                if (!seen.add(vm)) {
                    inside++;
                } else if (pool.departures().reallyRunsOutside(vm)) {
                    outside++;
                    pool.tally()
                            .exempts(
                                    Exemption.MIGRATION_LEFT_NO_TRACE,
                                    !host.hypervisor().startedByItself(vm));
                }
            }
        }
        pool.tally().add("ms in which a VM ran on two hosts", inside * LOOK_MILLIS);
        pool.tally().add("ms in which a VM ran inside and outside the pool", outside * LOOK_MILLIS);
        pool.queue().after(LOOK_MILLIS * 1_000_000, () -> measure(pool));
    }
}
