package dev.liveset.io.libvirt.files;

import dev.liveset.runtime.files.SharedFile;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** Compares the times of files whose servers may have different clocks. */
final class FileTimes {
    /** Some file systems keep only whole seconds. */
    static final long ROUNDING_MILLIS = 2_000;

    private FileTimes() {}

    /** Returns how much later the file was last written than the other. A delay makes the file look younger. */
    static long millisAfter(Path file, Path other) throws IOException {
        if (isOnSameDevice(file, other)) {
            return modifiedMillis(file) - modifiedMillis(other);
        }
        long ageMillis = ageMillis(file);
        return ageMillis(other) - ageMillis;
    }

    static boolean isOnSameDevice(Path file, Path other) throws IOException {
        return Files.getAttribute(file, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
    }

    /** Returns the time since the last write, by the clock of the file's server. */
    static long ageMillis(Path file) throws IOException {
        long modifiedMillis = modifiedMillis(file);
        return nowMillisIn(file.toRealPath().getParent()) - modifiedMillis;
    }

    static long modifiedMillis(Path file) throws IOException {
        refresh(file);
        return Files.getLastModifiedTime(file).toMillis();
    }

    /** An NFS client remembers a file's time for up to a minute, unless the file is opened. */
    static void refresh(Path file) throws IOException {
        if (Files.isDirectory(file)) {
            FileChannel.open(file).close();
        } else if (Files.isReadable(file)) {
            SharedFile.open(file).close();
        }
    }

    /** Takes this host's time for that of a server that accepts no new file. */
    static long nowMillisIn(Path directory) {
        Path probe = directory.resolve(".liveset-" + UUID.randomUUID() + ".tmp");
        try {
            return Files.getLastModifiedTime(SharedFile.write(probe, new byte[0]))
                    .toMillis();
        } catch (IOException e) {
            return System.currentTimeMillis();
        } finally {
            probe.toFile().delete();
        }
    }
}
