package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.CliPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A pool with a key and an added host follows the recipe of OPERATING.md, and gets two new networks. */
@Tag("release")
class ReaddressIT {
    @TempDir
    Path directory;

    private CliPool shell;

    @AfterEach
    void endTheProcesses() throws Exception {
        shell.end();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStartItsVmOnTheNewAddresses(boolean isOnEtcd) throws Exception {
        shell = new CliPool(directory, List.of("bash", "-c"));
        int port = CliPool.freePort();
        Files.writeString(directory.resolve("pool.conf"), """
            pool       = Moved
            generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b7c
            statefile  = %s
            key-file   = %s/key
            policy     = majority
            vms        = 4
            timings    = balanced
            host.alpha = 00000000-0000-4000-8000-00000000000a 127.0.0.1:%d
            """.formatted(
                        isOnEtcd ? new EtcdCluster(shell, 1).statefile() : "statefile", directory, port));
        shell.done("(umask 077; od -An -N32 -tx1 /dev/urandom | tr -d ' \\n' >key) && liveset format --pool pool.conf");
        boot("alpha");
        await("status", "1 of 1 host");
        shell.done("liveset host add beta 127.0.0.3:" + port + " --state-dir alpha");
        String replaced = shell.type("liveset host replace beta 127.0.0.2:" + port + " --state-dir alpha")
                .text();
        assertTrue(replaced.startsWith("beta has the address 127.0.0.2:" + port), replaced);
        boot("beta");
        await("status", "2 of 2 hosts online, master [ab]");
        shell.done("liveset vm add web 64 MiB --state-dir alpha && liveset vm start web --wait --state-dir alpha");
        String list = "liveset pool readdress --config pool.conf --state-dir beta";
        String readdress = Files.readAllLines(Path.of("../core/docs/operate/OPERATING.md")).stream()
                .filter(line -> line.startsWith("    liveset pool readdress alpha="))
                .findFirst()
                .orElseThrow()
                .replace("liveset pool readdress", list)
                .replaceAll("10\\.1\\.0\\.(\\d)", "127.1.0.$1,127.2.0.$1");
        assertRefused(readdress, "Nothing was changed");
        shell.done("liveset pool off --state-dir alpha && kill $(cat alpha.pid beta.pid)");
        shell.await(
                "for host in alpha beta; do grep -hs . /proc/$(cat $host.pid)/cmdline; done; echo gone",
                "gone\n"::equals);
        assertRefused(readdress + " --key-file none", "key");
        assertRefused(list + " alpha", "is not HOST=ADDRESS");
        assertRefused(list + " alpha=127.1.0.1 alpha=127.2.0.1", "named twice");

        shell.done(readdress);

        assertEquals(
                "alpha=127.1.0.1:%1$d,127.2.0.1:%1$d\nbeta=127.1.0.2:%1$d,127.2.0.2:%1$d\n".formatted(port),
                shell.type(list).text());
        boot("alpha");
        boot("beta");
        await("vm list", "web +running");
        await("status", "2 of 2 hosts online");
        await("ha network", "2: alpha=127.2.0.1");
    }

    private void assertRefused(String command, String words) throws Exception {
        CliPool.Answer answer = shell.type(command);
        assertNotEquals(0, answer.code(), answer::text);
        assertTrue(answer.text().contains(words), answer::text);
    }

    private void boot(String host) throws Exception {
        shell.done(
                "liveset host --config pool.conf --name %1$s --state-dir %1$s >>%1$s.log 2>&1 </dev/null & echo $! >%1$s.pid"
                        .formatted(host));
    }

    private void await(String words, String pattern) throws Exception {
        shell.await("liveset " + words + " --state-dir alpha", text -> text.matches("(?s).*" + pattern + ".*"));
    }
}
