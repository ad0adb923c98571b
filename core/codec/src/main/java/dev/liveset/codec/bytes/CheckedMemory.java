package dev.liveset.codec.bytes;

import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;
import java.util.zip.CRC32C;

/**
 * A fixed-size block of off-heap memory that is page-aligned and little-endian. It has one owner, which must close it.
 * An access out of range throws {@link IndexOutOfBoundsException}, and an access after {@link #close()} throws
 * {@link IllegalStateException}. Only {@link ChronicleMemory} touches raw memory. Not thread-safe.
 */
public abstract sealed class CheckedMemory implements AutoCloseable permits ChronicleMemory, BufferMemory {
    public static final int PAGE_BYTES = 4096;
    private static final byte[] ZEROS = new byte[PAGE_BYTES];

    /** Owns the memory. Every view keeps it alive, so the bytes of a hung write are never freed. */
    private final ByteBuffer owner;

    private final ByteBuffer view;
    private final IntBuffer ints;
    private final CRC32C crc = new CRC32C();
    private int size;

    /**
     * @param owner a direct or heap buffer; the memory is its bytes from 0 to the limit
     */
    CheckedMemory(ByteBuffer owner) {
        this.owner = owner;
        this.view = owner.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        this.ints = view.asIntBuffer();
        this.size = owner.limit();
    }

    /** Allocates zeroed memory, using Chronicle Bytes if it is available and a plain buffer otherwise. */
    public static CheckedMemory allocate(int sizeBytes) {
        return ChronicleStart.WORKS
                ? new ChronicleMemory(alignedBuffer(sizeBytes))
                : new BufferMemory(alignedBuffer(sizeBytes));
    }

    /** Allocates a zeroed direct buffer that starts at a page boundary. */
    public static ByteBuffer alignedBuffer(int sizeBytes) {
        ByteBuffer padded = ByteBuffer.allocateDirect(sizeBytes + PAGE_BYTES).alignedSlice(PAGE_BYTES);
        return padded.slice(0, sizeBytes);
    }

    public final int sizeBytes() {
        return Math.max(size, 0);
    }

    /** Throws if the range is out of bounds or the memory is closed. */
    public final void check(int offset, int length) {
        // Use longs: with ints, the largest offsets would overflow and pass the check.
        if (((long) size - length - offset | offset | length) < 0) {
            throw refused(offset, length);
        }
    }

    /**
     * Throws unless the memory is open, the page is in bounds and the field is within the page. The page check is the
     * same for all fields of a record, and the field check uses only constants, so the JIT keeps a single check.
     */
    final void checkField(int page, int field, int length) {
        if (((long) size - PAGE_BYTES - page | page) < 0) {
            throw refused(page, PAGE_BYTES);
        }
        if (((long) PAGE_BYTES - length - field | field | length) < 0) {
            throw new IndexOutOfBoundsException(length + " bytes at " + field + " of a page");
        }
    }

    private RuntimeException refused(int offset, int length) {
        return size < 0
                ? new IllegalStateException("memory used after close")
                : new IndexOutOfBoundsException(length + " bytes at " + offset + " of " + size);
    }

    public abstract byte getByte(int offset);

    public abstract int getInt(int offset);

    public abstract long getLong(int offset);

    /** Reads an int field of the record whose page of {@link #PAGE_BYTES} starts at {@code page}. */
    public abstract int getInt(int page, int field);

    public abstract long getLong(int page, int field);

    public abstract void putByte(int offset, byte value);

    public abstract void putInt(int offset, int value);

    public abstract void putLong(int offset, long value);

    /** Writes an int field of the record whose page of {@link #PAGE_BYTES} starts at {@code page}. */
    public abstract void putInt(int page, int field, int value);

    public abstract void putLong(int page, int field, long value);

    /** Fills the array in one bulk read; Chronicle has nothing faster. The offset must be a multiple of 4. */
    public final void getInts(int offset, int[] into) {
        checkInts(offset, into);
        ints.get(offset / Integer.BYTES, into);
    }

    public final void putInts(int offset, int[] from) {
        checkInts(offset, from);
        ints.put(offset / Integer.BYTES, from);
    }

    private void checkInts(int offset, int[] array) {
        check(offset, array.length * Integer.BYTES);
        if (offset % Integer.BYTES != 0) {
            throw new IllegalArgumentException("offset " + offset + " is not a multiple of 4");
        }
    }

    public abstract void getBytes(int offset, byte[] into, int at, int length);

    public abstract void putBytes(int offset, byte[] from, int at, int length);

    /**
     * Returns the wrapping sum of a record's 32-bit words, from {@code from} inclusive to {@code to} exclusive.
     *
     * @param page the start of the record's page of {@link #PAGE_BYTES}
     * @param to an offset that is a multiple of 4 bytes after {@code from}
     */
    public abstract int sumWords(int page, int from, int to);

    /** Checks the range and returns the number of 32-bit words in it. */
    final int checkWords(int page, int from, int to) {
        int length = to - from;
        checkField(page, from, length);
        if (length % Integer.BYTES != 0) {
            throw new IllegalArgumentException(length + " bytes are not a whole number of words");
        }
        return length / Integer.BYTES;
    }

    public final void zero(int offset, int length) {
        check(offset, length);
        for (int done = 0; done < length; done += ZEROS.length) {
            putBytes(offset + done, ZEROS, 0, Math.min(ZEROS.length, length - done));
        }
    }

    /** Copies the buffer's remaining bytes without changing its position. */
    public final void copyFrom(ByteBuffer from, int offset) {
        int length = from.remaining();
        check(offset, length);
        view.limit(offset + length).position(offset);
        int position = from.position();
        view.put(from);
        from.position(position);
    }

    public final void copyTo(int offset, int length, ByteBuffer into) {
        into.put(buffer(offset, length));
    }

    /** Returns a view for I/O. The view is reused, so it is valid only until the next call on this memory. */
    public final ByteBuffer buffer(int offset, int length) {
        check(offset, length);
        return view.limit(offset + length).position(offset);
    }

    /** Returns a new view, which is safe to access even after {@link #close()}. */
    public final ByteBuffer newBuffer(int offset, int length) {
        check(offset, length);
        return owner.slice(offset, length).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Starts a CRC32C with these bytes. */
    public final CheckedMemory crcOf(int offset, int length) {
        crc.reset();
        crc.update(buffer(offset, length));
        return this;
    }

    /** Adds these bytes to the CRC32C. */
    final CheckedMemory crcAnd(int offset, int length) {
        crc.update(buffer(offset, length));
        return this;
    }

    /** Returns the CRC32C of the bytes added since {@link #crcOf}. */
    public final int crc() {
        return (int) crc.getValue();
    }

    /** Keeps the memory alive while raw addresses into it are in use. */
    @SuppressWarnings("ReachabilityFenceUsage") // Called after the access. A failed one needs no memory.
    final void keepAlive() {
        Reference.reachabilityFence(owner);
    }

    @Override
    public void close() {
        size = -1;
    }
}
