package dev.liveset.examples.machines;

import java.nio.file.Path;
import java.util.Optional;

/** What the hosts of an emulated pool boot from. */
interface HostImage {
    /** Writes the initrd of all hosts: busybox, drivers, the init script and the pool's configuration file. */
    void writeInitrd(Path initrd, String poolFile) throws Exception;

    /** The server on whose share the hosts create their pool. Without one, they get a formatted disk. */
    default Optional<MachineHardware> nfsServer(Path directory, int port) {
        return Optional.empty();
    }

    /** Creates a host's local disk in the pool's directory, and returns its hardware. */
    MachineHardware host(Path directory, int number, int port) throws Exception;
}
