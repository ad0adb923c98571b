package dev.liveset.daemon.status;

import dev.liveset.agent.PoolEvent;
import dev.liveset.recovery.PoolNews;
import dev.liveset.runtime.PoolListener;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Holds the pool's history, and signals when its status changes. Thread-safe. */
public final class StatusTimestamps implements PoolListener {
    private final PoolListener next;
    private final PoolHistory history = new PoolHistory();
    private final Semaphore changes = new Semaphore(0);

    /** @param next receives all events and news too */
    public StatusTimestamps(PoolListener next) {
        this.next = next;
    }

    @Override
    public void onEvent(PoolEvent event) {
        if (event instanceof PoolEvent.StatusChanged) {
            changes.drainPermits();
            changes.release();
        }
        next.onEvent(event);
    }

    @Override
    public void onNews(PoolNews news) {
        next.onNews(news);
    }

    public PoolHistory history() {
        return history;
    }

    /** Waits until the status changes, and returns whether it has changed since the previous call. */
    boolean awaitChange(long limitMillis) throws InterruptedException {
        return changes.tryAcquire(limitMillis, TimeUnit.MILLISECONDS);
    }
}
