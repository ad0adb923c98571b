package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertFalse;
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

/** Maintenance and {@code pool off} with two real daemons, and no way from one machine to the other but the pool. */
@Tag("release")
@Timeout(400)
class IntentIT {
    private static final String POOL = """
            pool         = Intent
            generation   = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b78
            statefile    = statefile
            vms          = 4
            heartbeat    = 250 ms / 4 s
            statefile-io = 250 ms / 4 s
            watchdog     = 8 s / 8 s
            join         = 20 s / 20 s
            granularity  = 100 ms
            io-bound     = 300 ms
            pause-budget = 1500 ms
            drift        = 0.01
            host.alpha   = 00000000-0000-4000-8000-00000000000a 127.0.0.1:21894
            host.beta    = 00000000-0000-4000-8000-00000000000b 127.0.0.2:21894
            """;

    @TempDir
    Path directory;

    private CliPool pool;

    @BeforeEach
    void runAVmOnBeta() throws Exception {
        pool = new CliPool(directory, List.of("bash", "-c"));
        Files.writeString(directory.resolve("pool.conf"), POOL);
        pool.done("liveset format --pool pool.conf");
        boot("alpha");
        boot("beta");
        awaitStatus("alpha", "2 of 2 hosts online, master [ab]");
        on("alpha", "ha on");
        on("alpha", "vm add web 64 MiB");
        on("alpha", "vm start web beta --wait");
    }

    @AfterEach
    void endTheHosts() throws Exception {
        pool.end();
    }

    @Test
    void shouldKeepMaintenanceAndPoolOffWhicheverHostIsLeft() throws Exception {
        on("alpha", "host maintenance beta");
        awaitWebOn("alpha");
        on("alpha", "pool off");
        // Until alpha has noted that beta has left, it depends on beta, which could prove it dead.
        pool.await(
                "liveset statefile dump statefile || true",
                text -> text.contains("host[ 0].trailer.excluded_hosts = 01"));
        powerOff("alpha");
        powerOff("beta");
        pool.done("rm -r beta");
        boot("beta");
        awaitStatus("beta", "is in maintenance");
        // Alpha may live on without the statefile for all that beta knows, and 'host on' waits for a master.
        pool.done("liveset host on --state-dir beta > on.log 2>&1 &");
        awaitStatus("beta", "liveset confirm-dead HOST");
        on("beta", "confirm-dead alpha");
        awaitWebOn("beta");
    }

    @Test
    void shouldOnlyShowWhatAMaintenanceWouldDo() throws Exception {
        String plan = "liveset host maintenance --dry-run --state-dir alpha ";
        pool.await(plan + "beta alpha", text -> text.matches("(?s).*web restarts on alpha.*web restarts on beta.*"));
        on("alpha", "vm set web hosts=beta");

        pool.await(
                plan + "beta 2>&1; echo exit $?",
                text -> text.contains("web is in the way: it is allowed on no other host") && text.contains("exit 1"));
        pool.await(plan + "--json beta || true", text -> text.contains("\"action\":\"in_the_way\""));

        awaitStatus("alpha", "2 of 2 hosts online");
        awaitWebOn("beta");
    }

    @Test
    void shouldHonourTheFilesOfAnEarlierRelease() throws Exception {
        on("alpha", "vm stop web --wait");
        pool.done("liveset vm export --state-dir alpha | grep name=web | cut -d' ' -f1 > beta/start-again");
        on("beta", "host off --for-reboot");
        powerOff("beta");
        pool.done("touch beta/off");
        boot("beta");
        awaitStatus("beta", "is in maintenance");
        awaitStatus("alpha", "1 of 2 hosts online, master alpha");
        assertTrue(Files.exists(directory.resolve("beta/off")));

        on("alpha", "host on beta");
        awaitWebOn("beta");
        assertFalse(Files.exists(directory.resolve("beta/off")));
        assertFalse(Files.exists(directory.resolve("beta/start-again")));
    }

    private void boot(String host) throws Exception {
        pool.done("liveset host --config pool.conf --name " + host + " --state-dir " + host + " >> " + host
                + ".log 2>&1 < /dev/null & echo $! > " + host + ".pid");
    }

    private void powerOff(String host) throws Exception {
        pool.done("pid=$(cat " + host + ".pid); rm " + host + ".pid; kill -9 $pid");
    }

    private void on(String host, String words) throws Exception {
        pool.done("liveset " + words + " --state-dir " + host);
    }

    private void awaitStatus(String host, String pattern) throws Exception {
        pool.await("liveset status --state-dir " + host, text -> text.matches("(?s).*" + pattern + ".*"));
    }

    private void awaitWebOn(String host) throws Exception {
        pool.await("liveset vm list --state-dir " + host, text -> text.matches("(?s).*web +running +" + host + ".*"));
    }
}
