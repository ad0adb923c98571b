package dev.liveset.recovery.settings;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.PoolIntent;
import dev.liveset.recovery.PoolTable;
import java.util.List;

/** The table that a new pool is formatted with, so that no boot code has to give a command. The first master copies it. */
public final class FirstTable {
    private static final String AWAITS_HOST = "awaits-second-host";

    private FirstTable() {}

    /** The target is one host failure. A pool of one host cannot have that, so it gets a note for its masters. */
    public static PoolTable of(PoolConfig pool, boolean haEnabled) {
        boolean isAlone = HostSet.size(pool.countedHosts()) < 2;
        Attributes notes = isAlone ? new Attributes(AWAITS_HOST + "=yes") : Attributes.NONE;
        return new PoolTable(
                0, 1, haEnabled, isAlone ? 0 : 1, List.of(), List.of(), false, PoolIntent.NONE, notes, List.of());
    }

    /** Whether the target becomes 1 when the pool has two hosts. */
    public static boolean awaitsSecondHost(Attributes ofPool) {
        return ofPool.text().contains(AWAITS_HOST);
    }

    /** Returns the attributes of a pool whose target has been set. */
    public static Attributes withoutNote(Attributes ofPool) {
        return ofPool.merge(new Attributes(AWAITS_HOST + "="));
    }
}
