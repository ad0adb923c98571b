package dev.liveset.runtime.disk;

import com.sun.nio.file.ExtendedOpenOption;
import dev.liveset.statefile.StatefileVdi;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A regular file that is accessed without the page cache, for storage that other machines also write. Java allows this
 * only in whole file system blocks. On NFS, a block is as large as the maximum write size, which can be several MiB.
 */
public final class DirectFile implements AutoCloseable {
    public static final long MAX_BLOCK_BYTES = 1 << 24;

    private static final int PAGE = StatefileVdi.ALIGNMENT_BYTES;
    /** Large enough to read all sections of the largest pool in one I/O. */
    private static final int AT_ONCE = 128 * PAGE;

    private final FileChannel file;
    private final long block;
    private final int capacity;
    private final ByteBuffer blocks;

    private DirectFile(FileChannel file, int block) {
        this.file = file;
        this.block = block;
        this.capacity = Math.max(block, AT_ONCE);
        this.blocks = ByteBuffer.allocateDirect(capacity + block).alignedSlice(block);
    }

    /**
     * Returns the smallest size in which the file can be read directly: a power of two, at least 4096 bytes. Returns 0
     * if its file system has no direct I/O. The size is found by trial, because {@code Files.getFileStore} needs the
     * file's mount to be in the mount table, which may not be the case in a chroot.
     */
    public static long blockBytes(Path path) throws IOException {
        FileChannel file;
        try {
            file = FileChannel.open(path, StandardOpenOption.READ, ExtendedOpenOption.DIRECT);
        } catch (IOException | UnsupportedOperationException e) {
            FileChannel.open(path, StandardOpenOption.READ).close(); // Throws if direct I/O was not the reason.
            return 0;
        }
        try (file) {
            for (int bytes = PAGE; ; bytes *= 2) {
                // Not a heap buffer: in Java 17 that leaves an entry in the thread's buffer cache that breaks later
                // I/O.
                ByteBuffer probe =
                        ByteBuffer.allocateDirect(2 * bytes).alignedSlice(bytes).limit(bytes);
                try {
                    file.read(probe, 0); // The read fails unless its size is a multiple of the block size.
                    return bytes;
                } catch (IOException e) {
                    if (bytes > MAX_BLOCK_BYTES) {
                        throw e;
                    }
                } catch (IllegalArgumentException e) {
                    return 0; // Java cannot align to a block size that is not a power of two, as on 9p.
                }
            }
        }
    }

    /** Throws {@link IOException} or {@link UnsupportedOperationException} if the file system has no direct I/O. */
    public static DirectFile open(Path path, int blockBytes) throws IOException {
        return new DirectFile(
                FileChannel.open(
                        path,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DSYNC,
                        ExtendedOpenOption.DIRECT),
                blockBytes);
    }

    public void read(long offset, ByteBuffer into) throws IOException {
        long position = offset;
        while (into.hasRemaining()) {
            long begin = position & -block;
            int before = (int) (position - begin);
            long wanted = before + into.remaining() + block - 1 & -block;
            blocks.clear().limit((int) Math.min(wanted, capacity));
            int length = Math.min(file.read(blocks, begin) - before, into.remaining());
            if (length <= 0) {
                throw new EOFException("the statefile ends at byte " + position + ", before the end of what is read");
            }
            into.put(into.position(), blocks, before, length).position(into.position() + length);
            position += length;
        }
    }

    /** Returns whether a single page can be written. The rest of a larger block belongs to other hosts. */
    public boolean writesPages() {
        return block == PAGE;
    }

    /** Writes whole pages. */
    public void write(long offset, ByteBuffer from) throws IOException {
        long position = offset;
        while (from.hasRemaining()) {
            int length = Math.min(from.remaining(), AT_ONCE);
            blocks.clear().put(0, from, from.position(), length).limit(length);
            while (blocks.hasRemaining()) {
                position += file.write(blocks, position);
            }
            from.position(from.position() + length);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
