package dev.liveset.io.libvirt.checks;

import dev.liveset.VmId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Runs each check on a thread of its own, so that storage that hangs holds up no other VM's check. A check that outlasts
 * the caller's patience goes on, and a later call gets its result: the machine may just be overloaded. Not thread-safe.
 */
final class SlowChecks<T> {
    /** After one check has met storage at the moment that it began to hang, a second can still name the share. */
    private static final int MOST_OVERDUE = 2;

    /** No load explains that even the second check takes this long. */
    static final long STUCK_NANOS = 120_000_000_000L;

    /** @param input what the check was begun for; null once a later check has ended */
    private record Overdue<T>(Future<T> result, Object input, long begunNanos) {}

    private final Executor threads;
    private final LongSupplier clock;
    private final long patienceNanos;
    /** Oldest first. */
    private final Map<VmId, List<Overdue<T>>> overdue = new HashMap<>();

    SlowChecks(Executor threads, LongSupplier clock, long patienceNanos) {
        this.threads = threads;
        this.clock = clock;
        this.patienceNanos = patienceNanos;
    }

    /**
     * Returns the result of an overdue check of the same input, or else of a new one; empty if there is none yet.
     *
     * @throws IOException if that check has thrown
     */
    Optional<T> run(VmId vm, Object input, Callable<T> check) throws IOException, InterruptedException {
        List<Overdue<T>> checks = overdue.computeIfAbsent(vm, any -> new ArrayList<>());
        try {
            Optional<Future<T>> ended = takeEnded(checks, input);
            if (ended.isEmpty() && checks.size() < MOST_OVERDUE) {
                FutureTask<T> task = new FutureTask<>(check);
                threads.execute(task);
                checks.add(new Overdue<>(task, input, clock.getAsLong()));
                await(task);
                ended = takeEnded(checks, input);
            }
            return ended.isEmpty() ? Optional.empty() : Optional.of(ended.get().get());
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
        } finally {
            overdue.values().removeIf(List::isEmpty);
        }
    }

    private void await(Future<T> task) throws InterruptedException {
        try {
            task.get(patienceNanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            // The caller asks the task itself.
        }
    }

    /** Removes the checks that have ended, and returns the newest of this input. Older ones then count no more. */
    private Optional<Future<T>> takeEnded(List<Overdue<T>> checks, Object input) {
        Optional<Future<T>> newest = Optional.empty();
        for (int at = checks.size() - 1; at >= 0; at--) {
            Overdue<T> check = checks.get(at);
            if (check.result.isDone()) {
                checks.remove(at);
                newest = newest.isEmpty() && input.equals(check.input) ? Optional.of(check.result) : newest;
            } else if (newest.isPresent()) {
                checks.set(at, new Overdue<>(check.result, null, check.begunNanos));
            }
        }
        return newest;
    }

    boolean isOverdue(VmId vm) {
        return overdue.containsKey(vm);
    }

    /** Whether the VM's checks hang for good. */
    boolean isStuck(VmId vm) {
        List<Overdue<T>> checks = overdue.getOrDefault(vm, List.of());
        return checks.size() >= MOST_OVERDUE
                && clock.getAsLong() - checks.get(checks.size() - 1).begunNanos >= STUCK_NANOS;
    }
}
