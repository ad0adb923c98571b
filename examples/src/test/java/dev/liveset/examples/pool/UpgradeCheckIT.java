package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.CliPool;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An upgrade tries the configuration file as the running daemon's successor would read it. */
@Timeout(300)
@Tag("slow")
class UpgradeCheckIT {
    private static final String FILE = """
            pool       = Trial
            generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b79
            statefile  = statefile
            vms        = 10
            timings    = balanced
            host.alpha = 00000000-0000-4000-8000-00000000000a 127.0.0.1:PORT
            name       = alpha
            run-dir    = run
            """;

    /** Each edit of the file, with a part of its refusal. */
    private static final Map<String, String> MISTAKES = Map.of(
            "$a recorder = all", "line 9",
            "$a key-file = lost.key", "lost.key",
            "$a trust-keeper = yes", "--trust-keeper",
            "$a vm-program = /no/program", "/no/program",
            "s/= statefile/= misspelt/", "misspelt",
            "s/= 6f1c/= 7f1c/", "generation",
            "s/= balanced/= patient/", "timings",
            "s/= alpha/= beta/", "runs host alpha");

    @TempDir
    Path directory;

    private CliPool hosts;

    @AfterEach
    void endTheHost() throws Exception {
        hosts.end();
    }

    @Test
    void shouldRefuseEachFileWithWhichTheNewDaemonCannotStart() throws Exception {
        hosts = new CliPool(directory, List.of("bash", "-c"));
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Files.writeString(directory.resolve("pool.conf"), FILE.replace("PORT", "" + free.getLocalPort()));
        }
        hosts.done("mkdir elsewhere && liveset format --pool pool.conf");
        hosts.done(
                "setsid liveset host --config pool.conf --state-dir alpha >alpha.log 2>&1 </dev/null & echo $! >alpha.pid");
        hosts.await("liveset status --state-dir alpha", text -> text.contains("1 of 1 host"));
        String upgrade = "cd elsewhere && liveset upgrade --dry-run --state-dir ../alpha --config ../";

        hosts.done(upgrade + "pool.conf");
        for (var mistake : MISTAKES.entrySet()) {
            CliPool.Answer answer =
                    hosts.type("sed '" + mistake.getKey() + "' pool.conf >new.conf && " + upgrade + "new.conf");
            assertNotEquals(0, answer.code(), mistake::getKey);
            assertTrue(answer.text().contains(mistake.getValue()), answer::text);
        }
        assertEquals(
                0,
                hosts.type("kill -0 $(cat alpha.pid) && liveset status --state-dir alpha")
                        .code());
    }
}
