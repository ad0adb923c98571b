package dev.liveset.examples.machines;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Gives the emulated hosts Pacemaker, Corosync and SBD, from the disk that {@code benchmarks/failover.sh} builds.
 *
 * @param linux the machines
 * @param totem more lines for that section of corosync.conf
 * @param watchdogSeconds SBD's watchdog timeout
 */
record PacemakerImage(MachineImage linux, String totem, int watchdogSeconds) implements HostImage {
    /** Also has qemu-io. */
    static final Path USR = Path.of("../io-native/target/pacemaker/usr.img");

    /** Skips the test if that disk is missing. */
    static void assumeDisk() {
        assumeTrue(Files.exists(USR), "no Pacemaker hosts: benchmarks/failover.sh builds their disk");
    }

    @Override
    public void writeInitrd(Path initrd, String poolFile) throws Exception {
        Path root = Files.createDirectories(initrd.resolveSibling("root"));
        Files.copy(MachineImage.SOURCES.resolve("pacemaker"), root.resolve("pacemaker"));
        Files.writeString(root.resolve("timings"), "totem='" + totem + "'\nwatchdog=" + watchdogSeconds + "\n");
        linux.writeInitrd(initrd, poolFile);
    }

    @Override
    public MachineHardware host(Path directory, int number, int port) throws Exception {
        return linux.host(directory, number, port).withPacemaker(USR);
    }
}
