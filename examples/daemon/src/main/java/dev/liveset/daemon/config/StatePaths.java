package dev.liveset.daemon.config;

import java.nio.file.Files;
import java.nio.file.Path;

/** Paths that both the daemon and its command-line clients use. */
public final class StatePaths {
    /** The state directory, unless the configuration names another. */
    public static final String DEFAULT_DIRECTORY = "/var/lib/liveset";

    /** The record of the watchdog's drill, unless the configuration names another. */
    public static final String DEFAULT_DRILL = DEFAULT_DIRECTORY + "/drill";

    /** While this file is in the state directory, the host stays out of the pool whatever the pool table says. */
    public static final String OFF = "off";

    /** The JVM's class data archive for the installed jar, relative to the root directory. */
    public static final String CLASS_ARCHIVE = "var/cache/liveset/classes.jsa";

    private StatePaths() {}

    /** Whether a host has ever run with this state directory. */
    public static boolean isUsed(Path directory) {
        return Files.exists(directory.resolve("incarnation"));
    }
}
