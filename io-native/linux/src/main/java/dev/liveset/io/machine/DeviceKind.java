package dev.liveset.io.machine;

import dev.liveset.runtime.host.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Determines what kind of file a path is without opening it. Opening a pipe or a terminal can hang, and other programs
 * hold most devices open for good reasons.
 */
public final class DeviceKind {
    private static final int KIND_BITS = 0170000;
    private static final int PIPE = 0010000;
    private static final int CHARACTER_DEVICE = 0020000;
    private static final int DIRECTORY = 0040000;
    private static final int BLOCK_DEVICE = 0060000;
    private static final int REGULAR_FILE = 0100000;
    private static final int SOCKET = 0140000;
    /** The device number of the first watchdog, for drivers that have no device class of their own. */
    private static final String FIRST_WATCHDOG = "10:130";

    private DeviceKind() {}

    /**
     * Describes the file if it is definitely not a watchdog. Returns an empty string if it may be one, or if the system
     * gives no information.
     *
     * @param characterDevices the kernel's directory of character devices by number, {@code /sys/dev/char}
     */
    public static String otherThanWatchdog(Path path, Path characterDevices) {
        try {
            int mode = (int) Files.getAttribute(path, "unix:mode");
            return switch (mode & KIND_BITS) {
                case REGULAR_FILE -> "a regular file";
                case DIRECTORY -> "a directory";
                case PIPE -> "a pipe";
                case SOCKET -> "a socket";
                case BLOCK_DEVICE -> "a block device";
                case CHARACTER_DEVICE ->
                    otherDevice(Mount.deviceNumber((long) Files.getAttribute(path, "unix:rdev")), characterDevices);
                default -> "";
            };
        } catch (IOException | UnsupportedOperationException | IllegalArgumentException e) {
            return "";
        }
    }

    private static String otherDevice(String number, Path characterDevices) throws IOException {
        if (number.equals(FIRST_WATCHDOG)) {
            return "";
        }
        Path real = characterDevices.resolve(number).resolve("subsystem").toRealPath();
        String subsystem = real.getFileName().toString();
        return subsystem.equals("watchdog") ? "" : "a device of another kind (" + subsystem + ")";
    }
}
