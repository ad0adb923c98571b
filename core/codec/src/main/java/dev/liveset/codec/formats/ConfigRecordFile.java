package dev.liveset.codec.formats;

import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.section.ConfigRecordCodec;
import dev.liveset.codec.section.GlobalSectionLayout;
import dev.liveset.codec.section.PoolConfigText;
import dev.liveset.statefile.sections.ConfigRecord;

/**
 * Converts a configuration record ({@link ConfigRecord}) to and from the content of a local file. The file has the format
 * of an unsigned section that holds nothing else.
 */
public final class ConfigRecordFile {
    private static final int SECTION = GlobalSectionLayout.SECTION_BYTES;

    private ConfigRecordFile() {}

    public static byte[] encode(ConfigRecord word) {
        try (CheckedMemory page = CheckedMemory.allocate(SECTION)) {
            codec().encode(word, page, 0);
            byte[] bytes = new byte[SECTION];
            page.getBytes(0, bytes, 0, SECTION);
            return bytes;
        }
    }

    /** Decodes a configuration record. Returns null if the bytes are damaged. */
    public static ConfigRecord decode(byte[] bytes) {
        if (bytes.length != SECTION) {
            return null;
        }
        try (CheckedMemory page = CheckedMemory.allocate(SECTION)) {
            page.putBytes(0, bytes, 0, SECTION);
            return codec().decode(page, 0);
        }
    }

    /** Compares all that a record stores. A number can be used again after late writes have undone its edition. */
    public static boolean isSameEdition(PoolConfig one, PoolConfig other) {
        long number = one.edition().number();
        if (number != other.edition().number()) {
            return false;
        }
        // The first edition is in no record: each host has it from its own settings.
        return number == 0 || PoolConfigText.of(one).equals(PoolConfigText.of(other));
    }

    private static ConfigRecordCodec codec() {
        return new ConfigRecordCodec(PoolKeys.none().seal()); // The file must outlast a change of the pool's key.
    }
}
