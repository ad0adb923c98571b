package dev.liveset.io.libvirt.files;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Tells from one look at the shared directory that no VM's file was created, replaced or removed, so that the files of
 * each VM need no look of their own. It does not see a file that is edited in place. Not thread-safe.
 */
public final class DirectoryWatch {
    /** Some file systems keep only whole seconds, so a second change within this time may not alter the times. */
    private static final long TICK_NANOS = 2_000_000_000L;

    private final Path directory;
    private Map<String, Object> attributes;
    private long changedNanos;
    private long lookedNanos;
    private long version;

    DirectoryWatch(Path directory) {
        this.directory = directory;
    }

    /** Returns a number that differs from the last one if a file may have changed since. Blocks if the share hangs. */
    public long look(long nowNanos) {
        Map<String, Object> now = read();
        if (!now.equals(attributes)) {
            attributes = now;
            changedNanos = nowNanos;
            version++;
        } else if (lookedNanos - changedNanos < TICK_NANOS) {
            version++;
        }
        lookedNanos = nowNanos;
        return version;
    }

    private Map<String, Object> read() {
        DomainFile.refresh(directory);
        try {
            return Files.readAttributes(directory, "unix:lastModifiedTime,ctime,dev,ino");
        } catch (IOException e) {
            return Map.of();
        }
    }
}
