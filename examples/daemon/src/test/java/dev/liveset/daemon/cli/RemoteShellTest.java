package dev.liveset.daemon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.liveset.LivesetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class RemoteShellTest {
    private static RemoteShell reaching(String command) {
        return CommandLine.populateCommand(new RemoteShell(), "--reach", command);
    }

    @Test
    void neverGivesTheRemoteShellANameAsAnOption() {
        assertThrows(LivesetException.class, () -> reaching("ssh {host}").shellOn("-V"));
        assertEquals(
                List.of("ssh", "-q", "root@-V"), reaching("ssh -q root@{host}").shellOn("-V"));
    }

    @Test
    void givesUpOnAHostThatNeverAnswers(@TempDir Path directory) throws Exception {
        Path silent = Files.writeString(directory.resolve("silent"), "exec sleep 600\n");
        List<String> words = List.of("doctor");
        assertEquals(Optional.empty(), reaching("sh " + silent).runOn("beta", words, Duration.ofMillis(50)));
        assertEquals(
                0,
                reaching("echo")
                        .runOn("beta", words, Duration.ofMinutes(1))
                        .orElseThrow()
                        .code());
    }

    @Test
    void endsTheOptionsOfTheRemoteCommandBeforeSuchAName() throws Exception {
        assertEquals(
                "LIVESET_PASSED_ON=1 liveset 'host' 'on' '--json' '--' '-V'",
                reaching("echo")
                        .runOn("-V", List.of("host", "on", "-V", "--json"))
                        .text());
    }
}
