package dev.liveset.member;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Waits for events in a member's journal, which wakes it. */
final class JournalNews {
    private JournalNews() {}

    /** Completes with true when the condition holds, or with false after the time that a request may wait. */
    static CompletableFuture<Boolean> await(Journal.Source journal, BooleanSupplier hasNews) {
        Background background = journal.background();
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        Runnable check = () -> background.schedule(0, () -> {
            if (!result.isDone() && hasNews.getAsBoolean()) {
                result.complete(true);
            }
        });
        journal.onEvents(check, () -> !result.isDone());
        check.run();
        background.schedule(Requests.WAIT.toNanos(), () -> result.complete(false));
        return result;
    }
}
