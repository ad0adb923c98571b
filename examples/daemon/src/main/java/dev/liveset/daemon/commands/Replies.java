package dev.liveset.daemon.commands;

import dev.liveset.LivesetException;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.support.PlainText;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Turns the outcome of a call to the member into a reply. */
final class Replies {
    private Replies() {}

    /** Waits for the call. */
    static <T> Reply to(CompletableFuture<T> call, Function<T, Reply> done) {
        try {
            return done.apply(call.join());
        } catch (CompletionException e) {
            return refusal(e);
        }
    }

    static Reply refusal(CompletionException failure) {
        if (failure.getCause() instanceof LivesetException refusal) {
            return Reply.refused(PlainText.of(refusal.getMessage()));
        }
        throw failure;
    }
}
