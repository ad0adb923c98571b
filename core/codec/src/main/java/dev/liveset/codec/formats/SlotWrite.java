package dev.liveset.codec.formats;

import java.nio.ByteBuffer;

/**
 * One of the disk writes that make up a region write. The bytes are whole pages in aligned memory, and are valid until
 * the next call to the store that created them.
 *
 * @param offset the position in the statefile, in bytes
 * @param bytes the data to write, from position to limit
 */
public record SlotWrite(long offset, ByteBuffer bytes) {}
