package dev.liveset.io;

import dev.liveset.runtime.host.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * Detects that a block device's path now points to a different disk from the one that was opened, for example because a
 * link was changed or a volume was recreated. Without this check, the host would keep using the old disk alone.
 */
final class SameDevice {
    static final long PERIOD_NANOS = 1_000_000_000L;
    /** The sysfs attributes that identify an NVMe, a SCSI and a device-mapper disk. */
    private static final String[] IDENTITIES = {"wwid", "device/wwid", "dm/uuid"};

    private final Path path;
    private final Path devices;
    private final LongSupplier clock;
    private final String opened;
    private volatile long nextNanos;
    private volatile boolean lost;

    /**
     * Call this immediately before opening the device.
     *
     * @param devices the kernel's directory of block devices by number, {@code /sys/dev/block}
     */
    SameDevice(Path path, Path devices, LongSupplier clock) {
        this.path = path;
        this.devices = devices;
        this.clock = clock;
        this.opened = number(path);
        this.nextNanos = clock.getAsLong();
    }

    /** Returns the device number of a path as {@code major:minor}, or an empty string if there is none. */
    static String number(Path path) {
        try {
            return Mount.deviceNumber((long) Files.getAttribute(path, "unix:rdev"));
        } catch (IOException e) {
            return "";
        }
    }

    /** Throws if the path points to a different disk. Checks once a second, and on every call after a mismatch. */
    void require() throws IOException {
        long now = clock.getAsLong();
        if (!lost && now - nextNanos < 0) {
            return;
        }
        nextNanos = now + PERIOD_NANOS;
        boolean isOther = pointsToOtherDisk();
        lost = isOther;
        if (isOther) {
            throw new IOException("the path " + path + " leads to another disk than when this host opened it");
        }
    }

    /** Returns the present size of the opened disk, or 0 if the kernel does not tell it. */
    long sizeBytes() {
        String sectors = read(opened, "size");
        return sectors.matches("[0-9]{1,15}") ? Long.parseLong(sectors) * 512 : 0; // Whatever the disk's own sectors.
    }

    /** A missing path proves nothing: links are sometimes recreated, and I/O to a disk that is gone fails anyway. */
    private boolean pointsToOtherDisk() {
        String now = number(path);
        return !now.isEmpty() && !now.equals(opened) && !isSameDisk(now);
    }

    /** A multipath disk has one device for each path, and a link may switch between them. */
    private boolean isSameDisk(String other) {
        for (String identity : IDENTITIES) {
            String wanted = read(opened, identity);
            if (!wanted.isEmpty() && wanted.equals(read(other, identity))) {
                return true;
            }
        }
        return false;
    }

    private String read(String device, String identity) {
        try {
            return Files.readString(devices.resolve(device).resolve(identity)).strip();
        } catch (IOException e) {
            return "";
        }
    }
}
