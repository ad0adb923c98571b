package dev.liveset.runtime.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Creates files and directories that only their owner can access, whatever the umask. One that exists keeps its
 * permissions, which an administrator may have chosen.
 */
public final class PrivateFiles {
    private PrivateFiles() {}

    /** Creates the directory and those above it, as far as they are missing. */
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, mode(directory, "rwx------"));
    }

    /** Like {@link FileChannel#open(Path, OpenOption...)}. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), fileMode(file));
    }

    static FileAttribute<?>[] fileMode(Path file) {
        return mode(file, "rw-------");
    }

    /** Writes the file in place. {@link AtomicFiles} has the ways that survive a crash. */
    public static Path write(Path file, String text) throws IOException {
        try (OutputStream out = Channels.newOutputStream(open(file, CREATE, WRITE, TRUNCATE_EXISTING))) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return file;
    }

    /** Creates the file if it is missing, for a writer that would let the umask decide. */
    public static Path touch(Path file) throws IOException {
        open(file, CREATE, WRITE).close();
        return file;
    }

    private static FileAttribute<?>[] mode(Path path, String mode) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }
}
