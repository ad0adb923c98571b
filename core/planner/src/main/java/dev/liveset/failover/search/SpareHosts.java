package dev.liveset.failover.search;

import java.util.ArrayList;
import java.util.List;

/**
 * Finds hosts without VMs, which a search may ignore (lemma 8 of PLANNER.md). A search that hit its limit may still
 * succeed in the smaller pool. So adding such a host does not lower the guarantee for simultaneous losses.
 */
final class SpareHosts {

    /** The maximum number of hosts to ignore. Each additional host would double the number of searches. */
    private static final int MOST = 2;

    private SpareHosts() {}

    /** Returns all ways to ignore at least one spare host of this state. */
    static List<int[]> choices(Survivors now) {
        int[] spare = new int[MOST];
        int count = 0;
        for (int h = now.pool.hostCount - 1; h >= 0 && count < MOST; h--) {
            if (now.isSpare(h)) {
                spare[count++] = h;
            }
        }
        List<int[]> choices = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            choices.add(new int[] {spare[i]});
        }
        if (count == MOST) {
            choices.add(spare);
        }
        return choices;
    }

    /** Returns a copy of the state without the given hosts. */
    static Survivors without(Survivors whole, int[] spare) {
        Survivors smaller = new Survivors(whole.pool);
        smaller.copyFrom(whole);
        smaller.lose(spare, spare.length);
        return smaller;
    }
}
