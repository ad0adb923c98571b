package dev.liveset.daemon.control;

import dev.liveset.IoReason;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Accepts requests on a UNIX domain socket that only its owner can use. A request is one line of tab-separated words. A
 * reply is a line with the exit code, followed by text. Each connection has its own thread, because a command can take
 * minutes.
 */
public final class ControlSocket implements AutoCloseable {
    /** Name of the socket in the state directory. */
    public static final String NAME = "control.sock";

    static final int MAX_REQUEST_BYTES = 8192;
    /** Only a list of VMs may be longer than other requests. */
    private static final String LIST_REQUEST = "vm\timport-list\t";

    private static final int MAX_LIST_BYTES = 32 << 20;
    /** The limit is high because a command with {@code --wait} keeps its connection for minutes, even after Ctrl-C. */
    private static final int MAX_CONNECTIONS = 256;
    /** The longest path that Linux takes for a socket. */
    private static final int MAX_PATH_BYTES = 107;

    private static final int REQUEST_SECONDS = 10;

    private final Path socket;
    private final ServerSocketChannel server;
    private final Function<List<String>, Reply> host;
    private final Thread acceptor = daemon("control", this::accept);
    private final Semaphore free = new Semaphore(MAX_CONNECTIONS);

    private ControlSocket(Path socket, ServerSocketChannel server, Function<List<String>, Reply> host) {
        this.socket = socket;
        this.server = server;
        this.host = host;
    }

    /**
     * Opens the socket in this directory, creating the directory if necessary. Throws {@link LivesetException} on
     * failure, or if another process is using the socket.
     *
     * @param host handles the requests; called concurrently from the socket's threads
     */
    public static ControlSocket open(Path directory, Function<List<String>, Reply> host) {
        Path socket = directory.toAbsolutePath().resolve(NAME);
        try {
            if (socket.toString().getBytes(StandardCharsets.UTF_8).length > MAX_PATH_BYTES) {
                throw new IllegalArgumentException("its path is longer than " + MAX_PATH_BYTES + " bytes");
            }
            Files.createDirectories(directory);
            if (Files.exists(socket) && answers(socket)) {
                throw new LivesetException(
                        Code.INVALID_CONFIG,
                        "Another host runs with the state directory " + directory + "; give each host its own.");
            }
            ControlSocket opened = new ControlSocket(socket, bind(socket), host);
            opened.acceptor.start();
            return opened;
        } catch (IOException | IllegalArgumentException e) {
            String reason = e instanceof IOException io ? IoReason.of(io) : e.getMessage();
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The control socket " + socket + " cannot be opened (" + reason
                            + "); give a state directory with a short path that this user may write to.",
                    e);
        }
    }

    /** Binds in a private directory first, so that no other user can connect before the socket has its permissions. */
    private static ServerSocketChannel bind(Path socket) throws IOException {
        Path own = socket.resolveSibling("c");
        Files.createDirectories(own);
        Files.setPosixFilePermissions(own, PosixFilePermissions.fromString("rwx------"));
        Path draft = own.resolve("s");
        Files.deleteIfExists(draft);
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            server.bind(UnixDomainSocketAddress.of(draft));
            Files.setPosixFilePermissions(draft, PosixFilePermissions.fromString("rw-------"));
            Files.move(draft, socket, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
            Files.delete(own);
            return server;
        } catch (IOException | RuntimeException e) {
            server.close();
            throw e;
        }
    }

    static boolean answers(Path socket) {
        try (SocketChannel probe = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return probe.isConnected();
        } catch (IOException e) {
            return false; // A previous process left it behind.
        }
    }

    private void accept() {
        while (server.isOpen()) {
            try {
                SocketChannel client = server.accept();
                if (free.tryAcquire()) {
                    daemon("control-client", () -> serve(client)).start();
                } else {
                    client.close();
                }
            } catch (IOException e) {
                // Closed, or a client that has gone again.
            }
        }
    }

    private void serve(SocketChannel client) {
        try (client) {
            CompletableFuture<Void> asked = new CompletableFuture<>();
            CompletableFuture.delayedExecutor(REQUEST_SECONDS, TimeUnit.SECONDS).execute(() -> {
                if (!asked.isDone()) {
                    close(client);
                }
            });
            String request = line(client);
            asked.complete(null);
            Reply reply = request == null ? new Reply(2, "The request is too long.") : host.apply(words(request));
            ByteBuffer text = StandardCharsets.UTF_8.encode(reply.code() + "\n" + reply.text() + "\n");
            while (text.hasRemaining()) {
                client.write(text);
            }
        } catch (IOException e) {
            // The client has gone.
        } finally {
            free.release();
        }
    }

    private static List<String> words(String request) {
        return List.of(request.split("\t", -1));
    }

    /** The line that the client sends, or null when it is too long. */
    private static String line(SocketChannel client) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_REQUEST_BYTES);
        int end = -1;
        while (end < 0) {
            if (!bytes.hasRemaining()) {
                String start = new String(bytes.array(), 0, LIST_REQUEST.length(), StandardCharsets.UTF_8);
                if (!start.equals(LIST_REQUEST) || bytes.capacity() >= MAX_LIST_BYTES) {
                    return null;
                }
                bytes = ByteBuffer.allocate(2 * bytes.capacity()).put(bytes.flip());
            }
            int from = bytes.position();
            if (client.read(bytes) < 0) {
                throw new IOException("the request has no end");
            }
            for (int at = from; at < bytes.position() && end < 0; at++) {
                end = bytes.get(at) == '\n' ? at : -1;
            }
        }
        return new String(bytes.array(), 0, end, StandardCharsets.UTF_8);
    }

    private static void close(SocketChannel client) {
        try {
            client.close();
        } catch (IOException e) {
            // It is closed.
        }
    }

    private static Thread daemon(String name, Runnable body) {
        Thread thread = new Thread(body, name);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public void close() throws IOException {
        server.close();
        Files.deleteIfExists(socket);
        try {
            // The kernel keeps listening until the thread has left accept().
            acceptor.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
