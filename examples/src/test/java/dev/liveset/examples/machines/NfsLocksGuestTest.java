package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.io.nfs.NfsLocksGuest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Tests failovers and outages with Linux's own NFS server and client, and QEMU's locks. One emulated machine is the server
 * and all hosts. {@code -Dliveset.nfs.lease=90} plays them with the usual lease, and an outage of two minutes.
 */
@Tag("release")
@Execution(ExecutionMode.CONCURRENT)
class NfsLocksGuestTest {
    private static final Path KERNELS = Path.of("../io-native/target/nfs-kernels");
    private static final int SECONDS = 600;
    private static final int MEMORY_MIB = 1536;

    /** The machine has no mountd, so this fills the kernel's tables with SETUP's export. */
    private static final String SCRIPT = """
            /bin/busybox --install -s /bin
            export PATH=/bin:/tools
            for module in virtio_pci virtio_blk crc32c_generic ext4 veth nfsd nfsv4; do modprobe -q $module; done
            # Client and server share this kernel, and must not take the shortcut that it may have for that.
            for switch in /sys/module/nfs/parameters/localio_enabled; do [ ! -e $switch ] || echo N >$switch; done
            ip link set lo up
            ip addr add 10.9.0.1 dev lo
            mkdir /export
            mount -t ext4 /dev/vda /export
            mount -t nfsd nfsd /proc/fs/nfsd
            echo '-3 +4' >/proc/fs/nfsd/versions
            echo LEASE >/proc/fs/nfsd/nfsv4leasetime
            echo 10 >/proc/fs/nfsd/nfsv4gracetime
            echo 'tcp 2049' >/proc/fs/nfsd/portlist
            for host in $(seq 1 50); do
                echo "nfsd 10.9.0.$host 2147483647 all" >/proc/net/rpc/auth.unix.ip/channel
            done
            echo 'all /export 2147483647 9216 0 0 0' >/proc/net/rpc/nfsd.export/channel
            echo 'all 1 \\x00000000 2147483647 /export' >/proc/net/rpc/nfsd.fh/channel
            echo 16 >/proc/fs/nfsd/threads
            uname -r
            /jre/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx96m -Dliveset.nfs.lease=LEASE \\
                dev.liveset.io.nfs.NfsLocksGuest
            echo "guest: end"
            """;

    @Test
    void shouldWaitForNoLeaseAndLoseNoLockOnDebian12(@TempDir Path directory) throws Exception {
        play("debian12", directory);
    }

    @Test
    void shouldWaitForNoLeaseAndLoseNoLockOnTheNewestKernel(@TempDir Path directory) throws Exception {
        play("newest", directory);
    }

    private static void play(String name, Path directory) throws Exception {
        Path kernel = KERNELS.resolve(name).toAbsolutePath();
        assumeTrue(Files.exists(kernel), "no kernel " + name + ": run .ci/nfs-kernels");
        Path root = directory.resolve("root");
        run("cp", "-a", kernel.resolve("root").toString(), root.toString());
        run("qemu-img", "create", "-q", "-f", "qcow2", root + "/empty.qcow2", "16M");
        Path export = directory.resolve("export");
        MachineImage.makeDisk(export, "", "64M");

        List<String> devices = new ArrayList<>(
                MachineHardware.standalone(directory, List.of(export)).devices());
        devices.addAll(List.of("-kernel", kernel + "/vmlinuz")); // The last -kernel counts.
        MachineHardware hardware = new MachineHardware(directory, 1, MEMORY_MIB, "script", devices);
        String script = SCRIPT.replace("LEASE", Integer.toString(NfsLocksGuest.LEASE_SECONDS));
        try (ScriptedMachine machine = ScriptedMachine.start("nfs-" + name, hardware, NfsLocksGuest.class, script)) {
            machine.expect("12 of 12 stories have passed", SECONDS);
        }
    }

    private static void run(String... command) throws Exception {
        assertEquals(0, new ProcessBuilder(command).inheritIO().start().waitFor(), command[0]);
    }
}
