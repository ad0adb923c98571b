package org.example.stack;

import dev.liveset.*;
import dev.liveset.io.LinuxHost;
import dev.liveset.io.libvirt.LibvirtHypervisor;
import dev.liveset.member.Member;
import dev.liveset.recovery.*;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.*;

public class HaHost {
    public static void main(String[] args) throws Exception {
        LinuxHost linux = LinuxHost.in(Path.of("/var/lib/mystack"));
        if (args[0].equals("drill")) {
            linux.drill().resetThisMachine(16, System.out::println);
            System.exit(1); // The watchdog has failed to reset the machine.
        }
        String self = args[0];
        List<String> hosts = List.of(args).subList(1, args.length);
        Member.Builder builder = linux.member()
                .statefile("/mnt/shared/statefile") // a file on NFS, or a shared block device
                .self(id(self), self, new InetSocketAddress(self, 21694))
                .vms(LibvirtHypervisor.builder(Path.of("/mnt/shared/domains")).build(), 49_152); // MiB for VMs
        if (!self.equals(hosts.get(0))) {
            builder.join().get(); // The member keeps running after main has returned.
            return;
        }
        Member member = builder.createIfMissing("office", TimingPresets.balanced())
                .join()
                .get();
        for (String host : hosts) {
            member.admit(id(host), host, new InetSocketAddress(host, 21694)).get();
        }
        UUID db = UUID.fromString("6f1c8a52-6a3e-4c53-9a9b-0d0f3c9a1b77"); // the UUID of a libvirt domain
        require(member.operations().setPool("ha", "yes").get());
        require(member.operations().add(db, "db1", 4096, Map.of()).get());
        require(member.operations().start(db).done().get());
        System.out.println("db1 is running, and restarts elsewhere if its host fails.");
    }

    static UUID id(String host) {
        return UUID.nameUUIDFromBytes(host.getBytes());
    }

    static void require(CommandResult result) {
        if (result.status() != CommandResult.Status.DONE) throw new IllegalStateException(result.sentence());
    }
}
