package dev.liveset.failover.search;

import java.util.Arrays;

/**
 * Checks whether the packing tests prove a number of losses, testing a whole range of sizes at a time (lemma 10 of
 * PLANNER.md).
 *
 * <p>A range that fails is narrowed, down to a single size, which is a row of lemmas 1 to 3. The answer is therefore
 * the same as from testing all rows, and usually takes only a few tests.
 */
final class SizeRanges {

    private static final int SHORTER = 4;

    private final LossModel model;
    private final int hosts;

    /** Distinct sizes of protected VMs, descending. */
    private final long[] row;

    /** For each row, the greatest common divisor of all protected sizes down to that row. */
    private final long[] divisor;

    private final long gcd;
    private final long largest;
    private final long[] memory;
    private final long[] count;
    private final SizeCursor guarded;
    private final SizeCursor atLow;
    private final SizeCursor atHigh;
    private final SizeCursor[] atPart = new SizeCursor[CloserTest.PARTS];
    private final LastLoss byMemory;
    private final LastLoss byCount;
    private final LastLoss[] byPart = new LastLoss[CloserTest.PARTS];
    private int losses;

    /** Tests the sizes from that of row {@code last} up to {@code high}. */
    private interface Test {
        boolean proves(long high, int last);
    }

    /** No VM may be waiting in the model. */
    SizeRanges(LossModel model) {
        this.model = model;
        hosts = model.hosts.length;
        memory = new long[hosts];
        count = new long[hosts];
        long[] sizes = new long[model.size.length];
        long[] divisors = new long[model.size.length];
        long divisorOfAll = 0;
        long divisorOfProtected = 0;
        int rows = 0;
        for (int i = 0; i < model.size.length; i++) {
            long size = model.size[i];
            memory[model.home[i]] += size;
            count[model.home[i]]++;
            divisorOfAll = divisorOfAll == 1 ? 1 : WorstLosses.gcd(divisorOfAll, size);
            if (model.isProtected[i]) {
                divisorOfProtected = divisorOfProtected == 1 ? 1 : WorstLosses.gcd(divisorOfProtected, size);
                rows += rows == 0 || sizes[rows - 1] != size ? 1 : 0;
                sizes[rows - 1] = size;
                divisors[rows - 1] = divisorOfProtected;
            }
        }
        row = Arrays.copyOf(sizes, rows);
        divisor = Arrays.copyOf(divisors, rows);
        gcd = divisorOfAll;
        largest = model.size.length == 0 ? 1 : model.size[0];
        guarded = SizeCursor.ofProtected(model);
        atLow = new SizeCursor(model);
        atHigh = new SizeCursor(model);
        byMemory = new LastLoss(hosts);
        byCount = new LastLoss(hosts);
        for (int part = 1; part < CloserTest.PARTS; part++) {
            atPart[part] = new SizeCursor(model);
            byPart[part] = new LastLoss(hosts);
        }
    }

    /** Whether lemma 1 proves this many simultaneous losses. {@code wanted} must not exceed the number of hosts. */
    boolean proveAtOnce(int wanted) {
        losses = wanted;
        Arrays.fill(byMemory.discount, 0);
        Arrays.fill(byCount.discount, 0);
        return every(this::provesAtOnce);
    }

    /**
     * Whether lemmas 2 to 4 prove this many sequential losses. If plans preserve whole slots, there are few rows and
     * each is tested.
     */
    boolean proveInSequence(int wanted) {
        if (model.keepsSlots) {
            return new SequentialProof(model).proves(wanted);
        }
        losses = wanted;
        return every(this::provesInSequence) || (wanted == 1 && proveAtOnce(1));
    }

    private boolean every(Test test) {
        int length = 1;
        for (int first = 0; first < row.length; ) {
            int last = Math.min(first + length, row.length) - 1;
            if (test.proves(row[first], last)) {
                length = 2 * (last + 1 - first);
                first = last + 1;
            } else if (last == first) {
                return false;
            } else {
                length = Math.max(1, (last + 1 - first) / SHORTER);
            }
        }
        return true;
    }

    private boolean provesAtOnce(long high, int last) {
        long low = row[last];
        guarded.moveTo(low);
        long most = row[0];
        long threshold = low;
        long countThreshold = 1;
        for (int h = 0; h < hosts; h++) {
            long room = model.room[h];
            long leastCount = room < high ? 0 : (room - high) / most + 1;
            long least = room < high
                    ? 0
                    : Math.max(SimultaneousProof.roundUp(room - high + 1, divisor[last]), leastCount * low);
            byMemory.key[h] = guarded.memory(h) + least;
            byCount.key[h] = guarded.count(h) + leastCount;
            threshold += least;
            countThreshold += leastCount;
        }
        return byMemory.worst(losses) < threshold || byCount.worst(losses) < countThreshold;
    }

    private boolean provesInSequence(long high, int last) {
        long low = row[last];
        atLow.moveTo(low);
        atHigh.moveTo(high);
        for (int part = CloserTest.PARTS - 1; part > 0 && model.fitsBest; part--) {
            if (provesByPart(part, high, low)) {
                return true;
            }
        }
        long threshold = low;
        long countThreshold = 1;
        for (int h = 0; h < hosts; h++) {
            long room = model.room[h];
            long least = room < high ? 0 : SimultaneousProof.roundUp(room - high + 1, gcd);
            long leastCount = room < high ? 0 : (room - high) / largest + 1;
            byMemory.key[h] = memory[h] + least;
            byMemory.discount[h] = memory[h] - atLow.memory(h);
            byCount.key[h] = count[h] + leastCount;
            byCount.discount[h] = count[h] - atLow.count(h);
            threshold += least;
            countThreshold += leastCount;
        }
        return byMemory.worst(losses) < threshold || byCount.worst(losses) < countThreshold;
    }

    /**
     * Applies lemma 3 with this fraction of each size as t. VMs weigh most with the smallest t of the range, and
     * survivors hold least with the largest.
     */
    private boolean provesByPart(int part, long high, long low) {
        long least = low * part / CloserTest.PARTS;
        long most = high * part / CloserTest.PARTS;
        SizeCursor above = atPart[part];
        above.moveTo(least);
        LastLoss sums = byPart[part];
        long threshold = low;
        for (int h = 0; h < hosts; h++) {
            long room = model.room[h];
            long load = room < high ? 0 : SimultaneousProof.roundUp(room + 1, gcd) - most;
            long below = above.memory(h) - atHigh.memory(h) - least * (above.count(h) - atHigh.count(h));
            sums.key[h] = memory[h] + below + (high - least) * atHigh.count(h) + load;
            sums.discount[h] =
                    memory[h] - 2 * atLow.memory(h) + above.memory(h) - least * (above.count(h) - atLow.count(h));
            threshold += load;
        }
        return sums.worst(losses) < threshold;
    }
}
