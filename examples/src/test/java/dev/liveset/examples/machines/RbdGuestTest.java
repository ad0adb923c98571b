package dev.liveset.examples.machines;

import dev.liveset.examples.CephCluster;
import dev.liveset.examples.CliPool;
import dev.liveset.io.RbdGuest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Maps images of a real Ceph with a real kernel, whose sysfs is all that Liveset knows of them. */
@Tag("release")
class RbdGuestTest {
    private static final int SECONDS = 120;

    /** Ceph insists on its own addresses, so the machine routes 127.0.0.1 to the emulator. */
    private static final String SCRIPT = """
            for module in virtio_pci virtio_net crc32c_generic rbd; do /bin/busybox modprobe $module; done
            echo 1 >/proc/sys/net/ipv4/conf/all/route_localnet
            /bin/busybox ip address add 10.0.2.15/24 dev eth0
            /bin/busybox ip link set eth0 up
            /bin/busybox ip route add 127.0.0.1 via 10.0.2.2
            device=0
            for image in default statefile; do
                until echo "127.0.0.1:%s name=libvirt,secret=%s,ip=10.0.2.15,mount_timeout=10 vms $image -" \\
                    >/sys/bus/rbd/add_single_major; do /bin/busybox sleep 1; done
                /jre/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx48m dev.liveset.io.RbdGuest /dev/rbd$device
                device=1
            done
            echo "guest: end"
            """;

    @Test
    void shouldRefuseAnImageWithDefaultFeaturesAndAcceptTheAdvisedOne(@TempDir Path directory) throws Exception {
        MachineImage.assumeKernelModule("rbd");
        CliPool shell = new CliPool(directory, List.of("bash", "-c"));
        try {
            CephCluster ceph = new CephCluster(shell, 1);
            ceph.rbd("create --size 64M vms/default");

            String script = SCRIPT.formatted(ceph.ports().get(0), Files.readString(directory.resolve("secret")));
            try (ScriptedMachine machine =
                    ScriptedMachine.start("rbd", MachineHardware.client(directory), RbdGuest.class, script)) {
                String refusal = machine.expect(
                                "refused: The RBD image vms/default has the feature exclusive-lock", SECONDS)
                        .what();
                ceph.rbd(refusal.split(": rbd ", 2)[1].replace("POOL/IMAGE", "vms/statefile"));
                machine.expect("formatted, policy MAJORITY", SECONDS);
                machine.expect("Ceph's wait", SECONDS);
                machine.expect("The RBD image vms/statefile is not mapped at boot", SECONDS);
                machine.expect("Heartbeats and the statefile share the link eth0", SECONDS);
            }
        } finally {
            shell.end();
        }
    }
}
