package dev.liveset.daemon.control;

import dev.liveset.member.control.SocketServer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Serves requests of tab-separated words on the socket of a state directory. A reply is an exit code and text. */
public final class ControlSocket implements AutoCloseable {
    /** Name of the socket in the state directory. */
    public static final String NAME = SocketServer.NAME;

    private final SocketServer server;

    private ControlSocket(SocketServer server) {
        this.server = server;
    }

    /**
     * Throws {@link LivesetException} on failure, or if another process is using the socket.
     *
     * @param host handles the requests; called concurrently from the socket's threads
     */
    public static ControlSocket open(Path directory, Function<List<String>, Reply> host) {
        return new ControlSocket(SocketServer.open(
                directory,
                request -> host.apply(List.of(request.split("\t", -1))).wire()));
    }

    @Override
    public void close() {
        server.close();
    }
}
