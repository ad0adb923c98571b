package dev.liveset.io.machine;

import com.sun.jna.Pointer;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Owns a block of page-aligned off-heap memory, as O_DIRECT requires. After {@link #close()}, every call throws and the
 * buffer must not be used.
 */
public final class PageMemory implements AutoCloseable {
    private static final long MAP_FAILED = -1;

    private final long address;
    private final int sizeBytes;
    private final ByteBuffer buffer;
    private boolean closed;

    public PageMemory(int sizeBytes) {
        Libc.require();
        if (sizeBytes <= 0) {
            throw new IllegalArgumentException("size " + sizeBytes);
        }
        this.sizeBytes = sizeBytes;
        address = Libc.mmap(0, sizeBytes, Libc.PROT_READ_WRITE, Libc.MAP_PRIVATE_ANONYMOUS, -1, 0);
        if (address == MAP_FAILED) {
            throw new LivesetException(
                    Code.INVALID_CONFIG, "No memory for I/O (" + sizeBytes + " bytes): " + Libc.strerror(Libc.errno()));
        }
        buffer = new Pointer(address).getByteBuffer(0, sizeBytes).order(ByteOrder.nativeOrder());
    }

    /**
     * Returns the address of the byte at {@code offset}, after checking that {@code length} bytes from there are in
     * bounds.
     */
    public long address(int offset, int length) {
        requireOpen();
        if ((offset | length) < 0 || length > sizeBytes - offset) {
            throw new IndexOutOfBoundsException(offset + " + " + length + " of " + sizeBytes);
        }
        return address + offset;
    }

    /**
     * Returns a view of the whole block in native byte order, always the same object. Do not use it after
     * {@link #close()}.
     */
    public ByteBuffer buffer() {
        requireOpen();
        return buffer;
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("memory was released");
        }
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            Libc.munmap(address, sizeBytes);
        }
    }
}
