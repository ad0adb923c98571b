package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.examples.CliPool;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real daemons with the balanced timings, whose statefile is in an etcd that stalls when a host leaves. */
@Tag("release")
@Timeout(900)
class EtcdPoolIT {
    @TempDir
    Path directory;

    private EtcdCluster etcd;
    private CliPool pool;

    @BeforeEach
    void startEtcd() throws Exception {
        pool = new CliPool(directory, List.of("bash", "-c"));
        etcd = new EtcdCluster(pool, 1);
    }

    @AfterEach
    void endTheProcesses() throws Exception {
        pool.end();
    }

    @Test
    void shouldSurviveARollingRebootWithAStorageStallAfterEachDeparture() throws Exception {
        List<String> hosts = List.of("alpha", "beta", "gamma");
        startPool(hosts);
        on("alpha", "vm start web alpha --wait");
        for (String host : hosts) {
            String other = hosts.get((hosts.indexOf(host) + 1) % hosts.size());
            on(host, "host off --for-reboot");
            powerOff(host);
            pool.done("kill -STOP $(cat etcd0.pid); sleep 20; kill -CONT $(cat etcd0.pid)");
            pool.done("for pid in *.pid; do kill -0 $(cat $pid) || exit; done");
            await(other, "vm list", "web +running");
            boot(host);
            await(other, "status", "3 of 3 hosts online");
        }
        assertEquals("", pool.type("grep -iE 'fences itself|fencing: ' *.log").text());
    }

    private void startPool(List<String> hosts) throws Exception {
        List<String> lines = new ArrayList<>(List.of(
                "pool = Rooms",
                "generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b78",
                "statefile = " + etcd.statefile(),
                "policy = xenserver",
                "key-file = none",
                "vms = 4",
                "timings = balanced"));
        int port = CliPool.freePort();
        for (int n = 1; n <= hosts.size(); n++) {
            lines.add("host." + hosts.get(n - 1) + " = 00000000-0000-4000-8000-00000000000" + n + " 127.0.0." + n + ":"
                    + port);
        }
        Files.write(directory.resolve("pool.conf"), lines);
        pool.done("liveset format --pool pool.conf");
        for (String host : hosts) {
            boot(host);
        }
        await("alpha", "status", hosts.size() + " of " + hosts.size() + " hosts online, master [abg]");
        on("alpha", "ha on");
        on("alpha", "vm add web 64 MiB");
    }

    private void boot(String host) throws Exception {
        pool.done(
                "liveset host --config pool.conf --name %1$s --state-dir %1$s >>%1$s.log 2>&1 </dev/null & echo $! >%1$s.pid"
                        .formatted(host));
    }

    private void powerOff(String host) throws Exception {
        pool.done("kill -9 $(cat %1$s.pid); rm %1$s.pid".formatted(host));
    }

    private void on(String host, String words) throws Exception {
        pool.done("liveset " + words + " --state-dir " + host);
    }

    private String await(String host, String words, String pattern) throws Exception {
        return pool.await("liveset " + words + " --state-dir " + host, text -> text.matches("(?s).*" + pattern + ".*"));
    }
}
