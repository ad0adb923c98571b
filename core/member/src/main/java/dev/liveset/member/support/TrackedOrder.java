package dev.liveset.member.support;

import dev.liveset.recovery.CommandResult;
import dev.liveset.runtime.VmOrder;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The {@link VmOrder} of a member or a client. */
public final class TrackedOrder extends VmOrder {
    /** Waits until a durable command has been carried out. */
    public interface Wait {
        /** @param mayEndEarly whether to answer as soon as something lasting keeps the VM down */
        CompletableFuture<CommandResult> await(Duration limit, boolean mayEndEarly);
    }

    private static final Duration USUAL = Duration.ofMinutes(3);
    /** A limit that stands for "forever" must still fit into a deadline in nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final CompletableFuture<CommandResult> written;
    private final Wait wait;

    public TrackedOrder(CompletableFuture<CommandResult> written, Wait wait) {
        this.written = written;
        this.wait = wait;
    }

    @Override
    public CompletableFuture<CommandResult> written() {
        return written.copy();
    }

    @Override
    public CompletableFuture<CommandResult> done() {
        return done(USUAL, true);
    }

    @Override
    public CompletableFuture<CommandResult> done(Duration limit) {
        return done(limit, false);
    }

    /** See {@link Wait#await}. */
    public CompletableFuture<CommandResult> done(Duration limit, boolean mayEndEarly) {
        Duration bounded = limit.compareTo(LONGEST) > 0 ? LONGEST : limit;
        return written.thenCompose(result -> result.status() == CommandResult.Status.DONE
                ? wait.await(bounded, mayEndEarly).thenApply(ended -> ended.equals(CommandResult.OK) ? result : ended)
                : CompletableFuture.completedFuture(result));
    }
}
