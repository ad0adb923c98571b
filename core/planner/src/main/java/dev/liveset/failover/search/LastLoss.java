package dev.liveset.failover.search;

import java.util.stream.IntStream;

/**
 * Compares the sum over the n worst hosts with a threshold, where the host that is lost last counts less than the
 * others. The host order is kept between comparisons, so sorting is quick when the keys change little.
 */
final class LastLoss {

    /** What each host adds to the sum. */
    final long[] key;

    /** How much less a host adds if it is lost last; at most its key. */
    final long[] discount;

    private final int hosts;
    private final int[] order;
    private final long[] largestAsLast;

    LastLoss(int hosts) {
        this.hosts = hosts;
        key = new long[hosts];
        discount = new long[hosts];
        order = IntStream.range(0, hosts).toArray();
        largestAsLast = new long[hosts + 1];
    }

    /** Returns the largest sum over {@code losses} hosts, for any choice of the last host. */
    long worst(int losses) {
        sortHeaviestFirst();
        int most = Math.min(losses, hosts);
        long before = 0;
        long leastDiscount = Long.MAX_VALUE;
        for (int i = 0; i < most; i++) {
            before += i + 1 < most ? key[order[i]] : 0;
            leastDiscount = Math.min(leastDiscount, discount[order[i]]);
        }
        if (most == 0) {
            return 0;
        }
        long worst = before + key[order[most - 1]] - leastDiscount;
        for (int i = most - 1; i < hosts; i++) {
            worst = Math.max(worst, before + key[order[i]] - discount[order[i]]);
        }
        return worst;
    }

    /** Returns the largest n such that no n or fewer hosts reach {@code threshold}, for any choice of the last host. */
    int below(long threshold) {
        sortHeaviestFirst();
        largestAsLast[hosts] = Long.MIN_VALUE;
        for (int i = hosts - 1; i >= 0; i--) {
            largestAsLast[i] = Math.max(largestAsLast[i + 1], key[order[i]] - discount[order[i]]);
        }
        long before = 0;
        long leastDiscount = Long.MAX_VALUE;
        for (int n = 0; n < hosts; n++) {
            // The last host is either among the n + 1 heaviest, or it replaces the lightest of them.
            leastDiscount = Math.min(leastDiscount, discount[order[n]]);
            long inside = before + key[order[n]] - leastDiscount;
            if (inside >= threshold || before + largestAsLast[n] >= threshold) {
                return n;
            }
            before += key[order[n]];
        }
        return hosts;
    }

    /** Insertion sort, because little changes between two comparisons. */
    private void sortHeaviestFirst() {
        for (int i = 1; i < hosts; i++) {
            int host = order[i];
            int at = i;
            for (; at > 0 && key[order[at - 1]] < key[host]; at--) {
                order[at] = order[at - 1];
            }
            order[at] = host;
        }
    }
}
