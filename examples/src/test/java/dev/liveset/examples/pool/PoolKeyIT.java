package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.CliPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two daemons whose hand-written files name no key. */
@Timeout(400)
class PoolKeyIT {
    private static final String POOL = """
            pool       = Keys
            generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b7a
            statefile  = share/statefile
            vms        = 4
            timings    = balanced
            host.alpha = 00000000-0000-4000-8000-00000000000a 127.0.0.1:%1$d
            host.beta  = 00000000-0000-4000-8000-00000000000b 127.0.0.2:%1$d
            """;

    private static final String BEGIN = """
            #!/bin/sh
            setsid liveset host --config $1.conf >>$1.log 2>&1 </dev/null &
            echo $! >$1.pid
            """;

    private static final String STATUS = "liveset status --config alpha.conf";
    private static final String FENCE = "liveset fence-agent -o status -n beta --config ";

    @TempDir
    Path directory;

    private CliPool shell;

    @BeforeEach
    void writeTheFiles() throws Exception {
        shell = new CliPool(directory, List.of("bash", "-c"));
        shell.program("begin", BEGIN);
        Files.writeString(directory.resolve("pool.conf"), POOL.formatted(CliPool.freePort()));
        shell.done(
                "mkdir share; for h in alpha beta; do"
                        + " (cat pool.conf; echo name = $h; echo state-dir = $PWD/$h; echo log-file = $PWD/logs/$h) >$h.conf; done");
    }

    @AfterEach
    void endTheHosts() throws Exception {
        shell.end();
    }

    private String awaitBoth() throws Exception {
        return shell.await(STATUS, text -> text.matches("(?s).*2 of 2 hosts online, master [ab].*"));
    }

    @Test
    @Tag("slow")
    void shouldHaveAKeyAndPrivateFilesWithoutBeingAsked() throws Exception {
        shell.done("begin alpha");
        shell.await("cat alpha.log", text -> text.contains("share/statefile"));
        shell.done("liveset format --pool beta.conf && begin beta");
        awaitBoth();
        shell.done("cmp share/statefile.key alpha/pool.key && cmp share/statefile.key beta/pool.key");
        assertEquals(
                "",
                shell.type("find alpha beta logs share/* -ignore_readdir_race -perm /077 ! -name '*.new'")
                        .text());
        shell.done(FENCE + "alpha.conf && " + FENCE + "pool.conf");
        assertNotEquals(0, shell.type(FENCE + "pool.conf --key-file none").code());
        shell.done("liveset statefile set-pool-state share/statefile ACTIVE --force");
    }

    @Test
    @Tag("slow")
    void shouldFormatADeviceOnlyWithAKeyOrTheChoiceOfNone() throws Exception {
        shell.done("ln -s /dev/null share/statefile");
        String refusal = shell.type("liveset format --force --pool alpha.conf").text();
        assertTrue(refusal.contains("key-file = none"), refusal);
        shell.done("rm share/statefile; echo key-file = none >>alpha.conf; liveset format --pool alpha.conf");
        assertEquals("statefile\n", shell.type("ls -A share").text());
    }

    @Test
    @Tag("release")
    void shouldGiveARunningPoolItsFirstKey() throws Exception {
        shell.done("liveset format --pool alpha.conf --key-file none && begin alpha && begin beta");
        awaitBoth();
        shell.await(STATUS, text -> text.contains("The pool has no key") && text.contains("liveset pool change-key"));
        shell.done("liveset pool change-key --config alpha.conf --reach 'sh -c' --host-config {host}.conf"
                + " --restart-by \"liveset host restart --config {host}.conf --by 'begin {host}'\"");
        shell.await(STATUS, text -> text.contains("2 of 2 hosts online") && !text.contains("key"));
        shell.await(
                "cmp alpha/pool.key beta/pool.key && cmp alpha/pool.key share/statefile.key && echo same",
                "same\n"::equals);
        shell.done(FENCE + "alpha.conf");
        assertNotEquals(0, shell.type(FENCE + "pool.conf --key-file none").code());
    }
}
