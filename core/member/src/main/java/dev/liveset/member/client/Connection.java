package dev.liveset.member.client;

import dev.liveset.LivesetException;
import dev.liveset.answers.Refusal;
import dev.liveset.member.control.Line;
import dev.liveset.member.control.SocketClient;
import dev.liveset.member.support.Call;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A client's calls to its host, each with a deadline. A command is first sent, which the host acknowledges at once with
 * a ticket, and its result is then fetched. So none waits for the end of another. {@link CommandLanes} keeps
 * their order.
 */
public final class Connection {
    public static final Duration LIMIT = Channel.LIMIT;

    private static final int THREADS = 16;
    private static final int MAX_WAITING = Channel.MAX_WAITING;
    private static final int WAIT_ATTEMPTS = 3;
    private static final long WAIT_PAUSE_NANOS = 250_000_000L;

    /** When a host last accepted a command. The limit for a queued one counts from then, because a busy host is no dead one. */
    private volatile long acceptedNanos = System.nanoTime();

    private final Channels channels;
    private final ClientThreads callbacks;
    private final ThreadPoolExecutor sender = DaemonThreads.growing("liveset-client-commands");
    private final CommandLanes lanes = new CommandLanes(sender);
    private final ThreadPoolExecutor results = DaemonThreads.pool("liveset-client-results", THREADS, MAX_WAITING);
    private final ThreadPoolExecutor questions = DaemonThreads.pool("liveset-client-questions", THREADS, MAX_WAITING);

    public Connection(Channels channels, ClientThreads callbacks) {
        this.channels = channels;
        this.callbacks = callbacks;
    }

    ClientThreads threads() {
        return callbacks;
    }

    public Channels channels() {
        return channels;
    }

    /** Asks a question on this thread. */
    <T> T await(Channels.Question<T> question) {
        return await(question, Channel.deadline(LIMIT));
    }

    public <T> T await(Line.Builder request, Function<List<Line>, T> reader, Duration limit) {
        long deadlineNanos = Channel.deadline(limit);
        return await(host -> host.ask(Requests.call(request), reader, deadlineNanos), deadlineNanos);
    }

    private <T> T await(Channels.Question<T> question, long deadlineNanos) {
        try {
            return channels.ask(question, deadlineNanos);
        } catch (IOException e) {
            throw Channel.silent(e);
        }
    }

    public <T> CompletableFuture<T> ask(String request, Function<List<Line>, T> reader, Duration limit) {
        long deadlineNanos = Channel.deadline(limit);
        return later(() -> channels.ask(host -> host.ask(request, reader, deadlineNanos), deadlineNanos));
    }

    public CompletableFuture<String> exchange(String request, Duration limit) {
        long deadlineNanos = Channel.deadline(limit);
        return later(() -> channels.first().exchange(request, deadlineNanos));
    }

