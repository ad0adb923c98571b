package dev.liveset.sim.checkers;

import dev.liveset.sim.world.Checker;
import dev.liveset.sim.world.SimPool;
import dev.liveset.sim.world.VmInstance;

/** Safety rule 1: a VM never runs on two hosts at once. */
final class OneInstance extends Checker {
    OneInstance(SimPool pool) {
        super(pool);
    }

    @Override
    public void onVmMoved(VmInstance instance) {
        onVmStarted(instance);
    }

    /**
     * Instances are created only here, so this check sees every moment at which there could be two. The pool cannot
     * prevent a hypervisor from starting a VM by itself; {@link Convergence} checks that such an instance ends.
     */
    @Override
    public void onVmStarted(VmInstance instance) {
        if (pool.departures().runsOutside(instance.vm())) {
            violated("VM " + pool.log().vmName(instance.vm()) + " runs outside the pool and on "
                    + pool.host(instance.host()).name());
        }
        for (VmInstance other : twins(instance)) {
            violated("VM " + pool.log().vmName(instance.vm()) + " runs on "
                    + pool.host(other.host()).name() + " and on "
                    + pool.host(instance.host()).name());
        }
    }
}
