package dev.liveset.io.nfs;

import dev.liveset.runtime.files.MountTable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the NFS clients through which this machine has locks, as QEMU has on its images. Only these get a witness of their
 * own, because its lock keeps a share from being unmounted. Nothing here touches a share.
 */
final class LockedMounts {
    /** The kind of a lock, and its device in hexadecimal. */
    private static final Pattern LOCK =
            Pattern.compile("\\d+: (\\w+) .* (\\p{XDigit}{1,7}):(\\p{XDigit}{1,7}):\\d+ .*");

    private LockedMounts() {}

    /**
     * Returns the oldest writable mount with locks for each client.
     *
     * @param covered the clients to leave out
     */
    static Map<NfsClient, Path> find(Path root, Iterable<MountTable.Entry> mounts, Set<NfsClient> covered) {
        Map<NfsClient, Path> found = new HashMap<>();
        Set<String> locked = null; // The list of locks is dear to read, and most hosts have only one client.
        for (MountTable.Entry mount : mounts) {
            try {
                NfsClient client = NfsClient.of(root, mount);
                if (covered.contains(client) || mount.options().contains("ro")) {
                    continue;
                }
                locked = locked == null ? devices(root, "POSIX", "OFDLCK") : locked;
                if (locked.contains(mount.device())) {
                    found.putIfAbsent(client, mount.point());
                }
            } catch (IOException e) {
                // No survivor could report this client.
            }
        }
        return found;
    }

    /** Witnesses lock their whole file, while QEMU locks ranges of bytes. */
    static Set<String> devicesWithFileLocks(Path root) {
        return devices(root, "FLOCK");
    }

    private static Set<String> devices(Path root, String... kinds) {
        return MountTable.lines(root.resolve("proc/locks")).stream()
                .map(LOCK::matcher)
                .filter(lock -> lock.matches() && List.of(kinds).contains(lock.group(1)))
                .map(lock -> Integer.parseInt(lock.group(2), 16) + ":" + Integer.parseInt(lock.group(3), 16))
                .collect(Collectors.toSet());
    }
}
