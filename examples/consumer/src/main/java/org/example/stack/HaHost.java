package org.example.stack;

import dev.liveset.io.LinuxHost;
import dev.liveset.io.libvirt.DomainAdoption;
import dev.liveset.io.libvirt.LibvirtHypervisor;
import dev.liveset.member.Member;
import java.nio.file.Path;
import java.util.List;

public class HaHost {
    static final LibvirtHypervisor.Builder LIBVIRT = LibvirtHypervisor.builder(Path.of("/mnt/shared/domains"));

    public static void main(String[] args) {
        Member member = LinuxHost.in(Path.of("/var/lib/mystack"))
                .member()
                .statefile("/mnt/shared/statefile") // on NFS; the pool's key is made beside it
                .createIfMissing("office", List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"))
                .self(args[0]) // this host's address
                .vms(LIBVIRT.build(), 49_152) // MiB for VMs
                .journalListener(System.out::println)
                .start();
        LinuxHost.closeOnExit(member); // the VMs run on after SIGTERM, and move away at a shutdown
        member.joined().join(); // throws if a setting is wrong, or the watchdog is missing
    }

    static void protect(Member member, String name) throws Exception {
        DomainAdoption.protect(LIBVIRT, member.joined().get(), name).orThrow();
    }
}
