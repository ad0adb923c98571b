package dev.liveset.daemon.vms;

import dev.liveset.VmId;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** Wraps a hypervisor, and prints each start, stop and move of a VM. */
public final class ReportingHypervisor extends ForwardingHypervisor {
    private final BiConsumer<String, String> output;
    private final Map<VmId, String> names = new ConcurrentHashMap<>();
    private volatile Supplier<Optional<Set<VmId>>> poolVms = Optional::empty;

    /** @param output receives the VM's name, and what has happened to it */
    public ReportingHypervisor(Hypervisor delegate, BiConsumer<String, String> output) {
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
            output.accept(vm.name(), "did not start: " + e.getMessage());
            throw e;
        }
        output.accept(vm.name(), "started");
    }

    @Override
    protected void afterStop(VmId vm) {
        output.accept(names.getOrDefault(vm, vm.toString()), "stopped");
    }

    @Override
    public void attach(Supplier<Optional<Set<VmId>>> poolVms) {
        this.poolVms = poolVms;
        super.attach(poolVms);
    }

    @Override
    public void move(VmMove order) throws Exception {
        super.move(order);
        output.accept(order.vm().name(), "moved to " + order.to().name());
    }
}
