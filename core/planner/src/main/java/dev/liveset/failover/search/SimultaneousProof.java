package dev.liveset.failover.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The packing test for simultaneous losses, in polynomial time (lemma 1 of PLANNER.md).
 *
 * <p>Each size s of a protected VM has one row. If decreasing any-fit cannot place a VM of size s, then each survivor
 * holds at least L(s) of restarted memory, in VMs of at least that size. Rows are visited by descending size.
 */
final class SimultaneousProof implements PackingTest {

    private final LossModel model;
    private final boolean bestEffortToo;
    private final int hosts;
    private final long[] memory;
    private final long[] count;
    private final long[] keys;
    private long largest;
    private long gcd;
    private long waitingMemory;
    private long waitingCount;
    private int next;
    private int rows;

    SimultaneousProof(LossModel model) {
        this(model, false);
    }

    /** With {@code bestEffortToo}, best-effort VMs may take room first. Only protected sizes have rows either way. */
    SimultaneousProof(LossModel model, boolean bestEffortToo) {
        this.model = model;
        this.bestEffortToo = bestEffortToo;
        hosts = model.hosts.length;
        memory = new long[hosts];
        count = new long[hosts];
        keys = new long[hosts];
    }

    @Override
    public int losses() {
        return losses(hosts);
    }

    /** Like {@link #losses()}, but counts only up to {@code most}. */
    int losses(int most) {
        int losses = Math.min(hosts, most);
        start();
        for (long s = nextSize(); s > 0 && losses >= 0; s = nextSize()) {
            losses = Math.min(losses, row(s, losses));
        }
        return losses;
    }

    /** The number of rows examined so far. */
    int rows() {
        return rows;
    }

    @Override
    public List<SuspectRow> suspects(int losses) {
        List<SuspectRow> rows = new ArrayList<>();
        start();
        for (long s = nextSize(); s > 0; s = nextSize()) {
            if (row(s, losses) < losses) {
                rows.add(suspect(s));
            }
        }
        return rows;
    }

    private SuspectRow suspect(long s) {
        long[] byMemory = new long[hosts];
        long[] byCount = new long[hosts];
        long memoryThreshold = s - waitingMemory;
        long countThreshold = 1 - waitingCount;
        for (int h = 0; h < hosts; h++) {
            long least = leastLoad(model.room[h], s);
            byMemory[h] = memory[h] + least;
            memoryThreshold += least;
            least = leastCount(model.room[h], s);
            byCount[h] = count[h] + least;
            countThreshold += least;
        }
        return new SuspectRow(byMemory, memoryThreshold, byCount, countThreshold);
    }

    private void start() {
        Arrays.fill(memory, 0);
        Arrays.fill(count, 0);
        largest = 0;
        gcd = 0;
        waitingMemory = 0;
        waitingCount = 0;
        next = 0;
    }

    /** Advances to the next smaller size of a protected VM and returns it, or 0 at the end. */
    private long nextSize() {
        long s = 0;
        while (next < model.size.length && (s == 0 || model.size[next] == s)) {
            if (model.isProtected[next]) {
                s = model.size[next];
            }
            if (model.isProtected[next] || bestEffortToo) {
                take(model.size[next], model.home[next]);
            }
            next++;
        }
        return s;
    }

    private void take(long s, int home) {
        largest = Math.max(largest, s);
        gcd = WorstLosses.gcd(gcd, s);
        if (home < 0) {
            waitingMemory += s;
            waitingCount++;
        } else {
            memory[home] += s;
            count[home]++;
        }
    }

    /**
     * Returns how many losses row {@code s} proves, up to {@code most}. Uses memory or the number of VMs, whichever
     * proves more.
     */
    private int row(long s, int most) {
        rows++;
        long threshold = s - waitingMemory;
        for (int h = 0; h < hosts; h++) {
            long least = leastLoad(model.room[h], s);
            threshold += least;
            keys[h] = memory[h] + least;
        }
        int byMemory = WorstLosses.below(keys, hosts, threshold, most);
        if (byMemory >= most) {
            return byMemory;
        }
        threshold = 1 - waitingCount;
        for (int h = 0; h < hosts; h++) {
            long least = leastCount(model.room[h], s);
            threshold += least;
            keys[h] = count[h] + least;
        }
        return Math.max(byMemory, WorstLosses.below(keys, hosts, threshold, most));
    }

    /** L(s): the minimum restarted memory, in VMs of at least size s, that closes a host with this much room to s. */
    private long leastLoad(long room, long s) {
        if (room < s) {
            return 0;
        }
        long byGcd = roundUp(room - s + 1, gcd);
        return Math.max(byGcd, leastCount(room, s) * s);
    }

    private long leastCount(long room, long s) {
        return room < s ? 0 : (room - s) / largest + 1;
    }

    static long roundUp(long value, long unit) {
        return unit == 1 ? value : (value + unit - 1) / unit * unit;
    }
}
