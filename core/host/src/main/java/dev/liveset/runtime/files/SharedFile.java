package dev.liveset.runtime.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import com.sun.nio.file.ExtendedOpenOption;
import dev.liveset.runtime.support.DirectExecutor;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * A regular file that other hosts use too. On NFS 4 it is opened for direct I/O, which declines the server's delegation.
 * A host that is away cannot return one, so a peer's next access would cost it all its locks (RECOVERY, "NFS outages").
 */
public final class SharedFile implements AutoCloseable {
    private static final Path MOUNTS = Path.of("/proc/self/mountinfo");
    private static final int CHUNK_BYTES = 1 << 15;

    private final Path file;
    /** Null on NFS 4. */
    private final FileChannel cached;
    /** Null on other storage. NFS needs no alignment, and only this kind of channel does not insist on one. */
    private final AsynchronousFileChannel direct;

    private SharedFile(Path file, FileChannel cached, AsynchronousFileChannel direct) {
        this.file = file;
        this.cached = cached;
        this.direct = direct;
    }

    /** Opens the file for reading. */
    public static SharedFile open(Path file) throws IOException {
        return open(file, READ);
    }

    /** A file that this creates is private. */
    static SharedFile open(Path file, OpenOption... options) throws IOException {
        if (!isOnNfs4(file)) {
            return new SharedFile(file, PrivateFiles.open(file, options), null);
        }
        return openDirect(file, options);
    }

    private static SharedFile openDirect(Path file, OpenOption... options) throws IOException {
        Set<OpenOption> all = new HashSet<>(List.of(options));
        all.add(ExtendedOpenOption.DIRECT);
        return new SharedFile(
                file, null, AsynchronousFileChannel.open(file, all, new DirectExecutor(), PrivateFiles.fileMode(file)));
    }

    /** Returns whether the server of this file may give out delegations. The file need not exist. */
    public static boolean isOnNfs4(Path file) throws IOException {
        List<MountTable.Entry> mounts = MountTable.read(MOUNTS);
        if (mounts.stream().noneMatch(MountTable.Entry::isNfs4)) {
            return false;
        }
        Path place = Files.isSymbolicLink(file) && Files.exists(file)
                ? file
                : file.toAbsolutePath().resolveSibling(".");
        return MountTable.containing(place.toRealPath(), mounts)
                .filter(MountTable.Entry::isNfs4)
                .isPresent();
    }

    /** Returns the file's content, or its beginning if it is longer than the limit. */
    public static byte[] readBytes(Path file, int mostBytes) throws IOException {
        if (!isOnNfs4(file)) {
            try (InputStream plain = Files.newInputStream(file)) {
                return plain.readNBytes(mostBytes);
            }
        }
        try (SharedFile open = openDirect(file, READ)) {
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            int length = CHUNK_BYTES;
            while (length == CHUNK_BYTES) {
                ByteBuffer chunk = open.read(content.size(), Math.min(CHUNK_BYTES, mostBytes - content.size()));
                length = chunk.limit();
                content.write(chunk.array(), chunk.arrayOffset(), length);
            }
            return content.toByteArray();
        }
    }

    /** Like {@link Files#readString(Path)}. */
    public static String readString(Path file) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(readBytes(file, Integer.MAX_VALUE));
        return StandardCharsets.UTF_8.newDecoder().decode(bytes).toString();
    }

    /** Writes the file in place, and makes it private if it is new. {@link AtomicFiles} has ways that survive a crash. */
    public static Path write(Path file, byte[] content) throws IOException {
        try (SharedFile open = open(file, CREATE, WRITE, TRUNCATE_EXISTING)) {
            open.writeAll(content);
        }
        return file;
    }

    /** Replaces the beginning of an existing file, and returns when that would outlast a power cut. */
    public static void overwrite(Path file, byte[] content) throws IOException {
        try (SharedFile open = open(file, WRITE)) {
            open.writeAll(content);
            open.sync();
        }
    }

    private void writeAll(byte[] content) throws IOException {
        for (ByteBuffer bytes = ByteBuffer.wrap(content); bytes.hasRemaining(); ) {
            writeAt(bytes, bytes.position());
        }
    }

    private int writeAt(ByteBuffer from, long offset) throws IOException {
        try {
            return cached != null ? cached.write(from, offset) : result(direct.write(from, offset));
        } catch (IOException e) {
            try (FileChannel plain = reopenIfUnaligned(e, WRITE)) {
                return plain.write(from, offset);
            }
        }
    }

    /** Returns this many bytes from the offset on, or fewer if the file ends before. */
    public ByteBuffer read(long offset, int size) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(size);
        while (bytes.hasRemaining() && readAt(bytes, offset + bytes.position()) > 0) {
            // Keep reading until the buffer is full or the file ends.
        }
        return bytes.flip();
    }

    private int readAt(ByteBuffer into, long offset) throws IOException {
        try {
            return cached != null ? cached.read(into, offset) : result(direct.read(into, offset));
        } catch (IOException e) {
            try (FileChannel plain = reopenIfUnaligned(e, READ)) {
                return plain.read(into, offset);
            }
        }
    }

    /** A file below an NFS mount may be on another file system all the same, which insists on alignment. */
    private FileChannel reopenIfUnaligned(IOException failure, OpenOption access) throws IOException {
        if (direct == null || !"Invalid argument".equals(failure.getMessage())) {
            throw failure;
        }
        return FileChannel.open(file, access);
    }

    private static int result(Future<Integer> call) throws IOException {
        try {
            return call.get(); // It has already run, on this thread.
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    /** Returns whether another process has an exclusive lock. It tries a shared one, so two askers do not collide. */
    public boolean isLocked() throws IOException {
        try (FileLock lock =
                cached != null ? cached.tryLock(0, Long.MAX_VALUE, true) : direct.tryLock(0, Long.MAX_VALUE, true)) {
            return lock == null;
        }
    }

    void sync() throws IOException {
        if (cached != null) {
            cached.force(true);
        } else {
            direct.force(true);
        }
    }

    @Override
    public void close() throws IOException {
        (cached != null ? cached : direct).close();
    }
}
