package dev.liveset.runtime.support;

import dev.liveset.runtime.threads.DaemonThreads;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Runs tasks that may wait for each other, so no task ever queues behind a running one. Each thread calls in the next
 * before it runs its task. The agent therefore starts at most one thread for a burst of tasks.
 */
public final class CallbackThreads implements Executor {
    private final Executor threads;
    private final Runnable runFirst = this::runFirst;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

    /** @param threads must start a thread whenever none is idle */
    public CallbackThreads(Executor threads) {
        this.threads = threads;
    }

    @Override
    public void execute(Runnable task) {
        boolean isFirst;
        synchronized (this) {
            isFirst = waiting.isEmpty();
            waiting.addLast(task);
        }
        if (isFirst) {
            DaemonThreads.execute(threads, runFirst);
        }
    }

    private void runFirst() {
        Runnable task;
        boolean hasMore;
        synchronized (this) {
            task = waiting.removeFirst();
            hasMore = !waiting.isEmpty();
        }
        if (hasMore) {
            DaemonThreads.execute(threads, runFirst);
        }
        task.run();
    }
}
