package dev.liveset.runtime.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.UUID;

/** Replaces files so that a reader sees either the old or the new content. The new file is private by default. */
public final class AtomicFiles {
    private AtomicFiles() {}

    /** Replaces a local file that has a single writer. The new content survives a reset that follows at once. */
    public static void replace(Path file, byte[] content) throws IOException {
        Path draft = draftOf(file);
        try (FileChannel channel = PrivateFiles.open(
                draft, StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING)) {
            for (ByteBuffer bytes = ByteBuffer.wrap(content); bytes.hasRemaining(); ) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        sync(directoryOf(file));
    }

    /** Like {@link #replace(Path, byte[])}, for content that a reset makes worthless. Does not wait for the disk. */
    public static void replaceVolatile(Path file, String text) throws IOException {
        Files.move(PrivateFiles.write(draftOf(file), text), file, StandardCopyOption.ATOMIC_MOVE);
    }

    /**
     * Durably replaces a file that may be secret, or on shared storage.
     *
     * @param mode permissions such as {@code rw-r-----}; no other user can read the content at any time
     */
    public static void publish(Path file, byte[] content, String mode) throws IOException {
        publish(
                file,
                draft -> Files.setPosixFilePermissions(
                        SharedFile.write(draft, content), PosixFilePermissions.fromString(mode)),
                draft -> {});
    }

    /**
     * Like {@link #publish(Path, byte[], String)}, with more control.
     *
     * @param write fills a draft that only its owner can read, with {@link SharedFile#write}, and sets its permissions
     * @param lastCheck runs when the draft is durable, and throws to keep the old file
     */
    public static void publish(Path file, Step write, Step lastCheck) throws IOException {
        Path draft = directoryOf(file).resolve(".liveset" + UUID.randomUUID() + ".tmp");
        SharedFile.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)
                .close();
        try {
            write.run(draft);
            try (SharedFile written = SharedFile.open(draft)) {
                written.sync();
            }
            lastCheck.run(draft);
            rename(draft, file);
        } finally {
            Files.deleteIfExists(draft);
        }
    }

    /** Durably replaces a file with a draft that the caller has written and {@linkplain #sync synced}. */
    public static void rename(Path draft, Path file) throws IOException {
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        try {
            sync(directoryOf(file));
        } catch (IOException e) {
            // Some network file systems cannot sync a directory. Their servers have made the rename durable.
            if (!isUnsupported(e)) {
                throw e;
            }
        }
    }

    /** Java gives the error only as text in the user's language. Linux cannot sync /dev/null either, which shows the text. */
    static boolean isUnsupported(IOException failure) {
        try {
            sync(Path.of("/dev/null"));
            return false;
        } catch (IOException e) {
            return Objects.equals(e.getMessage(), failure.getMessage())
                    || "Operation not supported".equals(failure.getMessage());
        }
    }

    /** Durably deletes a local file, if it exists. */
    public static void delete(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            sync(directoryOf(file));
        }
    }

    /** Work on the draft of a file. */
    public interface Step {
        void run(Path draft) throws IOException;
    }

    /** The name is fixed, so that resets leave at most one draft behind. */
    private static Path draftOf(Path file) {
        return file.resolveSibling(file.getFileName() + ".new");
    }

    private static Path directoryOf(Path file) {
        return file.toAbsolutePath().getParent();
    }

    /** Makes the content of a file, or the entries of a directory, durable. */
    public static void sync(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
    }
}
