package dev.liveset.sim.world;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A future that lets virtual time pass while the test waits for it, or for a stage that depends on it. */
public final class VirtualFuture<T> extends CompletableFuture<T> {
    /** Runs the simulation. */
    public interface Time {
        /** Whether this thread runs the simulation. Any other waits for that one. */
        boolean isOnThisThread();

        /** Runs until the future is done, and fails the test if that takes too long. */
        void await(CompletableFuture<?> future);

        /** Runs until the future is done or the limit has passed. */
        void await(CompletableFuture<?> future, Duration limit);
    }

    private final Time time;

    /** Null in a dependent stage, which cannot withdraw the call. */
    private final CompletableFuture<T> call;

    private VirtualFuture(Time time, CompletableFuture<T> call) {
        this.time = time;
        this.call = call;
    }

    static <T> CompletableFuture<T> of(CompletableFuture<T> call, Time time) {
        VirtualFuture<T> future = new VirtualFuture<>(time, call);
        var unused = call.whenComplete((value, failure) -> {
            if (failure == null) {
                future.complete(value);
            } else {
                future.completeExceptionally(failure);
            }
        });
        unused = future.whenComplete((value, failure) -> call.cancel(false));
        return future;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new VirtualFuture<>(time, null);
    }

    @Override
    public boolean cancel(boolean mayInterrupt) {
        return (call == null || call.cancel(mayInterrupt)) && super.cancel(mayInterrupt);
    }

    private boolean needsTime() {
        return !isDone() && time.isOnThisThread();
    }

    @Override
    public T join() {
        if (needsTime()) {
            time.await(this);
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        if (needsTime()) {
            time.await(this);
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        if (!needsTime()) {
            return super.get(timeout, unit);
        }
        time.await(this, Duration.ofNanos(unit.toNanos(timeout)));
        return super.get(0, unit);
    }
}
