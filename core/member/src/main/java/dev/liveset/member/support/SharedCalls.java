package dev.liveset.member.support;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits how often costly work runs at once. The callers beyond the limit share the next run, so none gets the result of
 * a run that began before its call. Thread-safe.
 */
public final class SharedCalls<T> {
    private final Tasks tasks;
    private final Supplier<CompletableFuture<T>> work;
    private int free;

    /** Null while no caller waits. */
    private CompletableFuture<T> next;

    public SharedCalls(Tasks tasks, int mostAtOnce, Supplier<CompletableFuture<T>> work) {
        this.tasks = tasks;
        this.work = work;
        free = mostAtOnce;
    }

    /** Returns a future of the caller's own, so that cancelling it affects no other. */
    public CompletableFuture<T> call() {
        synchronized (this) {
            if (free == 0) {
                next = next == null ? new CompletableFuture<>() : next;
                return next.copy();
            }
            free--;
        }
        return run().copy();
    }

    private CompletableFuture<T> run() {
        return CompletableFuture.completedFuture(work)
                .thenCompose(Supplier::get)
                .whenComplete((result, failure) -> onEnd());
    }

    private synchronized void onEnd() {
        if (next == null) {
            free++;
        } else {
            var unused = tasks.publish(tasks.begin(this::run), next);
            next = null;
        }
    }
}
