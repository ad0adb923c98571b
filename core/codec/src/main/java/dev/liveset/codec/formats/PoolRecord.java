package dev.liveset.codec.formats;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.StatefileMove;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.section.ConfigRecordCodec;
import dev.liveset.codec.section.HostSectionLayout;
import dev.liveset.statefile.StatefileVdi;
import dev.liveset.statefile.sections.ConfigRecord;
import java.io.IOException;

/**
 * The pool's first configuration, recorded in the statefile's header. It lets a host start with nothing but the
 * statefile's location.
 */
public final class PoolRecord {
    private static final int PAGE = CheckedMemory.PAGE_BYTES;
    private static final int BYTES = Geometry.AREA + PAGE;

    private PoolRecord() {}

    /** Formats the disk, and records the configuration on it. */
    public static void format(StatefileVdi disk, PoolConfig pool, int maxVms, PoolKeys keys) throws IOException {
        StatefileFormat.format(disk, pool, maxVms, keys);
        boolean unused = StatefileMove.writeForwardingAddress(disk, pool, keys);
    }

    /** Like {@link #format}, with the settings of a new pool. */
    public static void formatNew(StatefileVdi disk, PoolConfig pool, int maxVms, PoolKeys keys) throws IOException {
        StatefileFormat.formatNew(disk, pool, maxVms, keys, false, false);
        boolean unused = StatefileMove.writeForwardingAddress(disk, pool, keys);
    }

    /** Returns whether the disk has been formatted completely, or starts with other data. */
    public static boolean isInUse(StatefileVdi disk) throws IOException {
        return !isZero(disk, PAGE);
    }

    /** Returns whether the disk has no data where a statefile has its sections and its header. */
    public static boolean isBlank(StatefileVdi disk) throws IOException {
        return isZero(disk, BYTES) && (disk.sizeBytes() < BYTES || ForeignContent.on(disk) == null);
    }

    public static boolean isZero(StatefileVdi disk, int most) throws IOException {
        long size = disk.sizeBytes();
        if (size < PAGE) {
            return size == 0;
        }
        int bytes = (int) Math.min(most, size & -PAGE);
        try (CheckedMemory memory = CheckedMemory.allocate(bytes)) {
            disk.read(0, memory.buffer(0, bytes));
            long any = 0;
            for (int at = 0; at < bytes; at += Long.BYTES) {
                any |= memory.getLong(at);
            }
            return any == 0;
        }
    }

    /** Writes only the record to a blank disk, in place of that of any other host that wants to format it. */
    public static void claim(StatefileVdi disk, PoolConfig pool, PoolKeys keys) throws IOException {
        try (CheckedMemory page = CheckedMemory.allocate(PAGE)) {
            new ConfigRecordCodec(keys.seal()).encode(new ConfigRecord(0, pool, null, 0), page, 0);
            disk.write(Geometry.AREA, page.buffer(0, PAGE));
        }
    }

    /**
     * Returns the configuration in the header, or else one that a host has recorded, or null if there is none that
     * these keys can verify. Use {@link PoolEditions} to find the current configuration from it.
     */
    public static PoolConfig read(StatefileVdi disk, PoolKeys keys) throws IOException {
        if (disk.sizeBytes() < BYTES) {
            return null;
        }
        try (CheckedMemory memory = CheckedMemory.allocate(BYTES)) {
            disk.read(0, memory.buffer(0, BYTES));
            ConfigRecordCodec codec = new ConfigRecordCodec(keys.seal());
            ConfigRecord word = codec.decode(memory, Geometry.AREA);
            for (int host = 0; word == null && host < HostSet.MAX_HOSTS; host++) {
                word = codec.decode(memory, HostSectionLayout.offset(host));
            }
            return word == null ? null : word.held();
        }
    }
}
