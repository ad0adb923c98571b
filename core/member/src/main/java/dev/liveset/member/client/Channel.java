package dev.liveset.member.client;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.answers.Refusal;
import dev.liveset.member.ConnectionState;
import dev.liveset.member.control.Line;
import dev.liveset.member.control.Replies;
import dev.liveset.member.control.SocketClient;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A client's way to one host. It gives each request a deadline, whatever the transport does, and takes no reply from
 * another pool. Thread-safe.
 */
public final class Channel {
    public static final Duration LIMIT = Duration.ofSeconds(20);

    /** For a request that waits for news, with a small reply. */
    static final Duration WAIT_LIMIT = Requests.WAIT.plusSeconds(2);

    static final int MAX_WAITING = 20_000;

    private static final String PROBE = Requests.call(Line.of("host id"));
    private static final int MAX_UNDER_WAY = 128;
    private static final String CLOSED = "The client is closed.";

    /** Sends one request to the host, and returns its reply. */
    public interface Wire {
        String exchange(String request) throws Exception;
    }

    /** The host belongs to another pool than the client's. */
    private static final class OtherPool extends IOException {
        private static final long serialVersionUID = 1L;

        private final String theirName;

        OtherPool(String message, String theirName) {
            super(message);
            this.theirName = theirName;
        }

        OtherPool(PoolIdentity ours, PoolIdentity theirs) {
            this(
                    Refusal.OTHER_POOL
                            .of(
                                    ours.name(),
                                    ours.name().equals(theirs.name())
                                            ? "another pool of that name. If the statefile was formatted again, create a new client."
                                            : "the pool '" + theirs.name() + "'. Check the client's hosts.")
                            .sentence(),
                    theirs.name());
        }
    }

    private final String name;

    /** The client's pool, which the first reply of any of its hosts may settle. */
    private final AtomicReference<PoolIdentity> pool;

    private final ClientThreads threads;
    private final OpenResults results;

    /** A request that must go to this host has these threads, so that the host's silence holds up no other. */
    private final ThreadPoolExecutor followUps =
            DaemonThreads.pool("liveset-client-follow-ups", CommandLanes.MOST_AT_ONCE, MAX_WAITING);

    private volatile Wire transport;

    /** Runs the transport for the callers, which must get on if it ignores an interrupt. */
    private final ThreadPoolExecutor wire = DaemonThreads.growing("liveset-client-transport");

    private final Semaphore freeWires = new Semaphore(MAX_UNDER_WAY);
    private final Set<FutureTask<?>> underWay = ConcurrentHashMap.newKeySet();
    private volatile ConnectionState state = ConnectionState.UNTRIED;
    private volatile boolean isInPool;

    /** The other pool that was last warned of. */
    private volatile PoolIdentity warnedOf = PoolIdentity.UNKNOWN;

    Channel(String name, AtomicReference<PoolIdentity> pool, ClientThreads threads) {
        this.name = name;
        this.pool = pool;
        this.threads = threads;
        results = new OpenResults(this, threads);
    }

    /** An inventory may return a new transport for the same host each time. */
    void use(Wire newest) {
        transport = newest;
    }

    String name() {
        return name;
    }

    OpenResults results() {
        return results;
    }

    Executor followUps() {
        return followUps;
    }

