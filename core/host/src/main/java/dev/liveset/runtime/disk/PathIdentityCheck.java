package dev.liveset.runtime.disk;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.function.LongSupplier;

/**
 * Detects that a path no longer refers to the file that was opened, because the file was deleted or replaced or its
 * file system was unmounted. The open file keeps working, so this host would otherwise be cut off from the hosts that
 * open the new one.
 */
public final class PathIdentityCheck {
    /** A check takes a few microseconds, and occasionally a round trip to the server on a network file system. */
    public static final long PERIOD_NANOS = 1_000_000_000L;

    private final Path path;
    private final boolean shared;
    private final Object key;
    private final LongSupplier clock;
    private volatile long nextNanos;
    private volatile boolean lost;

    /**
     * Create this just before opening the file, so that a replacement in between is also detected.
     *
     * @param shared whether other machines may replace the file
     */
    public PathIdentityCheck(Path path, boolean shared, LongSupplier clock) throws IOException {
        this.path = path;
        this.shared = shared;
        this.key = key(path);
        this.clock = clock;
        this.nextNanos = clock.getAsLong();
    }

    private static Object key(Path path) throws IOException {
        return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    }

    /**
     * Throws if the path refers to another file or to none. Checks once a second, or on every call while the file is
     * lost.
     */
    public void require() throws IOException {
        long now = clock.getAsLong();
        if (!lost && now - nextNanos < 0) {
            return;
        }
        nextNanos = now + PERIOD_NANOS;
        String what = whatHappened();
        lost = what != null;
        if (what != null) {
            throw new IOException("the statefile " + path + " " + what + " while this host had it open");
        }
    }

    /** NFS caches a directory for up to a minute, but asks its server when the directory is opened. */
    private void refreshNames() {
        try (DirectoryStream<Path> unused =
                Files.newDirectoryStream(path.toAbsolutePath().getParent())) {
            // Opening the directory is enough.
        } catch (IOException e) {
            // The change will be detected later.
        }
    }

    /** Describes what happened to the file. Returns null if the path still appears to refer to it. */
    private String whatHappened() {
        try {
            if (shared) {
                refreshNames();
            }
            Object now = key(path);
            return key == null || key.equals(now) ? null : "was replaced by another file";
        } catch (NoSuchFileException e) {
            return "was deleted, moved or unmounted";
        } catch (IOException e) {
            return null; // A directory that this user may not search says nothing about the file.
        }
    }
}
