package dev.liveset.io.nfs;

import dev.liveset.internal.IoReason;
import dev.liveset.runtime.files.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Keeps this machine's NFS client from asking for delegations of directories, as the newest kernels do. A program cannot
 * decline these. While the host is away, any new file in such a directory would cost its guests their locks.
 */
final class DirectoryDelegations {
    private final Path parameter;
    private final Consumer<String> warnings;
    private boolean hasFailed;

    /** @param root the directory that holds {@code sys} */
    DirectoryDelegations(Path root, Consumer<String> warnings) {
        parameter = root.resolve("sys/module/nfsv4/parameters/directory_delegations");
        this.warnings = warnings;
    }

    /** The kernel returns one that it already has at the next use of that directory. */
    void turnOff() {
        if (hasFailed || !MountTable.lines(parameter).contains("Y")) {
            return;
        }
        try {
            Files.writeString(parameter, "N");
        } catch (IOException e) {
            hasFailed = true;
            warnings.accept("A long outage of the NFS network can cut this host's guests off from their disks, because "
                    + parameter + " cannot be set to N: " + IoReason.of(e) + ".");
        }
    }
}
