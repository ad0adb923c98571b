package dev.liveset.daemon.xen;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.io.probe.XenHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of a Xen host, with an xl that prints prepared answers. */
public record FakeDom0(Path root) {
    public static final VmId DB = VmId.parse("00000000-0000-4000-8000-000000000101");

    public static FakeDom0 in(Path root) throws IOException {
        FakeDom0 dom0 = new FakeDom0(root);
        dom0.write("proc/xen/capabilities", "control_d\n");
        assertTrue(dom0.write("usr/sbin/xl", "#!/bin/sh\nexec cat \"$0.$1\"\n")
                .toFile()
                .setExecutable(true));
        dom0.bootedWith("placeholder dom0_mem=4G,max:4G");
        dom0.write("usr/sbin/xl.list", """
                Name                ID   Mem VCPUs\tState\tTime(s)   UUID                            Reason-Code\tSecurity Label
                Domain-0             0  4096     4     r-----      71.3 00000000-0000-0000-0000-000000000000        -        -
                db                   1  2048     1     -b----      12.0 00000000-0000-4000-8000-000000000101        -        -
                old mail             2  1024     2     --p---       0.0 5c0e7a52-6a3e-4c53-9a9b-0d0f3c9a1b77        -        -
                db-dm                3   128     1     -b----       1.5 6c0e7a52-6a3e-4c53-9a9b-0d0f3c9a1b77        -        -
                (null)               4     0     1     --ps-d       9.9 7c0e7a52-6a3e-4c53-9a9b-0d0f3c9a1b77        0        -
                """);
        return dom0;
    }

    public void bootedWith(String options) throws IOException {
        write(
                "usr/sbin/xl.info",
                "total_memory           : 32768\nfree_memory            : 25088\nxen_commandline        : " + options);
    }

    public Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    public XenHost host() {
        return XenHost.find(root).orElseThrow();
    }
}
