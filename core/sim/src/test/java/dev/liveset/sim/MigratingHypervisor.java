package dev.liveset.sim;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.util.Set;

/** The hypervisor of a host of the test kit, with live migration. */
record MigratingHypervisor(TestHost host, MoveCheck check) implements Hypervisor {
    /** Throws if a migration is to fail. */
    interface MoveCheck {
        void before(VmMove move) throws IOException;
    }

    @Override
    public Set<VmId> running() throws Exception {
        return host.hypervisor().running();
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws Exception {
        host.hypervisor().start(vm, permit);
    }

    @Override
    public void stop(VmId vm, Permit permit) throws Exception {
        host.hypervisor().stop(vm, permit);
    }

    @Override
    public boolean movesRunningVms() {
        return true;
    }

    @Override
    public void move(VmMove order) throws IOException {
        check.before(order);
    }
}
