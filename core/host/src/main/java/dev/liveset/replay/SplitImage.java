package dev.liveset.replay;

import java.nio.ByteBuffer;
import java.util.List;

/** An image whose immutable objects are not serialized yet. In a large pool, that would take too long for a step. */
final class SplitImage {
    private static final int BYTES_PER_OBJECT = 100;

    private final byte[] mutable;
    private final List<Object> immutable;
    private final ImageWriter writer;

    SplitImage(byte[] mutable, List<Object> immutable, ImageWriter writer) {
        this.mutable = mutable;
        this.immutable = immutable;
        this.writer = writer;
    }

    long estimatedBytes() {
        return mutable.length + (long) immutable.size() * BYTES_PER_OBJECT;
    }

    /** Returns the whole image. Any thread may call this. */
    byte[] finish() {
        byte[] list = writer.write(immutable);
        return ByteBuffer.allocate(1 + list.length + mutable.length)
                .put((byte) ObjectTag.SPLIT.ordinal())
                .put(list)
                .put(mutable)
                .array();
    }
}
