package dev.liveset.examples.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.examples.CephCluster;
import dev.liveset.examples.CliPool;
import dev.liveset.examples.libvirt.LibvirtLog;
import dev.liveset.examples.pool.GuestPool.Guest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Fails a real guest over from the master, on each kind of storage, and holds the pool to the time that it states. The
 * times and the hosts' logs go to {@code target/storage-failover}.
 */
@Tag("release")
@Timeout(400)
class StorageFailoverIT {
    /** Each machine has its own server, which stands for its path to the storage. */
    private static final String ATTACH_NBD = "qemu-nbd --fork --pid-file /run/nbd.pid -t -e 0 -k /run/nbd"
            + " --image-opts driver=raw,file.filename=$PWD/guest.raw,file.locking=off";

    /** FUSE stands in for the kernel's client, which {@code RbdGuestTest} covers. */
    private static final String ATTACH_CEPH = """
            touch /run/statefile
            qemu-storage-daemon \
            --blockdev driver=rbd,node-name=s,pool=vms,image=statefile,user=libvirt,conf=ceph.conf,cache.direct=on \
            --export type=fuse,id=s,node-name=s,mountpoint=/run/statefile,writable=on &
            until [ -s /run/statefile ]; do sleep 0.1; done
            secret=11111111-2222-4333-8444-555555555555
            virsh secret-define <(echo "<secret><uuid>$secret</uuid></secret>")
            virsh secret-set-value $secret --file secret
            """;

    @TempDir
    Path directory;

    private CliPool shell;
    private GuestPool pool;
    private String times = "";

    @BeforeEach
    void prepare() throws Exception {
        shell = new CliPool(directory, List.of("bash", "-c"));
        pool = new GuestPool(directory, shell);
    }

    @AfterEach
    void end(TestInfo test) throws Exception {
        if (pool != null) {
            String log = times + shell.logs();
            shell.end();
            Path logs = Files.createDirectories(Path.of("target/storage-failover"));
            Files.writeString(logs.resolve(test.getTestMethod().orElseThrow().getName()), log);
        }
    }

    @Test
    void shouldFailOverWithTheStatefileInEtcd() throws Exception {
        Guest guest = onNbd(3, "--statefile " + new EtcdCluster(shell, 3).statefile());
        shell.done("grep 'policy majority, timings balanced' create.log");
        measure(guest, pool.statedSeconds(), pool::cutPower);
    }

    @Test
    void shouldFailOverWhenARoomFailsWithTheLeaderOfEtcd() throws Exception {
        EtcdCluster etcd = new EtcdCluster(shell, 3);
        Guest guest = onNbd(2, "--statefile " + etcd.statefile());
        String leader = etcd.leader();
        measure(guest, pool.statedSeconds(), () -> pool.cutPower(leader));
    }

    @Test
    void shouldFailOverWhenTheVmStorageOfOneHostHangs() throws Exception {
        Guest guest = onNbd(2, "--set storage-limit=10s");
        measure(guest, 10 + 30, () -> pool.onMaster("kill -STOP $(cat /run/nbd.pid)"));
    }

    @Test
    void shouldBreakTheDeadHostsLockOnCeph() throws Exception {
        Guest guest = onCeph(new CephCluster(shell, 1));
        measure(guest, pool.statedSeconds(), pool::cutPower);
        shell.done("ceph -c ceph.conf osd blocklist ls | grep 127.0.0.1");
    }

    @Test
    void shouldFailOverWhenAMonitorAndAnOsdDieWithTheHost() throws Exception {
        Guest guest = onCeph(new CephCluster(shell, 3));
        measure(guest, pool.statedSeconds(), () -> pool.cutPower("mon0", "osd0"));
    }

    private Guest onNbd(int hosts, String options) throws Exception {
        pool.start(hosts, ATTACH_NBD, options);
        return pool.run(
                "db",
                "<source protocol='nbd'><host transport='unix' socket='/run/nbd'/></source>",
                directory + "/guest.raw");
    }

    private Guest onCeph(CephCluster ceph) throws Exception {
        ceph.rbd("create --size 256M --image-feature layering vms/statefile");
        ceph.rbd("import guest.raw vms/db");
        pool.start(3, ATTACH_CEPH, "--statefile /run/statefile --force --set policy=majority");
        String source = """
                <source protocol='rbd' name='vms/db'>%s
                  <auth username='libvirt'><secret type='ceph' uuid='11111111-2222-4333-8444-555555555555'/></auth>
                </source>
                """.formatted(ceph.ports().stream()
                .map(port -> "<host name='127.0.0.1' port='" + port + "'/>")
                .collect(Collectors.joining()));
        return pool.run("db", source, "rbd:vms/db:conf=" + directory + "/ceph.conf");
    }

    private interface Fault {
        void inject() throws Exception;
    }

    private void measure(Guest guest, int statedSeconds, Fault fault) throws Exception {
        pool.await(() -> guest.ticks() > 2);
        long began = System.nanoTime();
        fault.inject();
        pool.await(() -> pool.hasRestarted("db"));
        double started = (System.nanoTime() - began) / 1e9;
        pool.await(() -> guest.boots() == 2);
        double wrote = (System.nanoTime() - began) / 1e9;
        times = String.format(
                Locale.ROOT, "started %.1f s, first write %.1f s, stated %d s%n", started, wrote, statedSeconds);

        int ticks = guest.ticks();
        pool.await(() -> guest.ticks() > ticks + 1);
        assertEquals(0, guest.clashes(), "another instance wrote to the disk");
        assertEquals(2, guest.boots());
        assertTrue(wrote <= statedSeconds, times);
        new LibvirtLog(directory).assertOnly("");
    }
}
