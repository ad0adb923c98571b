package dev.liveset.sim.checkers;

import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.Toolstack;
import dev.liveset.sim.world.VmInstance;

/** Checks that no VM runs twice in a mixed pool, unless both hosts run xhad and no Liveset host is involved. */
final class MixedInstances extends Checker {
    private final Toolstack toolstack;

    MixedInstances(SimPool pool, Toolstack toolstack) {
        super(pool);
        this.toolstack = toolstack;
    }

    @Override
    public void onVmStarted(VmInstance instance) {
        for (VmInstance other : twins(instance)) {
            judge(instance, pool.host(other.host()));
        }
    }

    private void judge(VmInstance instance, SimHost former) {
        SimHost next = pool.host(instance.host());
        int starter = toolstack.startedBy(instance.vm());
        if (pool.makeup().isXhad(former.index())) {
            pool.tally().count("ORIGINAL VM runs twice");
        } else if (starter >= 0 && toolstack.bootedOver(pool.host(starter), former)) {
            pool.tally().count("ORIGINAL boots over a living host, and starts its VM");
        } else {
            violated("VM " + pool.log().vmName(instance.vm()) + " still runs on " + former.name()
                    + " and is started on " + next.name());
        }
    }
}
