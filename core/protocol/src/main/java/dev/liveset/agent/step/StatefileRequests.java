package dev.liveset.agent.step;

import dev.liveset.HostSet;
import java.util.ArrayList;
import java.util.List;

/**
 * The statefile requests that are not part of a cycle. If the disk allows it, those for regions run beside the cycles:
 * several reads of other hosts' regions, and one access to this host's own. Requests for one host's regions keep their
 * order, because a new master trusts a table only if it was read after that host's manifest. The {@link StatefileLoop} runs the rest between two cycles.
 */
final class StatefileRequests {
    private static final int OWN = -1;
    private static final int NO_REGION = -2;

    private final int self;
    private final List<Effect> waiting = new ArrayList<>();

    /** The hosts whose regions are being accessed beside the cycles, and since when, the oldest first. */
    private final int[] regions = new int[HostSet.MAX_HOSTS];

    private final long[] sinceNanos = new long[regions.length];
    private int running;
    private int readers;

    StatefileRequests(int self) {
        this.self = self;
    }

    void add(Effect effect) {
        waiting.add(effect);
    }

    /** Sets how many reads may run beside the cycles. At 0, nothing does. */
    void allowReaders(int count) {
        readers = count;
    }

    void issueBesideCycles(long nowNanos, List<Effect> effects) {
        int next = 0;
        while (readers > 0 && next < waiting.size()) {
            int region = regionOf(waiting.get(next));
            boolean hasLane = region == OWN || running < readers || running == readers && indexOf(OWN) >= 0;
            if (region != NO_REGION && hasLane && indexOf(region) < 0) {
                regions[running] = region;
                sinceNanos[running++] = nowNanos;
                effects.add(waiting.remove(next));
            } else {
                next++;
            }
        }
    }

    /** Takes the end of a region's access, and returns whether it ran beside the cycles. */
    boolean onRegionDone(int host) {
        int at = indexOf(regionOf(host));
        if (at >= 0) {
            running--;
            System.arraycopy(regions, at + 1, regions, at, running - at);
            System.arraycopy(sinceNanos, at + 1, sinceNanos, at, running - at);
        }
        return at >= 0;
    }

    /** Returns for how long the oldest access beside the cycles has been running. */
    long longestNanos(long nowNanos) {
        return running == 0 ? 0 : nowNanos - sinceNanos[0];
    }

    /** Returns the next request to run between two cycles, or null. */
    Effect peek() {
        int next = nextBetweenCycles();
        return next < 0 ? null : waiting.get(next);
    }

    Effect take() {
        return waiting.remove(nextBetweenCycles());
    }

    private int nextBetweenCycles() {
        for (int i = 0; i < waiting.size(); i++) {
            if (readers == 0 && running == 0 || regionOf(waiting.get(i)) == NO_REGION) {
                return i;
            }
        }
        return -1;
    }

    private int indexOf(int region) {
        int at = running - 1;
        while (at >= 0 && regions[at] != region) {
            at--;
        }
        return at;
    }

    private int regionOf(Effect effect) {
        if (effect instanceof Effect.ReadRegion read) {
            return regionOf(read.host());
        }
        return effect instanceof Effect.WriteManifest || effect instanceof Effect.WriteTable ? OWN : NO_REGION;
    }

    private int regionOf(int host) {
        return host == self ? OWN : host;
    }
}
