package dev.liveset.codec.region;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.recovery.Attributes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encodes the attributes of one owner, in a table or a command: a length, and then the text. If the owner has labels,
 * requirements or resources, the length has bit 30 set, and all three lists follow the text, each after a byte that
 * UTF-8 never uses.
 */
public final class AttributeEntry {
    /** Release 0.8.0 rejects such a length, so it cannot write the table again without its labels. */
    private static final int HAS_LISTS = 1 << 30;

    private static final byte BEFORE_LIST = (byte) 0xff;
    private static final int PARTS = 4;

    private AttributeEntry() {}

    /** Returns the entry, with its length. */
    public static byte[] encode(Attributes of) {
        byte[][] parts = of.hasLists()
                ? new byte[][] {utf8(of.text()), utf8(of.labels()), utf8(of.requires()), utf8(of.resources())}
                : new byte[][] {utf8(of.text())};
        int length = parts.length - 1;
        for (byte[] part : parts) {
            length += part.length;
        }
        ByteBuffer entry = ByteBuffer.allocate(Integer.BYTES + length).order(ByteOrder.LITTLE_ENDIAN);
        entry.putInt(of.hasLists() ? length | HAS_LISTS : length).put(parts[0]);
        for (int part = 1; part < parts.length; part++) {
            entry.put(BEFORE_LIST).put(parts[part]);
        }
        return entry.array();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(UTF_8);
    }

    /** Returns the bytes that the entry takes with its length, or -1 if it would not end by {@code end}. */
    static int bytes(CheckedMemory memory, int at, int end) {
        int length = end - at < Integer.BYTES ? -1 : memory.getInt(at) & ~HAS_LISTS;
        return length >= 0 && length <= end - at - Integer.BYTES ? Integer.BYTES + length : -1;
    }

    /** Returns null if the entry is malformed, or would not end by {@code end}. */
    public static Attributes decode(CheckedMemory memory, int at, int end) {
        int bytes = bytes(memory, at, end);
        if (bytes < 0) {
            return null;
        }
        byte[] content = new byte[bytes - Integer.BYTES];
        memory.getBytes(at + Integer.BYTES, content, 0, content.length);
        String[] parts = {"", "", "", ""};
        int last = (memory.getInt(at) & HAS_LISTS) == 0 ? 0 : PARTS - 1;
        int begin = 0;
        for (int part = 0; part <= last; part++) {
            if (begin > content.length) {
                return null;
            }
            int stop = begin;
            while (stop < content.length && (last == 0 || content[stop] != BEFORE_LIST)) {
                stop++;
            }
            parts[part] = stop == begin ? "" : new String(content, begin, stop - begin, UTF_8);
            begin = stop + 1;
        }
        try {
            return new Attributes(parts[0], parts[1], parts[2], parts[3]);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }
}
