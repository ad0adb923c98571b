package dev.liveset.runtime.calls;

import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmStop;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets a stop succeed only when the hypervisor no longer lists the VM. An adapter that presses the power button and
 * returns would otherwise have the VM started elsewhere while it still runs here.
 */
public final class ConfirmedStops extends ForwardingHypervisor {
    private static final long PAUSE_MILLIS = 200;

    /** The hypervisor gets one listing at a time. The lock is fair, so that many stops do not starve the agent's own. */
    private final Lock listing = new ReentrantLock(true);

    private Collection<VmSight> latest;
    private long latestBegunNanos;

    public ConfirmedStops(Hypervisor hypervisor) {
        super(hypervisor);
    }

    /** Callers that have waited for the same listing share the next one. */
    @Override
    public Collection<VmSight> look() throws Exception {
        long askedNanos = System.nanoTime();
        listing.lock();
        try {
            if (latest == null || latestBegunNanos - askedNanos <= 0) {
                long begunNanos = System.nanoTime();
                latest = List.copyOf(super.look());
                latestBegunNanos = begunNanos;
            }
            return latest;
        } finally {
            listing.unlock();
        }
    }

    @Override
    public void stop(VmStop order) throws Exception {
        long begunNanos = System.nanoTime();
        super.stop(order);
        awaitEnd(order, begunNanos);
    }

    @Override
    public boolean shutDown(VmStop order, Duration timeout) throws Exception {
        long begunNanos = System.nanoTime();
        boolean hasEnded = super.shutDown(order, timeout);
        if (hasEnded) {
            awaitEnd(order, begunNanos);
        }
        return hasEnded;
    }

    /** Gives up a little before the call's deadline, so that the operator learns the reason. */
    private void awaitEnd(VmStop order, long begunNanos) throws Exception {
        while (true) {
            Exception doubt;
            try {
                if (look().stream()
                        .noneMatch(
                                vm -> vm.vm().equals(order.vm()) && vm.state().isHere())) {
                    return;
                }
                doubt = new IOException("the hypervisor has returned from the stop, but still lists the VM");
            } catch (Exception e) {
                doubt = e;
            }
            if (System.nanoTime() - begunNanos >= order.within().toNanos() / 10 * 9) {
                throw doubt;
            }
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
        }
    }
}
