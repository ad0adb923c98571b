package dev.liveset.runtime.threads;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A pool whose threads end when they are idle, and are not started by an {@link AgentThread} itself. */
final class IdlingPool extends ThreadPoolExecutor {
    private static final int IDLE_SECONDS = 5;

    /** @param eager how many threads are started before a task is queued */
    IdlingPool(int eager, int most, BlockingQueue<Runnable> waiting, ThreadFactory threads) {
        super(eager, most, IDLE_SECONDS, TimeUnit.SECONDS, waiting, threads);
        allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        boolean isEager = getCorePoolSize() > 0;
        if (!AgentThread.isCurrent() || isEager && getPoolSize() == getCorePoolSize()) {
            super.execute(task);
        } else if (isEager || isShutdown() || !getQueue().offer(task)) {
            executeFromOrdinaryThread(task);
        }
    }

    private void executeFromOrdinaryThread(Runnable task) {
        AgentThread.runWithOrdinaryPriority(() -> super.execute(task));
    }
}
