package dev.liveset.codec.formats;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A statefile that gives up hanging calls, and can still read without a copy if the caller is ready to lose its buffer.
 */
public interface InPlaceReads {
    /** Reads straight into the buffer. If this throws, ask {@link #keeps} before using the buffer again. */
    void readInPlace(long offset, ByteBuffer into) throws IOException;

    /** Returns whether a call that was given up may still write to the buffer. */
    boolean keeps(ByteBuffer buffer);
}
