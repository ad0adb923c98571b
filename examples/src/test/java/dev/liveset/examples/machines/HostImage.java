package dev.liveset.examples.machines;

import java.nio.file.Path;

/** What the hosts of an emulated pool boot from. */
interface HostImage {
    /** Writes the initrd of all hosts: busybox, drivers, the init script and the pool's configuration file. */
    void writeInitrd(Path initrd, String poolFile) throws Exception;

    /** Whether the hosts create their pool themselves, on a blank disk. */
    default boolean createsItsPool() {
        return false;
    }

    /** Creates a host's local disk in the pool's directory, and returns its hardware. */
    MachineHardware host(Path directory, int number, int port) throws Exception;
}
