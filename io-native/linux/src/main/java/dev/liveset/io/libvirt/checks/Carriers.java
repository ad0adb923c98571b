package dev.liveset.io.libvirt.checks;

import dev.liveset.runtime.net.PhysicalLinks;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Says whether the uplinks of the guests' networks have a carrier. All VMs share one look at each device, and a
 * bridge's ports, of which there is one for each guest, are listed only rarely. Not thread-safe.
 */
final class Carriers {
    private static final long CARRIER_NANOS = 1_000_000_000L;
    private static final long PORTS_NANOS = 30_000_000_000L;

    /** Shorter, because an operator may be adding another card or taking the dead one out. */
    private static final long DEAD_PORTS_NANOS = 3_000_000_000L;

    private record Look(List<List<String>> ways, long listedNanos, boolean works, long readNanos) {}

    private final PhysicalLinks links;
    private final Map<String, Look> looks = new HashMap<>();

    Carriers(Path interfaces) {
        links = new PhysicalLinks(interfaces);
    }

    /**
     * Returns whether each network that has an uplink works.
     *
     * @param devices see {@link NetworkCheck#devices}
     */
    Map<String, Boolean> of(Map<String, List<String>> devices, long nowNanos) {
        Map<String, Boolean> uplinks = new HashMap<>();
        devices.forEach((network, carriers) -> {
            for (String device : carriers) {
                Look look = look(device, nowNanos);
                if (!look.ways.isEmpty()) {
                    uplinks.merge(network, look.works, Boolean::logicalOr);
                }
            }
        });
        return uplinks;
    }

    private Look look(String device, long nowNanos) {
        Look last = looks.get(device);
        if (last != null && nowNanos - last.readNanos < CARRIER_NANOS) {
            return last;
        }
        Look next = last == null ? null : read(last.ways, last.listedNanos, nowNanos);
        if (next == null || isListOutdated(next, last.works)) {
            next = read(links.waysOut(device), nowNanos, nowNanos);
            looks.values().removeIf(other -> nowNanos - other.readNanos > 2 * PORTS_NANOS);
        }
        looks.put(device, next);
        return next;
    }

    /** Before a bridge counts as dead, its ports are listed again, because another card may have taken over. */
    private static boolean isListOutdated(Look look, boolean hasWorked) {
        long ageNanos = look.readNanos - look.listedNanos;
        boolean isDead = !look.works && !look.ways.isEmpty();
        return isDead ? hasWorked || ageNanos >= DEAD_PORTS_NANOS : ageNanos >= PORTS_NANOS;
    }

    private Look read(List<List<String>> ways, long listedNanos, long nowNanos) {
        return new Look(ways, listedNanos, links.works(ways), nowNanos);
    }
}
