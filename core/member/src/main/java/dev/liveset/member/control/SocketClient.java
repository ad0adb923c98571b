package dev.liveset.member.control;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Sends one request to a {@link SocketServer}. */
public final class SocketClient {
    private static final int MAX_REPLY_BYTES = 256 << 20;
    private static final long RETRY_NANOS = 10_000_000;

    /** No server has accepted the connection, so the request has no effect. */
    public static final class NotSent extends IOException {
        private static final long serialVersionUID = 1L;

        public NotSent(String why, Throwable cause) {
            super(why, cause);
        }
    }

    private SocketClient() {}

    public static Path socketIn(Path directory) {
        return directory.toAbsolutePath().resolve(SocketServer.NAME);
    }

    /** Whether a process listens there. One that has died leaves its socket behind. */
    public static boolean isAnswered(Path directory) {
        try (SocketChannel probe = connect(directory)) {
            return probe.isOpen();
        } catch (IOException e) {
            return isQueueFull(e);
        }
    }

    /** The server's queue of connections fills up while it is frozen, and for a moment if many clients come at once. */
    private static boolean isQueueFull(IOException e) {
        return String.valueOf(e.getMessage()).contains("temporarily unavailable");
    }

    private static SocketChannel connect(Path directory, long deadlineNanos) throws IOException {
        while (true) {
            try {
                return connect(directory);
            } catch (NotSent e) {
                if (!isQueueFull(e)
                        || System.nanoTime() - deadlineNanos > 0
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Does not block, even if the server is frozen. */
    private static SocketChannel connect(Path directory) throws IOException {
        SocketChannel server = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            server.configureBlocking(false);
            if (!server.connect(UnixDomainSocketAddress.of(socketIn(directory))) && !server.finishConnect()) {
                throw new IOException("it takes no connections");
            }
            return server;
        } catch (IOException e) {
            server.close();
            throw new NotSent(e.getMessage(), e);
        }
    }

    /** Returns all that the server has sent when it closes the connection. An interrupt ends the wait too. */
    public static String ask(Path directory, String request, Duration limit) throws IOException {
        long deadlineNanos = System.nanoTime() + limit.toNanos();
        try (SocketChannel server = connect(directory, deadlineNanos);
                Selector selector = Selector.open()) {
            SelectionKey key = server.register(selector, SelectionKey.OP_WRITE);
            ByteBuffer bytes = StandardCharsets.UTF_8.encode(request + "\n");
            while (server.write(bytes) >= 0 && bytes.hasRemaining()) {
                await(selector, deadlineNanos, limit);
            }
            key.interestOps(SelectionKey.OP_READ);
            ByteArrayOutputStream reply = new ByteArrayOutputStream();
            ByteBuffer part = ByteBuffer.allocate(1 << 16);
            for (int read = 0; read >= 0; read = server.read(part.clear())) {
                reply.write(part.array(), 0, read);
                if (reply.size() > MAX_REPLY_BYTES) {
                    throw new IOException("its reply has no end");
                }
                await(selector, deadlineNanos, limit);
            }
            return reply.toString(StandardCharsets.UTF_8);
        }
    }

    private static void await(Selector selector, long deadlineNanos, Duration limit) throws IOException {
        long leftMillis = TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime());
        if (leftMillis <= 0 || Thread.currentThread().isInterrupted()) {
            throw new IOException(leftMillis <= 0 ? "no reply within " + limit.toSeconds() + " s" : "interrupted");
        }
        selector.selectedKeys().clear();
        selector.select(leftMillis);
    }
}
