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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Daemons change their disk, their policy and their hosts under a VM that notices nothing. */
@Tag("release")
@Timeout(400)
class PoolChangesIT {
    private static final String POOL = """
            pool         = Changes
            generation   = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b77
            statefile    = first
            vms          = 1
            heartbeat    = 250 ms / 5 s
            statefile-io = 250 ms / 5 s
            watchdog     = 9 s / 9 s
            join         = 30 s / 30 s
            granularity  = 50 ms
            io-bound     = 200 ms
            pause-budget = 800 ms
            drift        = 0.01
            host.alpha   = 00000000-0000-4000-8000-00000000000a 127.0.0.1:21794
            host.beta    = 00000000-0000-4000-8000-00000000000b 127.0.0.2:21794
            """;

    /** Each configuration has a page of its own, on another free port. */
    private static final String METRICS_OF_BETA =
            "port=$(grep -o 'localhost:[0-9]*' beta.log | tail -n 1 | cut -d: -f2);"
                    + " exec 3<>/dev/tcp/127.0.0.1/$port; printf 'GET /metrics HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&3; cat <&3";

    @TempDir
    Path directory;

    private CliPool pool;

    @AfterEach
    void endTheHosts() throws Exception {
        pool.end();
    }

    @Test
    void shouldChangeEverythingWhileAVmRuns() throws Exception {
        pool = new CliPool(directory, List.of("bash", "-c"));
        Files.writeString(directory.resolve("pool.conf"), POOL);
        pool.done("(umask 077; echo " + "5e".repeat(32) + " > key); (cat pool.conf; echo key-file = key) > keyed.conf");
        pool.done("liveset format --pool keyed.conf");
        start("alpha", "--vm-program /bin/true --run-dir run");
        start("beta", "--page 0");
        pool.await("liveset status --state-dir alpha", text -> text.contains("2 of 2 hosts online"));
        order("ha on");
        order("vm add web 64 MiB");
        order("vm start web beta --wait");
        refused("vm add mail 64 MiB", "formatted for");

        startACopyOfBeta();

        pool.done("ln -s first alias");
        refused("ha disk $PWD/alias", "already uses that disk");
        refused("ha disk $PWD/pool.conf", "is not a statefile of this pool");
        refused("ha disk second", "the same on every host");
        order("ha disk $PWD/second vms=300");
        order("host add gamma 127.0.0.3:21794");
        start("gamma", ""); // Its file still names the first disk.
        pool.await("liveset status --state-dir gamma", text -> text.contains("3 of 3 hosts online"));
        order("vm add mail 64 MiB");

        Files.delete(directory.resolve("first"));
        order("ha policy majority");
        pool.await(
                "liveset status --state-dir beta",
                text -> text.contains("3 of 3 hosts online") && !text.contains("in progress"));
        pool.await(
                "liveset vm list --state-dir gamma", text -> text.matches("(?s).*web +running +beta.*mail +stopped.*"));
        assertEquals(1, pool.instances().size());

        Files.delete(directory.resolve("second"));
        order("ha disk $PWD/third");
        pool.await(
                "liveset vm list --state-dir beta", text -> text.matches("(?s).*web +running +beta.*mail +stopped.*"));
        assertEquals(1, pool.instances().size());

        refused("host add delta 127.0.0.4:21794 127.0.1.4:21794", "one for each network");
        refused("host add delta 127.0.0.4:99999", "is not an address");
        order("pool off");
        order("host add delta 127.0.0.4:21794");
        order("host remove delta");
        pool.await("liveset status --state-dir alpha", text -> text.contains("3 of 3 hosts online"));
        pool.await("liveset vm list --state-dir alpha", text -> text.matches("(?s).*web +stopped.*"));
        order("pool on");
        pool.await("liveset vm list --state-dir alpha", text -> text.matches("(?s).*web +running.*"));
        pool.await(METRICS_OF_BETA, text -> text.contains("liveset_hosts{pool=\"Changes\",host=\"beta\"} 3"));
        order("upgrade --restart --anyway --reach 'sh -c' --restart-by true");
    }

    private void startACopyOfBeta() throws Exception {
        Files.writeString(directory.resolve("copy.conf"), POOL.replace("127.0.0.2", "127.0.0.9"));
        CliPool.Answer copy = pool.type("liveset host --pool copy.conf --key-file key --name beta --state-dir copy");
        assertEquals(1, copy.code(), copy::text);
        assertTrue(copy.text().contains("Another machine runs as beta"), copy::text);
        pool.done("grep -q -m 1 'was started as beta (127.0.0.9)' <(timeout 60 tail -n +1 -f beta.log)");
    }

    private void start(String host, String options) throws Exception {
        pool.done("h=" + host + "; liveset host --config pool.conf --key-file key --name $h --state-dir $h " + options
                + " > $h.log 2>&1 & echo $! > $h.pid");
    }

    private void order(String words) throws Exception {
        pool.done("liveset " + words + " --state-dir alpha || ! tail -n 30 *.log");
    }

    private void refused(String words, String why) throws Exception {
        CliPool.Answer answer = pool.type("liveset " + words + " --state-dir alpha");
        assertNotEquals(0, answer.code(), answer::text);
        assertTrue(answer.text().contains(why), answer::text);
    }
}
