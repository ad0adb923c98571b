package dev.liveset.codec.formats;

import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.region.PoolTableCodec;
import dev.liveset.codec.region.SlotLayout;
import dev.liveset.codec.region.VmRecordCache;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RegionKind;

/**
 * Converts a pool table to and from the content of a file. The file has the format of one slot of a master region; see
 * <a href="{@docRoot}/manual/FORMATS.html">FORMATS</a>.
 */
public final class TableFile {
    private final VmRecordCache cache = new VmRecordCache();

    /** Creates an encoder for a series of tables. It is not thread-safe. */
    public TableFile() {}

    public static byte[] encode(PoolCodec codec, long incarnation, PoolTable table) {
        return new TableFile().encodeNext(codec, incarnation, table);
    }

    /** Like {@link #encode}, but encodes only the VMs that have changed since the last call. */
    public byte[] encodeNext(PoolCodec codec, long incarnation, PoolTable table) {
        int content = PoolTableCodec.bytes(table, cache);
        byte[] bytes = new byte[Geometry.toPages(SlotLayout.CONTENT + content)];
        CheckedMemory memory = codec.scratch(bytes.length);
        codec.slot.putTable(memory, table, cache, codec.self, incarnation, 0);
        memory.getBytes(0, bytes, 0, bytes.length);
        return bytes;
    }

    /**
     * Decodes a table. Returns null if the file is damaged or was not written by the given incarnation of the codec's
     * host.
     */
    public static PoolTable decode(PoolCodec codec, long incarnation, byte[] bytes) {
        return codec.slot.ofFile(
                bytes, RegionKind.MASTER, codec.self, incarnation, memory -> PoolTableCodec.decode(memory, 0));
    }
}
