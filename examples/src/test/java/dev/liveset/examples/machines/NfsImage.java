package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Puts the hosts of another image on a Linux NFS server with its default lease of 90 s. The share has the statefile and
 * each VM's image, and a VM is a QEMU process that locks its image.
 */
record NfsImage(HostImage hosts) implements HostImage {
    @Override
    public Optional<MachineHardware> nfsServer(Path directory, int port) {
        return Optional.of(MachineHardware.nfsServer(directory, port));
    }

    @Override
    public void writeInitrd(Path initrd, String poolFile) throws Exception {
        Path root = Files.createDirectories(initrd.resolveSibling("root"));
        for (String script : List.of("nfs-server", "nfs-export", "nfs-client", "qemu-vm")) {
            Files.copy(MachineImage.SOURCES.resolve(script), root.resolve(script));
        }
        assertTrue(root.resolve("qemu-vm").toFile().setExecutable(true));

        Path share = Files.createDirectories(root.resolve("share"));
        MachinePool.format(Files.writeString(share.resolve("pool.conf"), poolFile.replace("serial:sf", "statefile")));
        for (int vm = 1; vm <= 3; vm++) {
            ReadmeProgram.run(share, "qemu-img create -q -f qcow2 vm" + vm + ".qcow2 16M");
        }
        hosts.writeInitrd(initrd, poolFile.replace("serial:sf", "/mnt/shared/statefile"));
    }

    @Override
    public MachineHardware host(Path directory, int number, int port) throws Exception {
        Files.write(directory.resolve("statefile"), new byte[0]); // The machines have that disk, but do not use it.
        return hosts.host(directory, number, port).withUsr(PacemakerImage.USR).withStorageCard(port);
    }
}
