package dev.liveset.contract;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.util.Set;

/** The least that an embedder has to write: VMs that are entries of a set. */
final class MemoryHypervisor implements Hypervisor {
    private final long memoryMib;
    private final Set<VmId> running;

    MemoryHypervisor(long memoryMib, Set<VmId> running) {
        this.running = running;
        this.memoryMib = memoryMib;
    }

    @Override
    public Set<VmId> running() {
        return Set.copyOf(running);
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws IOException {
        if (vm.memoryMib() > memoryMib) {
            throw new VmNotStartedException("it needs " + vm.memoryMib() + " MiB, and this host has " + memoryMib);
        }
        running.add(vm.vm());
    }

    @Override
    public void stop(VmId vm, Permit permit) {
        running.remove(vm);
    }
}
