package dev.liveset.statefile;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The shared disk or file that holds the statefile (VDI stands for virtual disk image). Reads and writes must bypass
 * every cache between the host and the shared storage.
 *
 * <p>A call may block forever if the disk hangs. Liveset makes one call at a time from a dedicated thread, unless
 * {@link #allowsConcurrentCalls} is true, and never interrupts a call. To a running host, a {@link RuntimeException} is
 * an I/O error like any other. Check an implementation with {@code StatefileVdiContract}.
 */
@NullMarked
public interface StatefileVdi extends AutoCloseable {
    /** Every implementation must accept offsets, lengths and buffer addresses that are multiples of this many bytes. */
    int ALIGNMENT_BYTES = 4096;

    /** Returns the present size of the device or file, in bytes. It may be enlarged for more hosts while it is open. */
    long sizeBytes() throws IOException;

    /**
     * Fills the buffer, from its position to its limit, with the bytes at the given offset. Nothing may write to the
     * buffer after this method returns or throws, because Liveset validates and reads the content in place.
     *
     * @throws IOException if not all of the bytes could be read
     */
    void read(long offset, ByteBuffer into) throws IOException;

    /**
     * Writes the buffer, from its position to its limit, at the given offset. The data must be durable when this method
     * returns. If it throws, any part of the data may have reached the disk or may still reach it later.
     *
     * @throws IOException if not all of the bytes could be written, as beyond the end of the disk
     */
    void write(long offset, ByteBuffer from) throws IOException;

    /**
     * Returns a warning if this storage will fail unless an operator acts, for example because disk space is low.
     * Otherwise returns an empty string. Use complete sentences, and end with what to do. This method must not block,
     * because the host calls it after every read and reports each new warning.
     */
    default String warning() {
        return "";
    }

    /**
     * Returns whether several threads may call this object at once. A new master then reads up to 32 hosts' records
     * together, and heartbeats do not wait for them. Otherwise a master's failover takes longer with each host. A read
     * that overlaps a write may return any mix of old and new sectors. A wrapper should return its disk's answer.
     */
    default boolean allowsConcurrentCalls() {
        return false;
    }

    @Override
    void close() throws IOException;
}
