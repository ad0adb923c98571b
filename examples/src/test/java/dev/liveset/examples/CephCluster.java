package dev.liveset.examples;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Debian's Ceph on loopback, as the script {@code ceph/cluster} describes it. It ends with the shell's other processes. */
public final class CephCluster {
    private static final Path SCRIPT =
            Path.of("src/test/resources/ceph/cluster").toAbsolutePath();

    private final List<String> ports = new ArrayList<>();
    private final CliPool shell;

    /** Skips the test without Ceph. */
    public CephCluster(CliPool shell, int machines) throws Exception {
        this.shell = shell;
        assumeTrue(
                shell.type("hash ceph-mon ceph-osd rbd && ls /usr/lib/*/qemu/block-rbd.so")
                                .code()
                        == 0,
                "needs the packages ceph-mon, ceph-osd, ceph-common and qemu-block-extra");
        while (ports.size() < machines) {
            ports.add(Integer.toString(CliPool.freePort()));
        }
        ports.sort(Comparator.comparing(Integer::valueOf));
        shell.done("'" + SCRIPT + "' " + String.join(" ", ports));
    }

    /** The monitors' ports. The first monitor has the lowest, which makes it the leader. */
    public List<String> ports() {
        return ports;
    }

    public void rbd(String words) throws Exception {
        shell.done("rbd -c ceph.conf " + words);
    }
}
