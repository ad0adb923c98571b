package dev.liveset.member.control;

import dev.liveset.IoReason;
import dev.liveset.LivesetException;
import dev.liveset.runtime.files.PrivateFiles;
import dev.liveset.runtime.support.DaemonThreads;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Accepts requests on a UNIX domain socket that only its owner can use. A request is one line, and the server closes the
 * connection after its reply. Each connection has its own thread, because a command can take minutes.
 *
 * <p>A client that is slow to send or to read costs only itself: it is cut off after a time limit, and sooner if other
 * clients need its connection or its memory.
 */
public final class SocketServer implements AutoCloseable {
    /** Name of the socket in the state directory. */
    public static final String NAME = "control.sock";

    public static final int MAX_REQUEST_BYTES = 8192;

    /** Only a list of VMs or of migrations may be longer than other requests. */
    private static final Pattern LIST = Pattern.compile("(vm\timport-list|call\t(vm import-list|rebalance apply))\t");

    private static final int MAX_LIST_BYTES = 32 << 20;
    /** The limit is high because a command with {@code --wait} keeps its connection for minutes, even after Ctrl-C. */
    private static final int MAX_CONNECTIONS = 256;
    /** What all unfinished requests and replies may hold together. The newest one is always allowed. */
    private static final long MAX_HELD_BYTES = 48 << 20;
    /** The longest path that Linux takes for a socket. */
    private static final int MAX_PATH_BYTES = 107;

    private static final long TRANSFER_NANOS = 10_000_000_000L;
    private static final long SWEEP_MILLIS = 500;
    private static final int CHUNK_BYTES = 1 << 16;

    /** A request that is being read, or a reply that is being written. */
    private record Transfer(long deadlineNanos, long bytes) {}

    private final Path socket;
    private final ServerSocketChannel server;
    private final Selector selector;
    private final UnaryOperator<String> host;
    private final ExecutorService threads = DaemonThreads.growing("liveset-control-client");
    private final Thread acceptor;
    private final Set<SocketChannel> open = new HashSet<>();
    /** The connections that wait for their client, oldest first. */
    private final Map<SocketChannel, Transfer> transfers = new LinkedHashMap<>();

    private SocketServer(Path socket, UnaryOperator<String> host) throws IOException {
        this.socket = socket;
        this.host = host;
        server = bind(socket);
        selector = Selector.open();
        server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        acceptor = DaemonThreads.start("liveset-control", this::accept);
    }

    /**
     * Opens the socket in this directory, creating the directory if necessary. Throws {@link LivesetException} on
     * failure, or if another process is using the socket.
     *
     * @param host returns the reply to a request; called concurrently from the socket's threads
     */
    public static SocketServer open(Path directory, UnaryOperator<String> host) {
        Path socket = SocketClient.socketIn(directory);
        try {
            if (socket.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
                throw new IllegalArgumentException("its path is longer than " + MAX_PATH_BYTES + " bytes");
            }
            PrivateFiles.createDirectories(directory);
            if (SocketClient.isAnswered(directory)) {
                throw new LivesetException(
                        LivesetException.Code.INVALID_CONFIG,
                        "Another host runs with the state directory " + directory + "; give each host its own.");
            }
            return new SocketServer(socket, host);
        } catch (IOException | IllegalArgumentException e) {
            String reason = e instanceof IOException io ? IoReason.of(io) : e.getMessage();
            throw new LivesetException(
                    LivesetException.Code.INVALID_CONFIG,
                    "The control socket " + socket + " cannot be opened (" + reason
                            + "); give a state directory with a short path that this user may write to.",
                    e);
        }
    }

