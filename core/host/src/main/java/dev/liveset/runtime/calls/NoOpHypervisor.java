package dev.liveset.runtime.calls;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * A placeholder hypervisor for embedders that manage the VMs themselves, in processes unknown to this library. One
 * nameless VM stands for any that they may have here.
 */
public final class NoOpHypervisor implements Hypervisor {
    private final BooleanSupplier hasVms;

    public NoOpHypervisor(BooleanSupplier hasVms) {
        this.hasVms = hasVms;
    }

    @Override
    public Set<VmId> running() {
        return hasVms.getAsBoolean() ? Set.of(new VmId(0, 0)) : Set.of();
    }

    @Override
    public void start(VmRecord vm, Permit permit) {
        throw new UnsupportedOperationException("this host starts no VMs");
    }

    @Override
    public void stop(VmId vm, Permit permit) {
        throw new UnsupportedOperationException("this host stops no VMs");
    }
}
