package dev.liveset.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Real daemons with the balanced timings, whose statefile is in an etcd that fails together with a host. */
@Tag("slow")
@Timeout(900)
@EnabledIfSystemProperty(named = "liveset.etcd.pools", matches = "true", disabledReason = "takes several minutes")
class EtcdPoolIT {
    @TempDir
    Path directory;

    private final List<String> endpoints = new ArrayList<>();
    private CliPool pool;

    @BeforeEach
    void requireEtcd() throws Exception {
        pool = new CliPool(directory, List.of("bash", "-c"));
        assumeTrue(pool.type("command -v etcd && command -v curl").code() == 0, "etcd or curl is not installed");
    }

    @AfterEach
    void endTheProcesses() throws Exception {
        pool.end();
    }

    @Test
    void shouldSurviveARollingRebootWithAStorageStallAfterEachDeparture() throws Exception {
        List<String> hosts = List.of("alpha", "beta", "gamma");
        startEtcd(1);
        startPool("xenserver", hosts);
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
        assertEquals("", pool.type("grep -i 'fences itself' *.log").text());
    }

    @Test
    void shouldRestartAVmWhenARoomFailsWithTheMasterAndTheLeaderOfEtcd() throws Exception {
        startEtcd(3);
        startPool("majority", List.of("alpha", "beta"));
        boolean alphaLeads = await("alpha", "status", "master [ab]").contains("master alpha");
        String master = alphaLeads ? "alpha" : "beta";
        String other = alphaLeads ? "beta" : "alpha";
        on(master, "vm start web " + master + " --wait");

        pool.done("kill -STOP $(cat etcd" + leader() + ".pid)"); // A machine without power refuses no connection.
        powerOff(master);

        await(other, "vm list", "web +running +" + other);
        await(other, "status", "1 of 2 hosts online, master " + other);
    }

    private void startEtcd(int members) throws Exception {
        List<String> peers = new ArrayList<>();
        List<String> cluster = new ArrayList<>();
        for (int member = 0; member < members; member++) {
            endpoints.add("http://127.0.0.1:" + freePort());
            peers.add("http://127.0.0.1:" + freePort());
            cluster.add("etcd" + member + "=" + peers.get(member));
        }
        for (int member = 0; member < members; member++) {
            pool.done("""
                    etcd --name %1$s --data-dir %1$s --listen-client-urls %2$s --advertise-client-urls %2$s \
                      --listen-peer-urls %3$s --initial-advertise-peer-urls %3$s --initial-cluster %4$s >%1$s.out 2>&1 &
                    echo $! >%1$s.pid
                    """.formatted(
                            "etcd" + member, endpoints.get(member), peers.get(member), String.join(",", cluster)));
        }
        leader();
    }

    /** Waits until etcd has a leader, and returns its index. */
    private int leader() throws Exception {
        String ask = "for url in " + String.join(" ", endpoints)
                + "; do curl -s --noproxy '*' -m 2 $url/metrics | grep -q '^etcd_server_is_leader 1' && echo $url; done";
        return endpoints.indexOf(
                pool.await(ask, text -> endpoints.contains(text.strip())).strip());
    }

    private void startPool(String policy, List<String> hosts) throws Exception {
        List<String> lines = new ArrayList<>(List.of(
                "pool = Rooms",
                "generation = 6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b78",
                "statefile = etcd:" + String.join(",", endpoints),
                "policy = " + policy,
                "vms = 4",
                "timings = balanced"));
        int port = freePort();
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

    private static int freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0)) {
            return probe.getLocalPort();
        }
    }
}
