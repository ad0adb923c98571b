package dev.liveset.replay;

import dev.liveset.agent.step.Event;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the last pool table in a recording file, and each host's last manifest, so that only their changes are
 * stored (FORMATS.md, "Recordings").
 */
final class TableChanges {
    private static final int TABLES = -1;

    /**
     * The long list of a region.
     *
     * @param series the host whose claims these are, or -1 for the VMs of a table
     */
    record Vms(int series, List<?> list) {
        /** Returns null unless the event is the read of a region that lists VMs. */
        static Vms of(Event event) {
            Object content = event instanceof Event.RegionRead read ? read.content() : null;
            if (content instanceof PoolTable table && !table.vms().isEmpty()) {
                return new Vms(TABLES, table.vms());
            } else if (content instanceof Manifest manifest
                    && !manifest.claims().isEmpty()) {
                return new Vms(manifest.host(), manifest.claims());
            }
            return null;
        }
    }

    private final Map<Integer, ListChanges> bySeries = new HashMap<>();

    /** Returns the runs that make up this list, which becomes the basis for the next of its series. */
    List<ListChanges.Run> next(Vms vms) {
        return bySeries.computeIfAbsent(vms.series, any -> new ListChanges()).next(vms.list);
    }
}
