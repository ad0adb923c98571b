package dev.liveset.daemon.vms;

import dev.liveset.VmId;
import dev.liveset.daemon.output.HostOutput;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmStop;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Wraps a hypervisor, and prints each start, stop and move of a VM. */
public final class ReportingHypervisor implements Hypervisor {
    private final Hypervisor delegate;
    private final HostOutput output;
    private final Map<VmId, String> names = new ConcurrentHashMap<>();
    private volatile Supplier<Optional<Set<VmId>>> poolVms = Optional::empty;

    public ReportingHypervisor(Hypervisor delegate, HostOutput output) {
        this.delegate = delegate;
        this.output = output;
    }

    @Override
    public Set<VmId> running() throws Exception {
        return delegate.running();
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws Exception {
        poolVms.get().ifPresent(known -> names.keySet().retainAll(known));
        names.put(vm.vm(), vm.name());
        try {
            delegate.start(vm, permit);
        } catch (Exception e) {
            output.vm(vm.name(), "did not start: " + e.getMessage());
            throw e;
        }
        output.vm(vm.name(), "started");
    }

    @Override
    public void stop(VmId vm, Permit permit) throws Exception {
        delegate.stop(vm, permit);
        output.vm(name(vm), "stopped");
    }

    @Override
    public Collection<VmSight> look() throws Exception {
        return delegate.look();
    }

    @Override
    public void stop(VmStop order) throws Exception {
        delegate.stop(order);
        output.vm(name(order.vm()), "stopped");
    }

    @Override
    public boolean shutDown(VmStop order, Duration timeout) throws Exception {
        boolean isClean = delegate.shutDown(order, timeout);
        output.vm(name(order.vm()), "stopped");
        return isClean;
    }

    @Override
    public Optional<VmDefinition> inspect(VmRecord vm) throws Exception {
        return delegate.inspect(vm);
    }

    @Override
    public Optional<VmMobility> inspectMove(VmRecord vm) throws Exception {
        return delegate.inspectMove(vm);
    }

    @Override
    public Optional<Duration> sinceBoot(VmId vm) throws Exception {
        return delegate.sinceBoot(vm);
    }

    @Override
    public void attach(Supplier<Optional<Set<VmId>>> poolVms) {
        this.poolVms = poolVms;
        delegate.attach(poolVms);
    }

    @Override
    public void resume(VmId vm) throws Exception {
        delegate.resume(vm);
    }

    @Override
    public void checkDisks(VmRecord vm) throws Exception {
        delegate.checkDisks(vm);
    }

    @Override
    public boolean movesRunningVms() {
        return delegate.movesRunningVms();
    }

    @Override
    public void move(VmMove order) throws Exception {
        delegate.move(order);
        output.vm(order.vm().name(), "moved to " + order.to().name());
    }

    private String name(VmId vm) {
        return names.getOrDefault(vm, vm.toString());
    }
}
