package dev.liveset.member.support;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/** The future of an application's call. It can be cancelled only until the call begins to have an effect. */
public final class Call<T> extends CompletableFuture<T> {
    private enum Progress {
        OPEN,
        COMMITTED,
        CANCELLED
    }

    private final AtomicReference<Progress> progress = new AtomicReference<>(Progress.OPEN);

    /** Call this before each effect. Returns false if the application has given up before the first one. */
    public boolean commit() {
        progress.compareAndSet(Progress.OPEN, isDone() ? Progress.CANCELLED : Progress.COMMITTED);
        return progress.get() == Progress.COMMITTED;
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        progress.compareAndSet(Progress.OPEN, Progress.CANCELLED);
        return progress.get() == Progress.CANCELLED && super.cancel(mayInterrupt);
    }
}