    /** Binds in a private directory first, so that no other user can connect before the socket has its permissions. */
    private static ServerSocketChannel bind(Path socket) throws IOException {
        Path own = socket.resolveSibling("c");
        PrivateFiles.createDirectories(own);
        Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rwx------"));
        Path draft = own.resolve("s");
        Files.deleteIfExists(draft);
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            server.bind(UnixDomainSocketAddress.of(draft), MAX_CONNECTIONS);
            Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-------"));
            Files.move(draft, socket, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            Files.delete(own);
            return server;
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    private void accept() {
        while (server.isOpen()) {
            try {
                selector.selectedKeys().clear();
                selector.select(SWEEP_MILLIS);
                cutOverdue();
                SocketChannel client = server.accept();
                if (client != null && admit(client)) {
                    DaemonThreads.execute(threads, () -> serve(client));
                }
            } catch (IOException e) {
                // The server is closed, or the process has no file descriptor left.
                LockSupport.parkNanos(server.isOpen() ? TimeUnit.MILLISECONDS.toNanos(SWEEP_MILLIS) : 0);
            }
        }
    }

    private synchronized boolean admit(SocketChannel client) {
        if (open.size() >= MAX_CONNECTIONS) {
            cut(transfers.isEmpty() ? client : transfers.keySet().iterator().next());
        }
        if (client.isOpen()) {
            open.add(client);
            hold(client, 0);
        }
        return client.isOpen();
    }

    /** Records what a transfer holds. Its time limit runs from the first call. */
    private synchronized void hold(SocketChannel client, long bytes) {
        if (!open.contains(client)) {
            return;
        }
        Transfer begun = transfers.get(client);
        transfers.put(
                client, new Transfer(begun == null ? System.nanoTime() + TRANSFER_NANOS : begun.deadlineNanos, bytes));
        long held = transfers.values().stream().mapToLong(Transfer::bytes).sum();
        for (SocketChannel other : held > MAX_HELD_BYTES ? List.copyOf(transfers.keySet()) : List.<SocketChannel>of()) {
            if (held > MAX_HELD_BYTES && !other.equals(client) && transfers.get(other).bytes > MAX_REQUEST_BYTES) {
                held -= transfers.get(other).bytes;
                cut(other);
            }
        }
    }

    /** Returns false if the client was cut off meanwhile. */
    private synchronized boolean endTransfer(SocketChannel client) {
        return transfers.remove(client) != null;
    }

    private synchronized void cutOverdue() {
        long nowNanos = System.nanoTime();
        for (SocketChannel client : List.copyOf(transfers.keySet())) {
            if (nowNanos - transfers.get(client).deadlineNanos >= 0) {
                cut(client);
            }
        }
    }

    private synchronized void cut(SocketChannel client) {
        transfers.remove(client);
        open.remove(client);
        try {
            client.close();
        } catch (IOException e) {
            // It is closed.
        }
    }

    private void serve(SocketChannel client) {
        try {
            String request = read(client);
            if (endTransfer(client)) {
                write(client, request == null ? "2\nThe request is too long." : host.apply(request));
            }
        } catch (IOException e) {
            // The client has gone.
        } finally {
            cut(client);
        }
    }

    /** Returns the line that the client sends, or null if it is too long. */
    private String read(SocketChannel client) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_REQUEST_BYTES);
        while (true) {
            if (bytes.position() == bytes.capacity()) {
                String start = new String(bytes.array(), 0, MAX_REQUEST_BYTES, StandardCharsets.UTF_8);
                if (!LIST.matcher(start).lookingAt() || bytes.capacity() >= MAX_LIST_BYTES) {
                    return null;
                }
                hold(client, 2L * bytes.capacity());
                bytes = ByteBuffer.allocate(2 * bytes.capacity()).put(bytes.flip());
            }
            int from = bytes.position();
            // The JDK copies through a native buffer of the same size, which the thread then keeps.
            if (client.read(bytes.limit(Math.min(bytes.capacity(), from + CHUNK_BYTES))) < 0) {
                throw new IOException("the request has no end");
            }
            for (int at = from; at < bytes.position(); at++) {
                if (bytes.get(at) == '\n') {
                    return new String(bytes.array(), 0, at, StandardCharsets.UTF_8);
                }
            }
        }
    }

    private void write(SocketChannel client, String reply) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap((reply + "\n").getBytes(StandardCharsets.UTF_8));
        hold(client, 2L * bytes.capacity());
        while (bytes.position() < bytes.capacity()) {
            client.write(bytes.limit(Math.min(bytes.capacity(), bytes.position() + CHUNK_BYTES)));
        }
    }

    /** Takes no further requests. Those that are being answered still get their replies. */
    @Override
    public void close() {
        synchronized (server) {
            if (server.isOpen()) { // Otherwise the socket may be the next process's by now.
                stop();
            }
        }
    }

    private void stop() {
        try (selector) {
            server.close();
            selector.wakeup();
            Files.deleteIfExists(socket);
            DaemonThreads.awaitEnd(acceptor, 2 * SWEEP_MILLIS);
        } catch (IOException e) {
            // The next process replaces a socket that is left behind.
        }
        threads.shutdown();
    }
}
