package dev.liveset.io.libvirt.files;

import dev.liveset.runtime.files.SharedFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Takes from another host the NFS write delegations that QEMU and swtpm get for their files. While that host is away, even
 * a listing of such a file would cost all its guests their locks. A recall while it answers costs nothing, and the server
 * gives no new delegation while the file stays open (RECOVERY, "NFS outages").
 */
public final class WriteDelegations {
    /** A TPM keeps its files in a directory for its version. */
    private static final int DEPTH = 2;

    private WriteDelegations() {}

    /** Opens each file on NFS, and each one in such a directory. Call it only for a VM that runs on another host. */
    public static void recall(Collection<Path> paths) {
        for (Path path : paths) {
            try {
                if (SharedFile.isOnNfs4(path)) {
                    for (Path file : filesAt(path)) {
                        SharedFile.open(file).close();
                    }
                }
            } catch (IOException | UncheckedIOException e) {
                // The start check reports a file that is missing, and the next one tries again.
            }
        }
    }

    private static List<Path> filesAt(Path path) throws IOException {
        try (Stream<Path> files = Files.find(path.toRealPath(), DEPTH, (any, found) -> found.isRegularFile())) {
            return files.toList();
        }
    }
}
