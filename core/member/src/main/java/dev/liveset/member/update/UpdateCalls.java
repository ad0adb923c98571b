package dev.liveset.member.update;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.answers.Refusal;
import dev.liveset.member.HostView;
import dev.liveset.member.Member;
import dev.liveset.member.Patcher;
import dev.liveset.member.Pool;
import dev.liveset.member.PoolView;
import dev.liveset.member.support.Background;
import dev.liveset.member.support.Tasks;
import dev.liveset.member.view.SeenHost;
import dev.liveset.member.view.SeenPool;
import dev.liveset.recovery.CommandResult;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The blocking calls of a rolling update. They outlast a change of the master and the restart of a host's process. All
 * waiting is done on the pool's futures, so that the test kit can let virtual time pass.
 */
public final class UpdateCalls {
    private static final int PATIENCE_SECONDS = 120;
    private static final int VIEW_SECONDS = 30;
    private static final int CALL_SECONDS = 600;

    final Pool pool;

    /** The only host through which the pool is reached. It sees nothing while it is out. */
    private UUID ownHost;

    private long waitedSeconds;

    public UpdateCalls(Pool pool) {
        this.pool = pool;
    }

    static LivesetException failure(String sentence) {
        return new LivesetException(LivesetException.Code.INVALID_LOCALHOST_STATE, sentence);
    }

    static SeenHost host(UUID id, PoolView view) {
        return ((SeenPool) view)
                .seenHost(id)
                .orElseThrow(() -> Refusal.NO_HOST.of(id).failure(LivesetException.Code.INVALID_LOCALHOST_STATE));
    }

    /** Calls the application's {@link Patcher}. */
    static <T> T ask(Callable<T> patcher) throws InterruptedException {
        try {
            return patcher.call();
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            String why = Objects.requireNonNullElse(e.getMessage(), e.toString());
            throw new LivesetException(
                    LivesetException.Code.INVALID_LOCALHOST_STATE, why.endsWith(".") ? why : why + ".", e);
        }
    }

    Background background() {
        return ((Background.Source) pool.journal()).background();
    }

    /** Known from the first view on. */
    boolean isOwn(UUID host) {
        return host.equals(ownHost);
    }

    /** Returns how long the update has waited so far, without the time that the answers took. */
    long waitedSeconds() {
        return waitedSeconds;
    }

    void pause(int seconds) throws InterruptedException {
        var unused = within(background().forApplication(new CompletableFuture<>()), seconds);
    }

    /** Returns empty if the future is not done in time, and throws its failure. */
    <T> Optional<T> within(CompletableFuture<T> future, int seconds) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        try {
            return Optional.of(future.get(seconds, TimeUnit.SECONDS));
        } catch (TimeoutException e) {
            waitedSeconds += seconds;
            return Optional.empty();
        } catch (ExecutionException e) {
            throw Tasks.cause(e.getCause()) instanceof LivesetException known ? known : failure(e.getMessage());
        }
    }

    /** Returns a current view, or the stale one of the own host in maintenance. */
    SeenPool view() throws InterruptedException {
        SeenPool view = (SeenPool) repeat(pool::view, VIEW_SECONDS, seen -> !seen.isStale() || isOwnAndOut(seen));
        if (view.isStale() && !isOwnAndOut(view)) {
            throw failure("The pool cannot be seen. " + view.whyStale().orElseThrow());
        }
        ownHost = hasOneHost() ? view.observer() : null;
        return view;
    }

    private boolean hasOneHost() {
        return pool instanceof Member || UpdateNotes.of(pool.operations()).isClientOfOneHost();
    }

    private boolean isOwnAndOut(PoolView view) {
        return hasOneHost()
                && view.host(view.observer())
                        .filter(host -> host.state() == HostView.State.MAINTENANCE)
                        .isPresent();
    }

    /** Takes views until one is as wanted, or the time is up. Returns the last. */
    SeenPool viewUntil(int seconds, Predicate<SeenPool> isWanted) throws InterruptedException {
        long end = waitedSeconds + seconds;
        SeenPool view = view();
        while (!isWanted.test(view) && waitedSeconds < end) {
            pause(1);
            view = view();
        }
        return view;
    }

    /** Gives a command that may be repeated. */
    CommandResult command(Supplier<CompletableFuture<CommandResult>> command) throws InterruptedException {
        return repeat(
                command,
                CALL_SECONDS,
                result -> result.status() != CommandResult.Status.UNKNOWN && !mayPass(result.reason()));
    }

    <T> T question(Supplier<CompletableFuture<T>> question) throws InterruptedException {
        return repeat(question, CALL_SECONDS, any -> true);
    }

    private <T> T repeat(Supplier<CompletableFuture<T>> call, int seconds, Predicate<T> isFinal)
            throws InterruptedException {
        long end = waitedSeconds + PATIENCE_SECONDS;
        while (true) {
            try {
                T answer = within(call.get(), seconds)
                        .orElseThrow(() -> LivesetException.outcomeUnknown("The pool does not answer."));
                if (isFinal.test(answer) || waitedSeconds >= end) {
                    return answer;
                }
            } catch (LivesetException e) {
                if (waitedSeconds >= end || !e.isOutcomeUnknown() && !mayPass(e.reason())) {
                    throw e;
                }
            }
            pause(1);
        }
    }

    /** A closed client, or a member that has ended, will not answer later either. */
    private boolean mayPass(Reason reason) {
        return (reason == Reason.BUSY || reason == Reason.UNREACHABLE)
                && !background().hasEnded();
    }
}
