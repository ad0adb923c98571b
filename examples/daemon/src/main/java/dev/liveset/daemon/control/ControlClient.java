package dev.liveset.daemon.control;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.member.control.SocketClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Sends a request to the host that runs on this machine. */
public final class ControlClient {
    /** Commands end by limits of their own, but one for many VMs, or a change of the timings, can take this long. */
    private static final Duration COMMAND_LIMIT = Duration.ofHours(12);

    private static final Duration QUESTION_LIMIT = Duration.ofSeconds(90);
    private static final Set<Verb> QUESTIONS = EnumSet.of(
            Verb.STATUS,
            Verb.WHY,
            Verb.FATE,
            Verb.EVENTS,
            Verb.PROGRESS,
            Verb.VM_LIST,
            Verb.VM_SHOW,
            Verb.VM_EXPORT,
            Verb.HOST_LIST,
            Verb.HOST_NAME,
            Verb.HOST_NAMES,
            Verb.HOST_HERE,
            Verb.HOST_PROCESS,
            Verb.HOST_STAYING_OUT,
            Verb.HOST_TIMES,
            Verb.HA_MAX,
            Verb.POOL_GET);

    private ControlClient() {}

    /** Whether a host runs with this state directory. */
    public static boolean isAnswered(Path stateDirectory) {
        return SocketClient.isAnswered(stateDirectory);
    }

    /** Sends the request and waits for the reply. Throws {@link LivesetException} if no host answers in time. */
    public static Reply ask(Path stateDirectory, List<String> words) {
        String line = String.join("\t", words);
        if (words.stream().anyMatch(word -> word.indexOf('\t') >= 0 || word.indexOf('\n') >= 0)) {
            throw new LivesetException(Code.INVALID_CONFIG, "A name must not contain a tab or a line break.");
        }
        Path socket = SocketClient.socketIn(stateDirectory);
        if (!Files.exists(socket)) {
            throw new LivesetException(
                    Code.INVALID_LOCALHOST_STATE,
                    "Liveset is not running with the state directory " + stateDirectory
                            + ", or you lack permission to read that directory. Use sudo, give another directory with"
                            + " --state-dir, or start the daemon: systemctl start liveset");
        }
        boolean isQuestion =
                Verb.of(Request.of(words).words()).filter(QUESTIONS::contains).isPresent();
        try {
            return reply(SocketClient.ask(stateDirectory, line, isQuestion ? QUESTION_LIMIT : COMMAND_LIMIT));
        } catch (IOException e) {
            throw new LivesetException(
                    Code.INVALID_LOCALHOST_STATE,
                    "The daemon at " + socket + " does not answer (" + e.getMessage()
                            + "). Use sudo, or check that it is running: systemctl status liveset",
                    e);
        }
    }

    /** Parses what a host has sent. */
    private static Reply reply(String text) throws IOException {
        int end = text.indexOf('\n');
        if (end < 1 || !text.substring(0, end).matches("\\d")) {
            throw new IOException("it closed the connection without a reply");
        }
        return new Reply(text.charAt(0) - '0', text.substring(end + 1).stripTrailing());
    }
}
