package dev.liveset.io.storage;

import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs the I/O of a storage check on separate threads, because hanging storage can block a thread forever. */
final class CheckThreads {
    private static final long PAUSE_MILLIS = 5;

    private final long patienceNanos;

    /** @param patienceNanos after which a request counts as one that hangs */
    CheckThreads(long patienceNanos) {
        this.patienceNanos = patienceNanos;
    }

    /** Runs one participant for each place for the given time. Throws {@link TimeoutException} if a request hangs. */
    List<CheckParticipant> take(Callable<StatefileVdi> storage, int[] places, long nanos)
            throws IOException, InterruptedException, TimeoutException {
        long end = System.nanoTime() + nanos;
        List<CompletableFuture<CheckParticipant>> participants = new ArrayList<>();
        for (int place : places) {
            long runId = System.currentTimeMillis() * 2 + place;
            participants.add(begin(() -> take(storage, place, runId, end)));
        }
        List<CheckParticipant> done = new ArrayList<>();
        for (CompletableFuture<CheckParticipant> participant : participants) {
            done.add(await(participant, Math.max(0, end - System.nanoTime()) + patienceNanos));
        }
        return done;
    }

    private static CheckParticipant take(Callable<StatefileVdi> storage, int place, long runId, long end)
            throws Exception {
        try (StatefileVdi vdi = storage.call()) {
            CheckParticipant participant = new CheckParticipant(vdi, place, runId, System::nanoTime);
            // At least one round, even if opening the storage has taken all of the time.
            do {
                participant.step();
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            } while (System.nanoTime() - end < 0);
            return participant;
        }
    }

    /** Runs one operation that may hang. */
    <T> T once(Callable<T> work) throws IOException, InterruptedException, TimeoutException {
        return await(begin(work), patienceNanos);
    }

    private static <T> CompletableFuture<T> begin(Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Thread thread = new Thread(
                () -> {
                    try {
                        result.complete(work.call());
                    } catch (Exception e) {
                        result.completeExceptionally(e);
                    }
                },
                "storage-check");
        thread.setDaemon(true);
        thread.start();
        return result;
    }

    private static <T> T await(CompletableFuture<T> work, long nanos)
            throws IOException, InterruptedException, TimeoutException {
        try {
            return work.get(nanos, TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof IOException io) {
                throw io;
            }
            throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e.getCause());
        }
    }
}
