package dev.liveset.sim;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.sim.world.SimHost;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The test kit's own hypervisor.
 *
 * @param movesRunningVms whether it implements the optional methods too
 */
record TestHypervisor(TestHost host, SimHost machine, boolean movesRunningVms) implements Hypervisor {
    @Override
    public Set<VmId> running() {
        return host.runningVms().stream().map(VmId::of).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws IOException {
        machine.pool().log().nameVmUnlessNamed(vm.vm(), vm.name());
        host.startVm(vm.vm().uuid());
    }

    @Override
    public void stop(VmId vm, Permit permit) throws IOException {
        host.stopVm(vm.uuid());
    }

    @Override
    public Collection<VmSight> look() throws Exception {
        return movesRunningVms ? machine.hypervisor().sights() : Hypervisor.super.look();
    }

    /** The machine moves the VM when this returns. */
    @Override
    public void move(VmMove order) throws Exception {
        if (!movesRunningVms) {
            Hypervisor.super.move(order);
        }
    }

    @Override
    public void resume(VmId vm) throws Exception {
        if (movesRunningVms) {
            machine.pool().guests().resume(vm, machine);
        } else {
            Hypervisor.super.resume(vm);
        }
    }

    @Override
    public void checkDisks(VmRecord vm) throws Exception {
        if (movesRunningVms) {
            machine.pool().guests().checkDisks(vm.vm(), machine);
        } else {
            Hypervisor.super.checkDisks(vm);
        }
    }
}
