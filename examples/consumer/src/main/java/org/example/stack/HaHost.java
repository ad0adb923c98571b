package org.example.stack;

import dev.liveset.io.LinuxHost;
import dev.liveset.io.libvirt.LibvirtHypervisor;
import dev.liveset.member.Member;
import dev.liveset.recovery.VmSpec;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;

public class HaHost {
    public static void main(String[] args) {
        Member member = LinuxHost.in(Path.of("/var/lib/mystack"))
                .member()
                .statefile("/mnt/shared/statefile") // a file on NFS, or a shared block device
                .createIfMissing("office", List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"))
                .self(args[0]) // this host's address
                .vms(LibvirtHypervisor.builder(Path.of("/mnt/shared/domains")).build(), 49_152) // MiB for VMs
                .journalListener(System.out::println)
                .start();
        LinuxHost.closeOnExit(member); // the VMs run on after SIGTERM, and move away at a shutdown
        member.joined().join(); // throws if a setting is wrong, or the watchdog is missing
    }

    static void protect(Member member, UUID db) throws Exception {
        member.joined().get();
        member.operations()
                .protect(VmSpec.builder(db, "db1").memoryMib(4096).build())
                .get()
                .orThrow();
    }
}
