package org.example.service;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Stands in for a real hypervisor: each VM is a child process that does nothing. The VMs are found by their command
 * lines, so a restarted service finds those that its predecessor started.
 */
final class ProcessHypervisor implements Hypervisor {
    private static final String GUEST = "while :; do sleep 1; done";

    /** The start of a VM's last argument, which ends with the VM's ID. */
    private final String label;

    ProcessHypervisor(String host) {
        label = "vm-service:" + host + ":";
    }

    @Override
    public Set<VmId> running() {
        return processes().keySet();
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws IOException {
        if (!running().contains(vm.vm())) {
            new ProcessBuilder("sh", "-c", GUEST, label + vm.vm().uuid())
                    .redirectOutput(Redirect.DISCARD)
                    .redirectError(Redirect.DISCARD)
                    .start();
        }
    }

    @Override
    public void stop(VmId vm, Permit permit) {
        ProcessHandle process = processes().get(vm);
        if (process != null) {
            process.destroyForcibly();
            process.onExit().join();
        }
    }

    @Override
    public boolean runsVmsAsChildren() {
        return true;
    }

    private Map<VmId, ProcessHandle> processes() {
        Map<VmId, ProcessHandle> vms = new HashMap<>();
        ProcessHandle.allProcesses().forEach(process -> {
            for (String argument : process.info().arguments().orElse(new String[0])) {
                if (argument.startsWith(label)) {
                    vms.putIfAbsent(VmId.of(UUID.fromString(argument.substring(label.length()))), process);
                }
            }
        });
        return vms;
    }
}
