package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.examples.CliPool;
import java.util.ArrayList;
import java.util.List;

/** Members etcd0, etcd1 and so on, on loopback. They end with the shell's other processes. */
final class EtcdCluster {
    private final List<String> endpoints = new ArrayList<>();
    private final CliPool shell;

    /** Skips the test without etcd. */
    EtcdCluster(CliPool shell, int members) throws Exception {
        this.shell = shell;
        assumeTrue(shell.type("command -v etcd && command -v curl").code() == 0, "etcd or curl is not installed");
        List<String> peers = new ArrayList<>();
        List<String> cluster = new ArrayList<>();
        for (int member = 0; member < members; member++) {
            endpoints.add("http://127.0.0.1:" + CliPool.freePort());
            peers.add("http://127.0.0.1:" + CliPool.freePort());
            cluster.add("etcd" + member + "=" + peers.get(member));
        }
        for (int member = 0; member < members; member++) {
            shell.done("""
                    etcd --name %1$s --data-dir %1$s --listen-client-urls %2$s --advertise-client-urls %2$s \
                    --listen-peer-urls %3$s --initial-advertise-peer-urls %3$s --initial-cluster %4$s >%1$s.out 2>&1 &
                    echo $! >%1$s.pid
                    """.formatted(
                            "etcd" + member, endpoints.get(member), peers.get(member), String.join(",", cluster)));
        }
        leader();
    }

    String statefile() {
        return "etcd:" + String.join(",", endpoints);
    }

    /** Waits until etcd has a leader, and returns its name. */
    String leader() throws Exception {
        String ask = "for url in " + String.join(" ", endpoints)
                + "; do curl -s --noproxy '*' -m 2 $url/metrics | grep -q '^etcd_server_is_leader 1' && echo $url; done";
        return "etcd"
                + endpoints.indexOf(shell.await(ask, text -> endpoints.contains(text.strip()))
                        .strip());
    }
}
