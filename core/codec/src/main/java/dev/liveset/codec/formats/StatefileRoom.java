package dev.liveset.codec.formats;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.bytes.CheckedMemory;
import dev.liveset.codec.region.Geometry;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;

/**
 * What a statefile has room for. The codec's other modules know a {@link Geometry} only in this form.
 *
 * @param isCompact see {@link Geometry#isCompact}
 */
public record StatefileRoom(int maxVms, boolean isCompact) {
    /** Reads the room of a disk. Throws if it is not a statefile of this pool. */
    public static StatefileRoom of(StatefileVdi disk, PoolConfig pool, PoolKeys keys) throws IOException {
        try (PoolCodec codec = new PoolCodec(pool, 0, keys);
                CheckedMemory page = CheckedMemory.allocate(CheckedMemory.PAGE_BYTES)) {
            Geometry found = codec.ids.strict ? readHeader(disk, codec, page) : null;
            if (found == null) {
                throw new IOException("the disk holds no statefile of this pool, or this host has another key");
            }
            return new StatefileRoom(found.maxVms(), found.isCompact());
        }
    }

    /**
     * Reads the area's header into the page. Returns null if it is not of this generation. Throws if the disk has shrunk,
     * because the regions may be intact when it has its size back.
     */
    static Geometry readHeader(StatefileVdi disk, PoolCodec codec, CheckedMemory page) throws IOException {
        disk.read(Geometry.AREA, page.buffer(0, CheckedMemory.PAGE_BYTES));
        Geometry found = codec.area.decode(page, 0).orElse(null);
        if (found != null && found.statefileBytes() > disk.sizeBytes()) {
            throw new IOException("the disk is shorter than the statefile that was formatted on it");
        }
        return found;
    }

    /** Returns the size of such a statefile for this pool's hosts. */
    public long sizeBytes(PoolConfig pool) {
        return pool.mode() == PoolConfig.Mode.INTEROP
                ? Geometry.AREA
                : geometry(pool.hostCount()).statefileBytes();
    }

    /** Whether the disk is too small for the layout with room for labels. */
    public static boolean holdsOnlyCompact(StatefileVdi disk, PoolConfig pool, int maxVms) throws IOException {
        return disk.sizeBytes() < new StatefileRoom(maxVms, false).sizeBytes(pool);
    }

    public Geometry geometry(int hosts) {
        return new Geometry(hosts, maxVms, isCompact);
    }

    /** Throws if only the statefile that the pool would leave has room for labels. */
    public void requireLayoutFor(boolean wasCompact) {
        if (isCompact && !wasCompact) {
            throw LivesetException.invalid(
                    "The new disk has no room for the pool's labels, because it is too small or an older release has"
                            + " formatted it; format a larger one with this release.");
        }
    }
}
