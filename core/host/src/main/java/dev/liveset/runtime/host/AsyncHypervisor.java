package dev.liveset.runtime.host;

import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmStop;
import dev.liveset.runtime.calls.HypervisorPort;
import java.util.Collection;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A {@link Hypervisor} whose calls return immediately and complete later. The callback {@code end} receives null on
 * success, or the exception that the blocking call would have thrown.
 */
@SuppressWarnings("exports") // Every method of the unexported supertype is declared again here.
public interface AsyncHypervisor extends HypervisorPort {
    @Override
    void start(VmRecord vm, Permit permit, Consumer<Throwable> end);

    @Override
    void stop(VmStop order, Consumer<Throwable> end);

    @Override
    void move(VmMove order, Consumer<Throwable> end);

    /**
     * Lists the VMs on this host.
     *
     * @param end receives the VMs, or null and the exception that the blocking call would have thrown
     */
    @Override
    void look(BiConsumer<Collection<VmSight>, Throwable> end);
}