    private <T> CompletableFuture<T> later(Callable<T> question) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        execute(questions, answer, () -> {
            try {
                answer.complete(question.call());
            } catch (Exception e) {
                answer.completeExceptionally(e instanceof IOException io ? Channel.silent(io) : e);
            }
        });
        return answer.whenCompleteAsync((value, failure) -> {}, callbacks);
    }

    private static void execute(Executor threads, CompletableFuture<?> result, Runnable task) {
        try {
            threads.execute(() -> {
                try {
                    task.run();
                } catch (RuntimeException | Error e) {
                    result.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(
                    threads instanceof ExecutorService service && service.isShutdown()
                            ? Channel.silent(new SocketClient.NotSent("the client is closed", e))
                            : Refusal.TOO_MANY_COMMANDS.of().failure(LivesetException.Code.INVALID_LOCALHOST_STATE));
        }
    }

    /** Sends a command after the earlier ones of its lane. */
    public Sent command(Line.Builder request) {
        CommandLanes.Lane lane = CommandLanes.Lane.of(request.build());
        return send(request, new Sent(null), task -> lanes.add(lane, task));
    }

    private Sent send(Line.Builder request, Sent sent, Executor thread) {
        String text = Requests.call(request);
        long givenNanos = System.nanoTime();
        execute(thread, sent.ticket, () -> {
            long sinceNanos = acceptedNanos - givenNanos > 0 ? acceptedNanos : givenNanos;
            sent.send(text, sinceNanos + 2 * LIMIT.toNanos());
        });
        return sent;
    }

    /** A command on its way. */
    public final class Sent {
        final CompletableFuture<String> ticket = new CompletableFuture<>();
        private final Call<Void> withdrawal = new Call<>();
        private final CompletableFuture<Void> abandoned = new CompletableFuture<>();

        /** Null until a host is chosen. */
        private volatile Channel channel;

        private Sent(Channel channel) {
            this.channel = channel;
        }

        /** Sends a wait for this command to the host that has its ticket. It changes nothing, so a lost one is repeated. */
        Sent followWith(Line.Builder request) {
            return Connection.this.send(request, new Sent(channel), channel.followUps());
        }

        Channel channel() {
            return channel;
        }

        boolean isAccepted() {
            return ticket.isDone() && !ticket.isCompletedExceptionally();
        }

        /** Stops asking for the result, and withdraws the command if it has not been sent. */
        void abandon() {
            withdrawal.cancel(false);
            abandoned.complete(null);
        }

        private void send(String request, long sendByNanos) {
            int attempts = channel == null ? 1 : WAIT_ATTEMPTS;
            try {
                if (channel == null) {
                    channel = channels.chooseForCommand(sendByNanos);
                }
                if (!withdrawal.commit() || System.nanoTime() - sendByNanos >= 0) {
                    throw new SocketClient.NotSent("earlier requests hang", null);
                }
                ticket.complete(askForTicket(request, attempts, sendByNanos));
                acceptedNanos = System.nanoTime();
            } catch (SocketClient.NotSent e) {
                ticket.completeExceptionally(Channel.silent(e));
            } catch (IOException e) {
                ticket.completeExceptionally(Channel.lost(e));
            }
        }

        private String askForTicket(String request, int attempts, long sendByNanos) throws IOException {
            try {
                return channel.ask(request, lines -> lines.get(0).required("ticket"), Channel.deadline(LIMIT));
            } catch (IOException e) {
                if (attempts == 1 || channel.isClosed() || System.nanoTime() - sendByNanos >= 0) {
                    throw e;
                }
                LockSupport.parkNanos(WAIT_PAUSE_NANOS);
                return askForTicket(request, attempts - 1, sendByNanos);
            }
        }

        /**
         * Returns the application's future, which it can cancel until the command is sent.
         *
         * @param unanswered gives the result, or throws, if the command was not sent or its outcome is unknown
         */
        public <T> CompletableFuture<T> outcome(
                Function<List<Line>, T> reader, Function<LivesetException, T> unanswered) {
            CompletableFuture<T> outcome = new CompletableFuture<>() {
                @Override
                public boolean cancel(boolean mayInterrupt) {
                    return withdrawal.cancel(false) && super.cancel(mayInterrupt);
                }
            };
            CompletableFuture<T> fetched = new CompletableFuture<>();
            var unused = ticket.whenComplete((number, failure) -> {
                if (failure == null) {
                    execute(results, fetched, () -> channel.results().fetch(number, reader, fetched));
                    var unusedToo = abandoned.thenRun(() -> fetched.cancel(false));
                } else {
                    fetched.completeExceptionally(failure);
                }
            });
            var unusedToo = fetched.whenCompleteAsync(
                    (value, failure) -> {
                        try {
                            outcome.complete(failure == null ? value : unanswered.apply(unansweredOrThrow(failure)));
                        } catch (RuntimeException | Error e) {
                            outcome.completeExceptionally(e);
                        }
                    },
                    callbacks);
            return outcome;
        }
    }

    /** Throws a failure that the host itself has reported. */
    private static LivesetException unansweredOrThrow(Throwable failure) {
        if (failure instanceof LivesetException e && (e.isOutcomeUnknown() || e.getCause() instanceof IOException)) {
            return e;
        }
        throw failure instanceof RuntimeException e ? e : new CompletionException(failure);
    }

    boolean isClosed() {
        return callbacks.hasEnded();
    }

    /** The threads stay until they are idle, because they still complete the futures. */
    public void close() {
        callbacks.close();
        channels.close();
        Stream.of(sender, results, questions).forEach(pool -> pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS));
    }
}
