package dev.liveset.daemon.commands;

import dev.liveset.LivesetException;
import dev.liveset.daemon.control.Reply;
import dev.liveset.daemon.status.NewsText;
import dev.liveset.daemon.support.PlainText;
import dev.liveset.recovery.CommandResult;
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
            if (e.getCause() instanceof LivesetException refusal) {
                return Reply.refused(PlainText.of(NewsText.of(CommandResult.refused(refusal.getMessage()))));
            }
            throw e;
        }
    }
}
