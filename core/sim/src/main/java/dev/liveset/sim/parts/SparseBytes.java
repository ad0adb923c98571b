package dev.liveset.sim.parts;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The content of a disk. Only the parts that were written take memory, and most of a statefile never is. */
final class SparseBytes {
    private static final int PAGE_BYTES = 1 << 16;
    private static final byte[] BLANK = new byte[PAGE_BYTES];

    /** Null for a page that was never written. */
    private byte[][] pages = new byte[0][];

    private long size;

    long size() {
        return size;
    }

    void grow(long moreBytes) {
        size += moreBytes;
        pages = Arrays.copyOf(pages, Math.toIntExact((size + PAGE_BYTES - 1) / PAGE_BYTES));
    }

    SparseBytes copy() {
        SparseBytes copy = new SparseBytes();
        copy.grow(size);
        Arrays.setAll(copy.pages, page -> pages[page] == null ? null : pages[page].clone());
        return copy;
    }

    /** Fills the rest of the buffer. */
    void read(long offset, ByteBuffer into) {
        for (long at = offset; into.hasRemaining(); ) {
            byte[] page = pages[(int) (at / PAGE_BYTES)];
            int begin = (int) (at % PAGE_BYTES);
            int length = Math.min(into.remaining(), PAGE_BYTES - begin);
            into.put(page == null ? BLANK : page, begin, length);
            at += length;
        }
    }

    void write(long offset, byte[] from, int length) {
        for (int done = 0; done < length; ) {
            int page = (int) ((offset + done) / PAGE_BYTES);
            int begin = (int) ((offset + done) % PAGE_BYTES);
            int part = Math.min(length - done, PAGE_BYTES - begin);
            if (pages[page] == null) {
                pages[page] = new byte[PAGE_BYTES];
            }
            System.arraycopy(from, done, pages[page], begin, part);
            done += part;
        }
    }
}
