package dev.liveset.examples.machines;

import dev.liveset.io.ReservationGuest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests SCSI reservations against a real kernel. An emulated machine exports one disk to itself over two connections,
 * which stand for two hosts.
 */
@Tag("slow")
class ReservationGuestTest {
    private static final int BOOT_SECONDS = 120;
    private static final int SECONDS = 30;

    @TempDir
    Path directory;

    @Test
    void shouldRefuseTheLateWritesOfALostHostOnceItsVmRunsElsewhere() throws Exception {
        MachineImage.assumeKernelModule("tcm_loop");
        String script = """
                for module in sd_mod target_core_file tcm_loop; do /bin/busybox modprobe $module; done
                /bin/busybox mkdir -p /var/target/pr
                /bin/busybox mount -t configfs config /sys/kernel/config
                target=/sys/kernel/config/target
                disk=$target/core/fileio_0/disk
                /bin/busybox mkdir -p $disk
                echo fd_dev_name=/tmp/disk,fd_dev_size=1048576 >$disk/control
                echo 1 >$disk/enable
                for host in 0 1; do
                    group=$target/loopback/naa.600140500000000$host/tpgt_1
                    /bin/busybox mkdir -p $group/lun/lun_0
                    echo naa.600140511111111$host >$group/nexus
                    /bin/busybox ln -s $disk $group/lun/lun_0/port
                done
                while [ ! -b /dev/sda ] || [ ! -b /dev/sdb ]; do /bin/busybox sleep 0.2; done
                /jre/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx48m -Xshare:auto \\
                    dev.liveset.io.ReservationGuest /dev/sda /dev/sdb
                """;
        try (ScriptedMachine machine = ScriptedMachine.start(
                "reservations", MachineHardware.standalone(directory, List.of()), ReservationGuest.class, script)) {
            machine.expect("at first: h0 writes, h1 writes, the disk has h1", BOOT_SECONDS);
            machine.expect("started on h0: h0 writes, h1 is refused, the disk has h0", SECONDS);
            machine.expect("taken over in ", SECONDS);
            machine.expect("started on h1: h1 writes, h0 is refused, the disk has h1", SECONDS);
            machine.expect("on the way to h0: h1 writes, h0 writes, the disk has h0", SECONDS);
            machine.expect("moved to h0: h0 writes, h1 is refused, the disk has h0", SECONDS);
            machine.expect("stopped: h0 writes, h1 writes, the disk has h1", SECONDS);
        }
    }
}
