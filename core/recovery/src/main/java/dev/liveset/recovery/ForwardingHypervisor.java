package dev.liveset.recovery;

import dev.liveset.HostConfig;
import dev.liveset.VmId;
import java.time.Duration;
import java.util.Collection;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/**
 * The base class for a {@link Hypervisor} that wraps another. It passes on every call that you do not override, also
 * those that a later release adds.
 *
 * <p>Liveset lists VMs with {@link #look}, and stops them with {@link #stop(VmStop)} and {@link #shutDown}. The shorter
 * forms are final, because an override of them would never be called.
 */
@NullMarked
public abstract class ForwardingHypervisor implements Hypervisor {
    private final Hypervisor wrapped;

    /**
     * Wraps the given hypervisor.
     *
     * @throws IllegalArgumentException if that fails {@link #requireComplete}
     */
    protected ForwardingHypervisor(Hypervisor wrapped) {
        requireComplete(Objects.requireNonNull(wrapped, "wrapped"));
        this.wrapped = wrapped;
    }

    /**
     * Checks a wrapper that does not extend this class: a hypervisor that keeps another in a field must implement every
     * optional method that the other implements. Liveset makes this check on each hypervisor that it is given.
     *
     * @throws IllegalArgumentException with the names of the missing methods
     */
    public static void requireComplete(Hypervisor hypervisor) {
        new WrapperCheck().check(hypervisor);
    }

    /** Called after each stop or shutdown that has succeeded. It does nothing by default. */
    protected void afterStop(VmId vm) {}

    @Override
    public final Set<VmId> running() throws Exception {
        return wrapped.running();
    }

    @Override
    public Collection<VmSight> look() throws Exception {
        return wrapped.look();
    }

    @Override
    public void start(VmRecord vm, Permit permit) throws Exception {
        wrapped.start(vm, permit);
    }

    @Override
    public final void stop(VmId vm, Permit permit) throws Exception {
        wrapped.stop(vm, permit);
        afterStop(vm);
    }

    @Override
    public void stop(VmStop order) throws Exception {
        wrapped.stop(order);
        afterStop(order.vm());
    }

    @Override
    public boolean shutDown(VmStop order, Duration timeout) throws Exception {
        boolean hasEnded = wrapped.shutDown(order, timeout);
        if (hasEnded) {
            afterStop(order.vm());
        }
        return hasEnded;
    }

    @Override
    public Optional<VmDefinition> inspect(VmRecord vm) throws Exception {
        return wrapped.inspect(vm);
    }

    @Override
    public Optional<VmMobility> inspectMove(VmRecord vm) throws Exception {
        return wrapped.inspectMove(vm);
    }

    @Override
    public Optional<Duration> sinceBoot(VmId vm) throws Exception {
        return wrapped.sinceBoot(vm);
    }

    @Override
    public void setUp() {
        wrapped.setUp();
    }

    @Override
    public void attach(PoolLink pool) {
        Supplier<Optional<Set<VmId>>> poolVms = pool; // This form reaches the hypervisor whichever one it implements.
        wrapped.attach(poolVms);
    }

    @Override
    public void attach(Supplier<Optional<Set<VmId>>> poolVms) {
        if (poolVms instanceof PoolLink pool) {
            attach(pool);
        } else {
            wrapped.attach(poolVms);
        }
    }

    @Override
    public boolean runsVmsAsChildren() {
        return wrapped.runsVmsAsChildren();
    }

    @Override
    public boolean movesRunningVms() {
        return wrapped.movesRunningVms();
    }

    @Override
    public void move(VmMove order) throws Exception {
        wrapped.move(order);
    }

    @Override
    public Set<VmId> runningOn(HostConfig host) throws Exception {
        return wrapped.runningOn(host);
    }

    @Override
    public void resume(VmId vm) throws Exception {
        wrapped.resume(vm);
    }

    @Override
    public void checkDisks(VmRecord vm) throws Exception {
        wrapped.checkDisks(vm);
    }
}
