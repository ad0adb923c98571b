package org.example.stack.demo;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * A hypervisor in which a {@code sleep} process stands in for each VM. A real one must also list the VMs that an earlier
 * process of its host has started.
 */
final class SleepingVms implements Hypervisor {
    private final Map<VmId, Process> processes = new HashMap<>();

    @Override
    public synchronized Set<VmId> running() {
        processes.values().removeIf(process -> !process.isAlive());
        return Set.copyOf(processes.keySet());
    }

    @Override
    public synchronized void start(VmRecord vm, Permit permit) throws IOException {
        if (!running().contains(vm.vm())) {
            Process process = new ProcessBuilder("sleep", "3600").start();
            processes.put(vm.vm(), process);
            Step.VM_STARTED.report(process.pid());
        }
    }

    @Override
    public synchronized void stop(VmId vm, Permit permit) throws InterruptedException {
        if (running().contains(vm)) {
            processes.get(vm).destroyForcibly().waitFor();
        }
    }

    /** The software watchdog kills this host's process group, and these VMs with it. */
    @Override
    public boolean runsVmsAsChildren() {
        return true;
    }
}
