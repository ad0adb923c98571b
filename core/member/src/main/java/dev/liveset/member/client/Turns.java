package dev.liveset.member.client;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.member.support.Tasks;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Answers costly questions a few at a time and in their order, because each takes megabytes in a large pool. Thread-safe. */
final class Turns {
    private static final int MOST_AT_ONCE = 4;
    private static final int MOST_WAITING = 256;

    private final Tasks tasks;
    private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
    private int running;

    Turns(Tasks tasks) {
        this.tasks = tasks;
    }

    /** Throws {@link LivesetException} if too many wait. */
    <T> CompletableFuture<T> take(Supplier<CompletableFuture<T>> work) {
        return nextTurn().thenCompose(any -> tasks.begin(work)).whenComplete((result, failure) -> passOn());
    }

    private synchronized CompletableFuture<Void> nextTurn() {
        if (running < MOST_AT_ONCE) {
            running++;
            return CompletableFuture.completedFuture(null);
        } else if (waiting.size() == MOST_WAITING) {
            throw LivesetException.refused(Reason.BUSY, "The host has too many questions to answer. Try again.", null);
        }
        CompletableFuture<Void> turn = new CompletableFuture<>();
        waiting.add(turn);
        return turn;
    }

    private synchronized void passOn() {
        if (waiting.isEmpty()) {
            running--;
        } else {
            waiting.remove().complete(null);
        }
    }
}