    /** Blocks until the reply has come, or the deadline has passed. */
    String exchange(String request, long deadlineNanos) throws IOException {
        if (isClosed() || System.nanoTime() - deadlineNanos >= 0 || !freeWires.tryAcquire()) {
            throw new SocketClient.NotSent(isClosed() ? CLOSED : "earlier requests hang", null);
        }
        FutureTask<String> reply = new FutureTask<>(() -> transport.exchange(request));
        underWay.add(reply);
        DaemonThreads.execute(wire, () -> {
            reply.run();
            freeWires.release();
        });
        try {
            String text = reply.get(isClosed() ? 0 : deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            state = ConnectionState.CONNECTED;
            return text;
        } catch (ExecutionException e) {
            state = ConnectionState.UNREACHABLE;
            throw failureOfTransport(e.getCause());
        } catch (TimeoutException | CancellationException e) {
            state = ConnectionState.UNREACHABLE;
            throw new IOException(isClosed() ? CLOSED : "no reply in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            underWay.remove(reply);
            reply.cancel(true);
        }
    }

    /** Words what a transport has thrown. A wrapped {@code NotSent} proves nothing, since the transport may have retried. */
    private static IOException failureOfTransport(Throwable thrown) {
        if (thrown instanceof IOException io && (io.getMessage() != null || io instanceof SocketClient.NotSent)) {
            return io;
        }
        boolean isWrapper = thrown instanceof ExecutionException || thrown instanceof CompletionException;
        Throwable cause = isWrapper && thrown.getCause() != null ? thrown.getCause() : thrown;
        // A client that relays the request has put its own cause into a whole sentence.
        return cause instanceof LivesetException relayed && relayed.getCause() instanceof IOException silence
                ? new IOException(silence.getMessage(), thrown)
                : new IOException(cause.toString(), thrown);
    }

    <T> T ask(String request, Function<List<Line>, T> reader, long deadlineNanos) throws IOException {
        return ask(request, reader, any -> true, deadlineNanos);
    }

    /** @param settlesPool whether a client that has no pool yet takes that of this reply */
    private <T> T ask(
            String request, Function<List<Line>, T> reader, Predicate<List<Line>> settlesPool, long deadlineNanos)
            throws IOException {
        try {
            List<Line> lines = Replies.parse(exchange(pool.get().addTo(request), deadlineNanos));
            if (!PoolIdentity.ends(lines)) {
                throw new IllegalArgumentException("it does not name its pool");
            }
            requireOurPool(lines, settlesPool.test(lines));
            return reader.apply(lines.subList(0, lines.size() - 1));
        } catch (IOException e) {
            throw failed(e);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw failed(new IOException("the reply is malformed: " + e.getMessage(), e));
        }
    }

    private IOException failed(IOException e) {
        state = ConnectionState.UNREACHABLE;
        return e;
    }

    private void requireOurPool(List<Line> reply, boolean settlesPool) throws IOException {
        PoolIdentity theirs = PoolIdentity.inReply(reply);
        PoolIdentity ours = settlesPool ? pool.updateAndGet(known -> known.completedBy(theirs)) : pool.get();
        if (ours.contradicts(theirs)) {
            OtherPool failure = new OtherPool(ours, theirs);
            if (!theirs.equals(warnedOf)) {
                warnedOf = theirs;
                threads.log()
                        .warn(
                                "The client of the pool '{}' (generation {}) does not use its host {}, which belongs to the pool"
                                        + " '{}' (generation {}). Remove that host from the client's list.",
                                ours.name(),
                                ours.generation().isEmpty() ? "unknown" : ours.generation(),
                                name,
                                theirs.name(),
                                theirs.generation().isEmpty() ? "unknown" : theirs.generation());
            }
            throw PoolIdentity.isRefusal(reply) ? new SocketClient.NotSent(failure.getMessage(), failure) : failure;
        }
    }

    /** Returns whether the host is in the liveset. Throws if it is silent, or belongs to another pool. */
    boolean probe(long deadlineNanos) throws IOException {
        return probe(deadlineNanos, hello -> !hello.flag("out"));
    }

    /** Returns the refusal of a command if the host belongs to another pool than those that have answered before. */
    CompletableFuture<Optional<SocketClient.NotSent>> objection(long deadlineNanos) {
        return CompletableFuture.supplyAsync(
                () -> awaitObjection(deadlineNanos), task -> DaemonThreads.execute(wire, task));
    }

    private Optional<SocketClient.NotSent> awaitObjection(long deadlineNanos) {
        try {
            var unused = probe(deadlineNanos, any -> true);
        } catch (IOException | LivesetException e) {
            if ((e instanceof SocketClient.NotSent ? e.getCause() : e) instanceof OtherPool other) {
                String why = Refusal.MIXED_POOLS
                        .of(pool.get().name(), other.theirName)
                        .sentence();
                return Optional.of(new SocketClient.NotSent(why, new OtherPool(why, other.theirName)));
            }
        }
        return Optional.empty();
    }

    private boolean probe(long deadlineNanos, Predicate<Line> settlesPool) throws IOException {
        Line hello = ask(PROBE, lines -> lines.get(0), lines -> settlesPool.test(lines.get(0)), deadlineNanos);
        isInPool = !hello.flag("out");
        return isInPool;
    }

    /** Returns what the last {@link #probe} has found. */
    boolean isInPool() {
        return isInPool;
    }

    static boolean isOtherPool(Throwable failure) {
        return failure != null && (failure instanceof OtherPool || isOtherPool(failure.getCause()));
    }

    public static LivesetException silent(IOException e) {
        return new LivesetException(
                LivesetException.Code.INVALID_LOCALHOST_STATE,
                Reason.UNREACHABLE,
                isOtherPool(e)
                        ? e.getMessage()
                        : Refusal.NO_ANSWER.of(e.getMessage()).sentence(),
                e);
    }

    public static long deadline(Duration limit) {
        return System.nanoTime() + limit.toNanos();
    }

    static LivesetException lost(IOException e) {
        return LivesetException.outcomeUnknown(
                Reason.UNREACHABLE, Refusal.ANSWER_LOST.of(e.getMessage()).sentence(), e);
    }

    ConnectionState state() {
        return isClosed() ? ConnectionState.CLOSED : state;
    }

    boolean isClosed() {
        return threads.hasEnded();
    }

    void close() {
        underWay.forEach(reply -> reply.cancel(true));
        wire.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        followUps.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
    }
}
