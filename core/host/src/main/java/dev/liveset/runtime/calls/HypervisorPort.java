package dev.liveset.runtime.calls;

import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmStop;
import java.time.Duration;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * The hypervisor as the host calls it. Each call reports its result to a callback: null on success, otherwise the
 * exception.
 */
public interface HypervisorPort {
    void start(VmRecord vm, Permit permit, Consumer<Throwable> end);

    /** Like the other {@code start}. Runs {@code runs} first if {@code end} waits for more than the hypervisor. */
    default void start(VmRecord vm, Permit permit, Runnable runs, Consumer<Throwable> end) {
        start(vm, permit, end);
    }

    void stop(VmStop order, Consumer<Throwable> end);

    /** Asks the guest to shut down. Runs {@code ignored} before {@code end} if it has not. */
    default void shutDown(VmStop order, Duration timeout, Runnable ignored, Consumer<Throwable> end) {
        stop(order, end);
    }

    void move(VmMove order, Consumer<Throwable> end);

    /**
     * @param end receives the VMs, or null and the exception that the blocking call would have thrown
     */
    void look(BiConsumer<Collection<VmSight>, Throwable> end);
}
