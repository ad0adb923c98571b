package dev.liveset.sim;

import dev.liveset.VmId;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import java.util.Optional;
import java.util.Set;

/** Hypervisors that start a VM whose name begins with "gpu" only on some hosts, and say so when they inspect it. */
final class GpuHosts {
    Set<String> hosts = Set.of();
    long definedMib;
    int wrongStarts;

    Hypervisor on(TestHost host) {
        return new Hypervisor() {
            private String obstacle(VmRecord vm) {
                return vm.name().startsWith("gpu") && !hosts.contains(host.name()) ? "this host has no GPU" : "";
            }

            @Override
            public Set<VmId> running() throws Exception {
                return host.hypervisor().running();
            }

            @Override
            public void start(VmRecord vm, Permit permit) throws Exception {
                if (!obstacle(vm).isEmpty()) {
                    wrongStarts++;
                    throw new VmNotStartedException(obstacle(vm));
                }
                host.startVm(vm.vm().uuid());
            }

            @Override
            public void stop(VmId vm, Permit permit) throws Exception {
                host.stopVm(vm.uuid());
            }

            @Override
            public Optional<VmDefinition> inspect(VmRecord vm) {
                return Optional.of(new VmDefinition("", definedMib, obstacle(vm)));
            }
        };
    }
}
