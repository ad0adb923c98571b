package dev.liveset.io;

import dev.liveset.runtime.host.Mount;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds out what is using a block device on this machine: a mounted file system, or a device stacked on top of it. */
final class DeviceUse {
    /** The kernel's directory of block devices by number. */
    static final Path DEVICES = Path.of("/sys/dev/block");

    private DeviceUse() {}

    /** Describes what is using a device that the kernel refuses to open exclusively, and what to do about it. */
    static String words(String device, List<Mount> mounts) {
        for (Mount mount : mounts) {
            if (mount.device().equals(device) || isPartition(mount.device(), device)) {
                return "is mounted at " + mount.point()
                        + "; unmount it, or give the disk that is meant for the statefile";
            }
        }
        try (DirectoryStream<Path> holders =
                Files.newDirectoryStream(DEVICES.resolve(device).resolve("holders"))) {
            for (Path holder : holders) {
                return "is part of /dev/" + holder.getFileName()
                        + " (multipath, LVM or RAID); give that device, or another disk";
            }
        } catch (IOException e) {
            // Without /sys, we know only that the kernel refused.
        }
        return "is in use on this machine, perhaps as swap space; give the disk that is meant for the statefile";
    }

    /** Whether the device is a partition of the disk. In /sys, partitions are subdirectories of their disk. */
    private static boolean isPartition(String device, String disk) {
        try (Stream<Path> parts = Files.list(DEVICES.resolve(disk).toRealPath())) {
            return parts.map(part -> part.resolve("dev"))
                    .filter(Files::isRegularFile)
                    .anyMatch(number -> {
                        try {
                            return Files.readString(number).strip().equals(device);
                        } catch (IOException e) {
                            return false;
                        }
                    });
        } catch (IOException e) {
            return false;
        }
    }
}
