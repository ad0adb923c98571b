package dev.liveset.examples.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.daemon.control.ControlSocket;
import dev.liveset.daemon.control.Reply;
import dev.liveset.examples.CommandRun;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.condition.DisabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The command line fetches a view, which grows with the pool, only if it must render the report itself. */
@DisabledIfEnvironmentVariable(named = "TZ", matches = ".*")
class ReportRequestsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "why db, true, false",
        "status, true, false",
        "host list, true, false",
        "ha max, true, false",
        "why, true, false",
        "why --all, true, true",
        "vm list, true, true",
        "why --json, true, true",
        "why db, false, true",
        "status, false, true"
    })
    void shouldLeaveShortReportsToADaemon(String command, boolean isDaemon, boolean asksAsClient) {
        List<String> requests = new CopyOnWriteArrayList<>();
        try (ControlSocket host = ControlSocket.open(directory, words -> {
            requests.add(words.get(0));
            return isDaemon ? Reply.done("1") : Reply.refused("This host is an embedded member.");
        })) {
            new CommandRun().run((command + " --state-dir " + directory).split(" ", -1));
        }

        assertEquals(asksAsClient, requests.contains("view") || requests.contains("call"), requests::toString);
    }
}
