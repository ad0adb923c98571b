package dev.liveset.daemon.admin;

import com.sun.jna.Native;
import com.sun.jna.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The installed copy of JNA's native library. Without it, JNA unpacks the library at every start, so a daemon could
 * neither join nor take over the watchdog while the disk is full.
 */
public final class NativeLibrary {
    /** JNA fails on a library of another version, so each version has its own directory. */
    private static final String DIRECTORY = "var/cache/liveset/jna-" + Native.VERSION_NATIVE;

    private static final String NAME = "libjnidispatch.so";

    /** The path of the copy, relative to the root directory. */
    static final String FILE = DIRECTORY + "/" + NAME;

    private NativeLibrary() {}

    /** Makes JNA use the installed copy, if there is one. Call this before the first native call. */
    public static void preferInstalled() {
        if (Files.exists(Path.of("/", FILE))) {
            System.getProperties().putIfAbsent("jna.boot.library.path", "/" + DIRECTORY);
        }
    }

    static byte[] content() throws IOException {
        try (InputStream library = Platform.class.getResourceAsStream(Platform.RESOURCE_PREFIX + "/" + NAME)) {
            if (library == null) {
                throw new IOException("JNA does not support " + Platform.RESOURCE_PREFIX);
            }
            return library.readAllBytes();
        }
    }
}
