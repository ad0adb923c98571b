package dev.liveset.examples.machines;

import dev.liveset.io.NfsGuest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the statefile with the kernel's NFS client. An emulated machine exports a small tmpfs to itself. */
@Tag("release")
class NfsGuestTest {
    private static final int SECONDS = 180;

    private static final String SCRIPT = """
            for module in nfsd nfsv4; do /bin/busybox modprobe $module; done
            /bin/busybox ip link set lo up
            /bin/busybox mkdir /export /share
            /bin/busybox mount -t tmpfs -o size=2m none /export
            /bin/busybox mount -t nfsd nfsd /proc/fs/nfsd
            /bin/busybox truncate -s 8M /export/statefile
            /bin/busybox cat >/tmp/serve <<'END'
            set -- 127.0.0.1
            EXPORT
            END
            /bin/sh /tmp/serve
            /jre/bin/java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xmx48m dev.liveset.io.NfsGuest
            echo "guest: end"
            """;

    @Test
    void shouldReportEveryRejectedWriteAndOutlastASlowOrAbsentServer(@TempDir Path directory) throws Exception {
        MachineImage.assumeKernelModule("nfsd");
        String script = SCRIPT.replace("EXPORT", Files.readString(MachineImage.SOURCES.resolve("nfs-export")));
        try (ScriptedMachine machine = ScriptedMachine.start(
                "nfs", MachineHardware.standalone(directory, List.of()), NfsGuest.class, script)) {
            machine.expect("full export: 0 of 600 writes returned", SECONDS);
            machine.expect("with room again: 600 of 600 writes returned", SECONDS);
            machine.expect("beside a slow read: the heartbeat is stored", SECONDS);
            machine.expect("without the server: the heartbeat waits", SECONDS);
            machine.expect("after its restart: the heartbeat is stored", SECONDS);
        }
    }
}
