package dev.liveset.runtime.calls;

import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmStop;
import dev.liveset.runtime.support.BoundedLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Wraps a hypervisor so that a start completes only when the VM is ready. The master then lets later start groups
 * begin. A VM also counts as started when its time limit expires, or when it must be stopped or moved.
 */
public final class ReadinessGate implements HypervisorPort {
    /** The embedder's {@code ReadinessCheck}. */
    @FunctionalInterface
    public interface Check {
        boolean isReady(VmRecord vm) throws Exception;
    }

    public static final long LOOK_MILLIS = 1_000;

    private static final class Waiting {
        final VmRecord vm;
        final Consumer<Throwable> end;
        final long limitNanos;
        boolean isAsked;
        boolean isReady;

        Waiting(VmRecord vm, Consumer<Throwable> end, long limitNanos) {
            this.vm = vm;
            this.end = end;
            this.limitNanos = limitNanos;
        }
    }

    private final HypervisorPort behind;
    private final Check check;
    private final long patienceNanos;
    private final Predicate<VmId> isWanted;
    private final Consumer<BooleanSupplier> background;
    private final Executor threads;
    private final LongSupplier clock;
    private final BoundedLog log;
    private final List<Waiting> waiting = new ArrayList<>();

    /**
     * @param patienceNanos the time after which a running VM counts as ready
     * @param isWanted whether the VM should still run on this host
     * @param background repeats a task every {@link #LOOK_MILLIS} until it returns false
     * @param threads run the checks
     */
    public ReadinessGate(
            HypervisorPort behind,
            Check check,
            long patienceNanos,
            Predicate<VmId> isWanted,
            Consumer<BooleanSupplier> background,
            Executor threads,
            LongSupplier clock,
            BoundedLog log) {
        this.behind = behind;
        this.check = check;
        this.patienceNanos = patienceNanos;
        this.isWanted = isWanted;
        this.background = background;
        this.threads = threads;
        this.clock = clock;
        this.log = log;
    }

    @Override
    public void start(VmRecord vm, Permit permit, Consumer<Throwable> end) {
        start(vm, permit, () -> {}, end);
    }

    @Override
    public void start(VmRecord vm, Permit permit, Runnable runs, Consumer<Throwable> end) {
        behind.start(vm, permit, trouble -> {
            if (trouble == null) {
                runs.run();
                await(new Waiting(vm, end, clock.getAsLong() + patienceNanos));
            } else {
                end.accept(trouble);
            }
        });
    }

    private synchronized void await(Waiting started) {
        waiting.add(started);
        if (waiting.size() == 1) {
            background.accept(this::look);
        }
    }

    /** Completes the starts that no longer need to wait, and checks the others. Returns false if none is waiting. */
    boolean look() {
        List<Waiting> over = new ArrayList<>();
        boolean more;
        synchronized (this) {
            for (Waiting one : waiting) {
                boolean isLate = clock.getAsLong() - one.limitNanos >= 0;
                if (one.isReady || isLate || !isWanted.test(one.vm.vm())) {
                    over.add(one);
                    if (isLate && !one.isReady) {
                        log.warn("VM " + one.vm.name() + " runs, but was not ready within "
                                + TimeUnit.NANOSECONDS.toSeconds(patienceNanos)
                                + " s; VMs of later start groups start now.");
                    }
                } else if (!one.isAsked) {
                    one.isAsked = true;
                    threads.execute(() -> ask(one));
                }
            }
            waiting.removeAll(over);
            more = !waiting.isEmpty();
        }
        over.forEach(one -> one.end.accept(null));
        return more;
    }

    private void ask(Waiting one) {
        boolean isReady = false;
        try {
            isReady = check.isReady(one.vm);
        } catch (Exception | Error e) {
            log.debug("The readiness check of VM " + one.vm.name() + " has failed: " + e);
        }
        synchronized (this) {
            one.isReady = isReady;
            one.isAsked = false;
        }
    }

    @Override
    public void stop(VmStop order, Consumer<Throwable> end) {
        behind.stop(order, end);
    }

    @Override
    public void shutDown(VmStop order, Duration timeout, Runnable ignored, Consumer<Throwable> end) {
        behind.shutDown(order, timeout, ignored, end);
    }

    @Override
    public void move(VmMove order, Consumer<Throwable> end) {
        behind.move(order, end);
    }

    @Override
    public void look(BiConsumer<Collection<VmSight>, Throwable> end) {
        behind.look(end);
    }
}
