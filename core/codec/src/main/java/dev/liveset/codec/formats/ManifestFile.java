package dev.liveset.codec.formats;

import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.region.Geometry;
import dev.liveset.codec.region.ManifestCodec;
import dev.liveset.codec.region.SlotLayout;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.RegionKind;

/**
 * Converts a manifest to and from the content of a file. The file has the format of one region slot, without the error
 * messages of the manifest's answers; see <a href="{@docRoot}/manual/FORMATS.html">FORMATS</a>.
 */
public final class ManifestFile {
    private ManifestFile() {}

    public static byte[] encode(PoolCodec codec, Manifest manifest) {
        int content = ManifestCodec.bytes(manifest);
        byte[] bytes = new byte[Geometry.toPages(SlotLayout.CONTENT + content)];
        CheckedMemory memory = codec.scratch(bytes.length);
        putSlot(codec, manifest, memory);
        memory.getBytes(0, bytes, 0, bytes.length);
        return bytes;
    }

    /** Writes the slot at the start of the memory and returns its length. */
    static int putSlot(PoolCodec codec, Manifest manifest, CheckedMemory memory) {
        int content = ManifestCodec.encode(manifest, memory, SlotLayout.CONTENT);
        memory.zero(0, SlotLayout.CONTENT);
        memory.putInt(SlotLayout.FLAGS, manifest.machine());
        memory.putInt(SlotLayout.MORE_FLAGS, ManifestCodec.flags(manifest));
        memory.putLong(SlotLayout.SPARE, manifest.rolledBack());
        return codec.slot.finish(
                memory, 0, RegionKind.MANIFEST, codec.self, manifest.incarnation(), manifest.sequence(), content);
    }

    /**
     * Decodes a manifest. Returns null if the file is damaged or was not written by the given incarnation of the
     * codec's host.
     */
    public static Manifest decode(PoolCodec codec, long incarnation, byte[] bytes) {
        return codec.slot.ofFile(
                bytes,
                RegionKind.MANIFEST,
                codec.self,
                incarnation,
                memory -> ManifestCodec.decode(codec.self, memory, 0));
    }
}
