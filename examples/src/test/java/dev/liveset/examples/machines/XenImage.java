package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** Turns the emulated hosts into Xen hosts with libvirt, from the files that {@code .ci/xen} builds. */
record XenImage(MachineImage linux, boolean isPvh) implements HostImage {
    static final Path HYPERVISOR = Path.of("../io-native/target/xen/xen");
    static final Path USR = HYPERVISOR.resolveSibling("usr.img");

    /** The UUID in guest.xml. */
    private static final String GUEST = "00000000-0000-4000-8000-000000000101";

    /** Skips the test if no Xen is available. */
    static XenImage make(boolean isPvh) throws Exception {
        assumeTrue(Files.exists(USR), "no Xen hosts: run .ci/xen to build the files they boot from");
        return new XenImage(MachineImage.withoutDrill(), isPvh);
    }

    @Override
    public void writeInitrd(Path initrd, String poolFile) throws Exception {
        Path root = Files.createDirectories(initrd.resolveSibling("root"));
        Files.copy(MachineImage.SOURCES.resolve("dom0"), root.resolve("dom0"));
        linux.writeInitrd(initrd, poolFile);
        Path shared = Files.createDirectories(initrd.resolveSibling("shared"));
        String guest = Files.readString(MachineImage.SOURCES.resolve("guest.xml"));
        Files.writeString(
                shared.resolve(GUEST + ".xml"), isPvh ? guest.replace("'xenpv'>linux", "'xenpvh'>xenpvh") : guest);
    }

    @Override
    public MachineHardware host(Path directory, int number, int port) throws Exception {
        MachineHardware hardware = MachineHardware.host(linux, directory, number, port);
        MachineImage.makeDisk(hardware.file(".state"), "", "16M");
        return hardware.withXen(directory.resolve("shared"), isPvh);
    }
}
