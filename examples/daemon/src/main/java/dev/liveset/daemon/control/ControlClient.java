package dev.liveset.daemon.control;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Sends a request to the host that runs on this machine. */
public final class ControlClient {
    private ControlClient() {}

    /** Whether a host runs with this state directory. */
    public static boolean isAnswered(Path stateDirectory) {
        return ControlSocket.answers(stateDirectory.toAbsolutePath().resolve(ControlSocket.NAME));
    }

    /**
     * Sends the request and waits for the reply without a time limit. Throws {@link LivesetException} if no host
     * answers.
     */
    public static Reply ask(Path stateDirectory, List<String> words) {
        String line = String.join("\t", words);
        if (words.stream().anyMatch(word -> word.indexOf('\t') >= 0 || word.indexOf('\n') >= 0)) {
            throw new LivesetException(Code.INVALID_CONFIG, "A name must not contain a tab or a line break.");
        }
        Path socket = stateDirectory.toAbsolutePath().resolve(ControlSocket.NAME);
        if (!Files.exists(socket)) {
            throw new LivesetException(
                    Code.INVALID_LOCALHOST_STATE,
                    "Liveset is not running with the state directory " + stateDirectory
                            + ", or you lack permission to read that directory. Use sudo, give another directory with"
                            + " --state-dir, or start the daemon: systemctl start liveset");
        }
        ByteBuffer request = StandardCharsets.UTF_8.encode(line + "\n");
        try (SocketChannel host = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            while (request.hasRemaining()) {
                host.write(request);
            }
            ByteArrayOutputStream reply = new ByteArrayOutputStream();
            Channels.newInputStream(host).transferTo(reply);
            return reply(reply.toString(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new LivesetException(
                    Code.INVALID_LOCALHOST_STATE,
                    "The daemon at " + socket + " does not answer (" + e.getMessage()
                            + "). Use sudo, or check that it is running: systemctl status liveset",
                    e);
        }
    }

    private static Reply reply(String text) throws IOException {
        int end = text.indexOf('\n');
        if (end < 1 || !text.substring(0, end).matches("\\d")) {
            throw new IOException("it closed the connection without a reply");
        }
        return new Reply(text.charAt(0) - '0', text.substring(end + 1).stripTrailing());
    }
}
