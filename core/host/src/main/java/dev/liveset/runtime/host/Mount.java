package dev.liveset.runtime.host;

import dev.liveset.runtime.files.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/**
 * A mounted file system, as listed by Linux.
 *
 * @param device the number of the underlying device, as {@code major:minor}
 * @param point the mount point
 */
public record Mount(String device, Path point) {
    /** The type reported for a file system that is not in any mount table. */
    public static final String UNKNOWN = "unknown";

    private static final Path TABLE = Path.of("/proc/self/mountinfo");
    private static final Path TABLE_OF_INIT = Path.of("/proc/1/mountinfo");

    /** Returns all mounts that this process can see, oldest first; empty on systems other than Linux. */
    public static List<Mount> all() {
        return MountTable.read(TABLE).stream()
                .map(entry -> new Mount(entry.device(), entry.point()))
                .toList();
    }

    /** Formats a C library {@code dev_t} as {@code major:minor}. */
    public static String deviceNumber(long device) {
        long major = device >>> 8 & 0xfff | device >>> 32 & ~0xfffL;
        long minor = device & 0xff | device >>> 12 & 0xffff_ff00L;
        return major + ":" + minor;
    }

    public static boolean stallsWithHosts(Path file) throws IOException {
        return MountTable.containing(file.toRealPath(), MountTable.read(TABLE))
                .filter(MountTable.Entry::stallsWithHosts)
                .isPresent();
    }

    /** Returns the type of the file system that contains the file, or {@link #UNKNOWN}. */
    public static String typeOf(Path file) throws IOException {
        List<MountTable.Entry> mounts = MountTable.read(TABLE);
        if (mounts.isEmpty()) {
            try {
                return Files.getFileStore(file).type();
            } catch (IOException | InvalidPathException e) {
                return UNKNOWN;
            }
        }
        String device = deviceNumber((long) Files.getAttribute(file, "unix:dev"));
        String type = typeOf(device, file.toRealPath(), mounts);
        // A chroot cannot see the mount that contains it, but init can.
        return type.equals(UNKNOWN) ? typeOfDevice(device, MountTable.read(TABLE_OF_INIT)) : type;
    }

    public static String typeOf(String device, Path realPath, List<MountTable.Entry> mounts) {
        String type = typeOfDevice(device, mounts);
        if (!type.equals(UNKNOWN)) {
            return type;
        }
        // On some file systems, such as btrfs, files have device numbers that match no mount.
        return MountTable.containing(realPath, mounts)
                .map(MountTable.Entry::type)
                .orElse(UNKNOWN);
    }

    private static String typeOfDevice(String device, List<MountTable.Entry> mounts) {
        return mounts.stream()
                .filter(mount -> mount.device().equals(device))
                .map(MountTable.Entry::type)
                .findFirst()
                .orElse(UNKNOWN);
    }
}
