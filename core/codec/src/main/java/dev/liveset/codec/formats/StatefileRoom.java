package dev.liveset.codec.formats;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.codec.StatefileFormat;
import dev.liveset.codec.region.Geometry;
import dev.liveset.recovery.table.PoolTable;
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
        try (PoolCodec codec = new PoolCodec(pool, 0, keys)) {
            Geometry found = RegionStore.geometryOf(disk, codec);
            return new StatefileRoom(found.maxVms(), found.isCompact());
        }
    }

    /** Returns the size of such a statefile for this pool's hosts. */
    public long sizeBytes(PoolConfig pool) {
        return pool.mode() == PoolConfig.Mode.INTEROP
                ? Geometry.AREA
                : geometry(pool.hostCount()).statefileBytes();
    }

    public Geometry geometry(int hosts) {
        return new Geometry(hosts, maxVms, isCompact);
    }

    /** Like {@link StatefileFormat#format(StatefileVdi, PoolConfig, int, PoolKeys)}, with this room. */
    public void format(StatefileVdi disk, PoolConfig pool, PoolKeys keys) throws IOException {
        StatefileFormat.format(disk, pool, this, keys, false, PoolTable.EMPTY);
    }

    /** Throws if only the statefile that the pool would leave has room for labels. */
    public void requireLayoutFor(boolean wasCompact) {
        if (isCompact && !wasCompact) {
            throw LivesetException.invalid(
                    "The new disk was formatted by an older release, and has no room for the pool's labels;"
                            + " format it with this release.");
        }
    }
}
