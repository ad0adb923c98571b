package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.examples.CliPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code doctor --install-hook} on a machine that has its own {@code /etc/libvirt}, and no daemons. */
@Tag("release")
@Timeout(300)
class HookInstallationIT {
    private static final String CONFIG = """
            pool       = Hooked
            generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b7a
            statefile  = statefile
            vms        = 4
            timings    = fast
            host.alpha = 00000000-0000-4000-8000-00000000000a 127.0.0.1:21694
            name       = alpha
            state-dir  = alpha
            domains    = domains
            """;

    private static final String MACHINE = """
            #!/bin/sh
            exec unshare --mount --net sh -c 'mount -n -t tmpfs none /run && mount -n --bind etc /etc/libvirt && exec "$@"' sh "$@"
            """;

    private static final String HOOK = "etc/hooks/qemu.d/liveset";

    @TempDir
    Path directory;

    private CliPool shell;

    @BeforeEach
    void buildTheMachine() throws Exception {
        shell = new CliPool(directory, List.of("bash", "-c"));
        shell.program("machine", MACHINE);
        shell.done("mkdir -p domains etc/hooks/qemu.d");
        assumeTrue(shell.type("machine true").code() == 0, "needs root and libvirt");
        Files.writeString(directory.resolve("liveset.conf"), CONFIG);
    }

    private String doctor() throws Exception {
        CliPool.Answer answer = shell.type("machine liveset doctor --config liveset.conf --here --install-hook");
        assertEquals(1, answer.code(), answer::text);
        assertTrue(answer.text().contains("This host is not online"), answer::text);
        return answer.text();
    }

    @Test
    void shouldReportAFailureBesideTheOtherFindings() throws Exception {
        shell.done("mkdir " + HOOK);
        String report = doctor();
        assertTrue(report.contains("PROBLEM  The libvirt hook is not in effect"), report);

        shell.done("rmdir " + HOOK);
        report = doctor();
        assertFalse(report.contains("hook"), report);
        assertTrue(Files.isExecutable(directory.resolve(HOOK)));
    }

    @Test
    void shouldGiveUpOnAnInstallationThatHangs() throws Exception {
        shell.done("mkfifo " + HOOK);
        String report = doctor();
        assertTrue(report.contains("Still checking the hook's installation"), report);
        assertTrue(report.contains("UNKNOWN  The check of the hook's installation did not finish"), report);
    }
}
