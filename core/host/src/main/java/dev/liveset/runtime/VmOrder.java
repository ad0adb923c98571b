package dev.liveset.runtime;

import dev.liveset.Internal;
import dev.liveset.recovery.CommandResult;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/**
 * Tracks a command to start, stop or move a VM. The command is first stored durably ({@link #written}) and then carried
 * out ({@link #done()}). Cancelling either future only ends the wait, so the outcome of the command is then unknown.
 */
@NullMarked
public final class VmOrder {
    private static final Duration USUAL = Duration.ofMinutes(3);
    /** A limit that stands for "forever" must still fit into a deadline in nanoseconds. */
    private static final Duration LONGEST = Duration.ofDays(36_500);

    private final CompletableFuture<CommandResult> written;
    private final Function<Duration, CompletableFuture<CommandResult>> end;
    private final Function<Duration, CompletableFuture<CommandResult>> earlyEnd;

    private VmOrder(
            CompletableFuture<CommandResult> written,
            Function<Duration, CompletableFuture<CommandResult>> end,
            Function<Duration, CompletableFuture<CommandResult>> earlyEnd) {
        this.written = written;
        this.end = end;
        this.earlyEnd = earlyEnd;
    }

    /**
     * Creates an order that another process carries out.
     *
     * @hidden
     */
    @Internal
    public static VmOrder of(
            CompletableFuture<CommandResult> written, Function<Duration, CompletableFuture<CommandResult>> end) {
        return of(written, end, end);
    }

    /**
     * Creates an order whose wait can end early.
     *
     * @param earlyEnd like {@code end}, but answers as soon as something lasting keeps the VM down
     * @hidden
     */
    @Internal
    public static VmOrder of(
            CompletableFuture<CommandResult> written,
            Function<Duration, CompletableFuture<CommandResult>> end,
            Function<Duration, CompletableFuture<CommandResult>> earlyEnd) {
        return new VmOrder(written, end, earlyEnd);
    }

    /**
     * Returns a future that completes with {@code DONE} when the command is durable. From then on, the pool carries out
     * the command even if this host fails. A migration may still fail, or be dropped while it waits for its turn, so
     * check {@link #done} too.
     */
    public CompletableFuture<CommandResult> written() {
        return written.copy();
    }

    /**
     * Like {@link #done(Duration)} with a limit of three minutes. That is enough for a start or a stop, but not for
     * every migration, or for a longer shutdown timeout.
     *
     * <p>An order of {@code Pool.operations()} answers sooner if something lasting is in the way, such as a lack of
     * room or a hypervisor that keeps failing. The result is then {@code UNKNOWN} if the pool keeps trying.
     */
    public CompletableFuture<CommandResult> done() {
        return doneOrStuck(USUAL);
    }

    /**
     * Returns a future that completes with {@code DONE} when the VM has started, stopped or moved as requested. The
     * result is {@code REFUSED} if the VM is no longer going to reach that state, and {@code UNKNOWN} if the VM has not
     * reached it within the limit. Both results include the reason. Neither result cancels the command.
     *
     * <p>For an order of {@code Pool.operations()}, {@code DONE} has a sentence if a stop had to cut the power, or the
     * command has broken a target of the pool.
     */
    public CompletableFuture<CommandResult> done(Duration limit) {
        return await(end, limit);
    }

    /**
     * Like {@link #done()}, with another limit.
     *
     * @hidden
     */
    @Internal
    public CompletableFuture<CommandResult> doneOrStuck(Duration limit) {
        return await(earlyEnd, limit);
    }

    private CompletableFuture<CommandResult> await(
            Function<Duration, CompletableFuture<CommandResult>> wait, Duration limit) {
        Duration bounded = limit.compareTo(LONGEST) > 0 ? LONGEST : limit;
        return written.thenCompose(result -> result.status() == CommandResult.Status.DONE
                ? wait.apply(bounded).thenApply(ended -> ended.equals(CommandResult.OK) ? result : ended)
                : CompletableFuture.completedFuture(result));
    }
}
