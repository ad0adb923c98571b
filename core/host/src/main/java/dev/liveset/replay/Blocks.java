package dev.liveset.replay;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.WritableByteChannel;
import java.util.zip.CRC32C;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * Reads and writes the blocks of a recording. A block is compressed data with a header that reveals an incomplete write
 * (FORMATS.md, "Recordings").
 */
public final class Blocks implements AutoCloseable {
    private static final int MAGIC = 'l' | 'v' << 8 | 'b' << 16 | 'k' << 24;
    private static final int HEAD_BYTES = 16;
    private static final int MOST_BYTES = 256 << 20;

    private final Deflater packer = new Deflater(Deflater.BEST_SPEED);
    private ByteBuffer packed = buffer(64 << 10);

    private static ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocate(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Writes a block and returns its size in bytes. */
    int write(ByteBuffer content, WritableByteChannel to) throws IOException {
        int length = content.remaining();
        packer.reset();
        packer.setInput(content);
        packer.finish();
        packed.clear().position(HEAD_BYTES);
        while (!packer.finished()) {
            if (!packed.hasRemaining()) {
                packed = buffer(2 * packed.capacity()).put(packed.flip());
            }
            packer.deflate(packed);
        }
        packed.flip();
        int bytes = packed.limit() - HEAD_BYTES;
        packed.putInt(0, MAGIC).putInt(4, length).putInt(8, bytes).putInt(12, sum(packed, HEAD_BYTES, bytes));
        while (packed.hasRemaining()) {
            to.write(packed);
        }
        return HEAD_BYTES + bytes;
    }

    /** Returns the file's next block, or null if it is missing or incomplete. */
    public static ByteBuffer read(ByteBuffer file) {
        if (file.remaining() < HEAD_BYTES) {
            return null;
        }
        int at = file.position();
        int length = file.getInt(at + 4);
        int bytes = file.getInt(at + 8);
        boolean fits = file.getInt(at) == MAGIC
                && length >= 0
                && length <= MOST_BYTES
                && bytes >= 0
                && bytes <= file.remaining() - HEAD_BYTES;
        if (!fits || file.getInt(at + 12) != sum(file, at + HEAD_BYTES, bytes)) {
            return null;
        }
        Inflater unpacker = new Inflater();
        try {
            unpacker.setInput(file.slice(at + HEAD_BYTES, bytes));
            // The checksum does not cover the length. The extra byte reveals a block that is longer than its header
            // says.
            ByteBuffer content = buffer(length + 1);
            while (content.hasRemaining() && !unpacker.finished()) {
                if (unpacker.inflate(content) == 0 && !unpacker.finished()) {
                    return null;
                }
            }
            if (content.position() != length) {
                return null;
            }
            file.position(at + HEAD_BYTES + bytes);
            return content.flip();
        } catch (DataFormatException e) {
            return null;
        } finally {
            unpacker.end();
        }
    }

    private static int sum(ByteBuffer of, int at, int bytes) {
        CRC32C sum = new CRC32C();
        sum.update(of.slice(at, bytes));
        return (int) sum.getValue();
    }

    @Override
    public void close() {
        packer.end();
    }
}
