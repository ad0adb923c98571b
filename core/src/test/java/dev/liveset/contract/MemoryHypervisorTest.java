package dev.liveset.contract;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.VmRecord;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

class MemoryHypervisorTest extends HypervisorContract {
    private final Set<VmId> running = ConcurrentHashMap.newKeySet();

    private static VmRecord vm(int number, long memoryMib) {
        return VmRecord.agile(new VmId(1, number), "vm" + number, memoryMib, VmRecord.Protection.RESTART);
    }

    @Override
    protected Hypervisor hypervisor() {
        return new MemoryHypervisor(1024, running);
    }

    @Override
    protected List<VmRecord> vms() {
        return List.of(vm(1, 64), vm(2, 64), vm(3, 64));
    }

    @Override
    protected VmRecord brokenVm() {
        return vm(4, 2048);
    }
}
