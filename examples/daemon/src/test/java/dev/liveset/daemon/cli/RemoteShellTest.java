package dev.liveset.daemon.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.liveset.LivesetException;
import java.util.List;
import org.junit.jupiter.api.Test;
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
    void endsTheOptionsOfTheRemoteCommandBeforeSuchAName() throws Exception {
        assertEquals(
                "LIVESET_PASSED_ON=1 liveset 'host' 'on' '--json' '--' '-V'",
                reaching("echo")
                        .runOn("-V", List.of("host", "on", "-V", "--json"))
                        .text());
    }
}
