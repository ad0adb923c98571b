package dev.liveset.daemon.vms;

import dev.liveset.VmId;
import dev.liveset.daemon.output.HostOutput;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Wraps a hypervisor, and prints each start, stop and move of a VM. */
public final class ReportingHypervisor extends ForwardingHypervisor {
    private final HostOutput output;
    private final Map<VmId, String> names = new ConcurrentHashMap<>();
    private volatile Supplier<Optional<Set<VmId>>> poolVms = Optional::empty;

    public ReportingHypervisor(Hypervisor delegate, HostOutput output) {
        super(delegate);
        this.output = output;
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws Exception {
        poolVms.get().ifPresent(known -> names.keySet().retainAll(known));
        names.put(vm.vm(), vm.name());
        try {
            super.start(vm, permit);
        } catch (Exception e) {
            output.vm(vm.name(), "did not start: " + e.getMessage());
            throw e;
        }
        output.vm(vm.name(), "started");
    }

    @Override
    protected void afterStop(VmId vm) {
        output.vm(names.getOrDefault(vm, vm.toString()), "stopped");
    }

    @Override
    public void attach(Supplier<Optional<Set<VmId>>> poolVms) {
        this.poolVms = poolVms;
        super.attach(poolVms);
    }

    @Override
    public void move(VmMove order) throws Exception {
        super.move(order);
        output.vm(order.vm().name(), "moved to " + order.to().name());
    }
}
