package dev.liveset.runtime.host;

import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmStop;
import dev.liveset.runtime.calls.HypervisorPort;
import dev.liveset.runtime.support.ApplicationErrors;
import java.time.Duration;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reports a hypervisor's exceptions. */
final class ObservedHypervisor implements HypervisorPort {
    private static final String LISTING = "Listing the hypervisor's VMs";

    private final HypervisorPort behind;
    private final ApplicationErrors errors;

    ObservedHypervisor(HypervisorPort behind, ApplicationErrors errors) {
        this.behind = behind;
        this.errors = errors;
    }

    @Override
    public void start(VmRecord vm, Permit permit, Consumer<Throwable> end) {
        behind.start(vm, permit, reporting("Starting a VM", end));
    }

    @Override
    public void stop(VmStop order, Consumer<Throwable> end) {
        behind.stop(order, reporting("Stopping a VM", end));
    }

    @Override
    public void shutDown(VmStop order, Duration timeout, Runnable powerCut, Consumer<Throwable> end) {
        behind.shutDown(order, timeout, powerCut, reporting("Stopping a VM", end));
    }

    @Override
    public void move(VmMove order, Consumer<Throwable> end) {
        behind.move(order, reporting("Migrating a VM", end));
    }

    @Override
    public void look(BiConsumer<Collection<VmSight>, Throwable> end) {
        behind.look((sights, thrown) -> {
            if (thrown != null) {
                errors.threw(LISTING, thrown);
            } else {
                errors.recovered(LISTING);
            }
            end.accept(sights, thrown);
        });
    }

    private Consumer<Throwable> reporting(String call, Consumer<Throwable> end) {
        return thrown -> {
            if (thrown != null) {
                errors.threw(call, thrown);
            }
            end.accept(thrown);
        };
    }
}
