package dev.liveset.runtime.calls;

import dev.liveset.recovery.Hypervisor;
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
 * Adapts the embedder's blocking {@link Hypervisor}. Each call occupies the calling thread and invokes its callback
 * before it returns.
 */
public final class BlockingHypervisor implements HypervisorPort {
    private final Hypervisor hypervisor;

    public BlockingHypervisor(Hypervisor hypervisor) {
        this.hypervisor = hypervisor;
    }

    @Override
    public void start(VmRecord vm, Permit permit, Consumer<Throwable> end) {
        call(() -> hypervisor.start(vm, permit), end);
    }

    @Override
    public void stop(VmStop order, Consumer<Throwable> end) {
        call(() -> hypervisor.stop(order), end);
    }

    @Override
    public void shutDown(VmStop order, Duration timeout, Runnable ignored, Consumer<Throwable> end) {
        call(
                () -> {
                    if (!hypervisor.shutDown(order, timeout)) {
                        ignored.run();
                    }
                },
                end);
    }

    @Override
    public void move(VmMove order, Consumer<Throwable> end) {
        call(() -> hypervisor.move(order), end);
    }

    @Override
    public void look(BiConsumer<Collection<VmSight>, Throwable> end) {
        Collection<VmSight> sights = null;
        Throwable trouble = null;
        try {
            sights = hypervisor.look();
        } catch (Exception | Error e) {
            trouble = e;
        }
        end.accept(sights, trouble);
    }

    private static void call(Call call, Consumer<Throwable> end) {
        Throwable trouble = null;
        try {
            call.run();
        } catch (Exception | Error e) {
            trouble = e;
        }
        end.accept(trouble);
    }

    @FunctionalInterface
    private interface Call {
        void run() throws Exception;
    }
}
