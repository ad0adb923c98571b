package dev.liveset.member;

import dev.liveset.LivesetException;
import dev.liveset.answers.Refusal;
import dev.liveset.member.control.Line;
import dev.liveset.member.control.Replies;
import dev.liveset.member.control.SocketClient;
import dev.liveset.runtime.support.DaemonThreads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** A client's way to one host. It gives each request a deadline, whatever the transport does. Thread-safe. */
final class Channel {
    static final Duration LIMIT = Duration.ofSeconds(20);

    private static final int MAX_UNDER_WAY = 128;
    private static final String CLOSED = "The client is closed.";

    /** Sends one request to the host, and returns its reply. */
    interface Wire {
        String exchange(String request) throws Exception;
    }

    private final Wire transport;

    /** Runs the transport for the callers, which must get on if it ignores an interrupt. */
    private final ThreadPoolExecutor wire = DaemonThreads.growing("liveset-client-transport");

    private final Semaphore freeWires = new Semaphore(MAX_UNDER_WAY);
    private final Set<FutureTask<?>> underWay = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;
    private volatile ConnectionState state = ConnectionState.UNTRIED;

    Channel(Wire transport) {
        this.transport = transport;
    }

    /** Blocks until the reply has come, or the deadline has passed. */
    String exchange(String request, long deadlineNanos) throws IOException {
        if (isClosed || System.nanoTime() - deadlineNanos >= 0 || !freeWires.tryAcquire()) {
            throw new SocketClient.NotSent(isClosed ? CLOSED : "earlier requests hang", null);
        }
        FutureTask<String> reply = new FutureTask<>(() -> transport.exchange(request));
        underWay.add(reply);
        DaemonThreads.execute(wire, () -> {
            reply.run();
            freeWires.release();
        });
        try {
            String text = reply.get(isClosed ? 0 : deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            state = ConnectionState.CONNECTED;
            return text;
        } catch (ExecutionException e) {
            state = ConnectionState.UNREACHABLE;

            throw e.getCause() instanceof IOException io
                    ? io
                    : new IOException(e.getCause().toString(), e.getCause());
        } catch (TimeoutException | CancellationException e) {
            state = ConnectionState.UNREACHABLE;
            throw new IOException(isClosed ? CLOSED : "no reply in time", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            underWay.remove(reply);
            reply.cancel(true);
        }
    }

    <T> T ask(String request, Function<List<Line>, T> reader, long deadlineNanos) throws IOException {
        String reply = exchange(request, deadlineNanos);
        try {
            return reader.apply(Replies.parse(reply));
        } catch (IOException e) {
            state = ConnectionState.UNREACHABLE;
            throw e;
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            state = ConnectionState.UNREACHABLE;
            throw new IOException("the reply is malformed: " + e.getMessage(), e);
        }
    }

    static LivesetException silent(IOException e) {
        return new LivesetException(
                LivesetException.Code.INVALID_LOCALHOST_STATE, Refusal.NO_ANSWER.of(e.getMessage()), e);
    }

    static long deadline(Duration limit) {
        return System.nanoTime() + limit.toNanos();
    }

    static LivesetException lost(IOException e) {
        return LivesetException.outcomeUnknown(Refusal.ANSWER_LOST.of(e.getMessage()));
    }

    ConnectionState state() {
        return isClosed ? ConnectionState.CLOSED : state;
    }

    boolean isClosed() {
        return isClosed;
    }

    void close() {
        isClosed = true;
        underWay.forEach(reply -> reply.cancel(true));
        wire.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
    }
}
