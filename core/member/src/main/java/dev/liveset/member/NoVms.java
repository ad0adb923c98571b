package dev.liveset.member;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import java.util.Set;

/** The hypervisor of {@link Member.Builder#withoutVms}. Such a pool still has a table, and so its masters take epochs. */
final class NoVms implements Hypervisor {
    @Override
    public Set<VmId> running() {
        return Set.of();
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws VmNotStartedException {
        throw new VmNotStartedException("this host runs no VMs");
    }

    @Override
    public void stop(VmId vm, Permit permit) {}

    /** Any watchdog will do. */
    @Override
    public boolean runsVmsAsChildren() {
        return true;
    }
}
