package dev.liveset.tools.poolhost;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.util.Set;

/** The hypervisor of {@code liveset pool-host}, which runs no VMs. */
final class NoVms implements Hypervisor {
    @Override
    public Set<VmId> running() {
        return Set.of();
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws IOException {
        throw new IOException("a pool host runs no VMs");
    }

    @Override
    public void stop(VmId vm, Permit permit) {
        // Nothing runs here.
    }
}
