package dev.liveset.failover.search;

import java.util.Arrays;

/** Compares sums over the worst hosts with a threshold. The worst n hosts are those with the n largest keys. */
final class WorstLosses {

    /** Up to this many losses, a few passes over all keys are quicker than sorting them. */
    private static final int FEW = 4;

    private WorstLosses() {}

    /**
     * Returns the largest n for which the n largest keys sum to less than {@code threshold}, or -1 if the threshold is
     * 0 or less. Sorts the keys.
     */
    static int below(long[] keys, int count, long threshold) {
        Arrays.sort(keys, 0, count);
        long left = threshold;
        int n = 0;
        for (int i = count - 1; i >= 0 && left > keys[i]; i--) {
            left -= keys[i];
            n++;
        }
        return left > 0 ? n : -1;
    }

    /** Like the other overload, but counts only up to {@code most}, which is quicker for small values. */
    static int below(long[] keys, int count, long threshold, int most) {
        if (most > FEW) {
            return Math.min(most, below(keys, count, threshold));
        }
        long left = threshold;
        for (int n = 0; n < Math.min(most, count); n++) {
            int heaviest = n;
            for (int i = n + 1; i < count; i++) {
                heaviest = keys[i] > keys[heaviest] ? i : heaviest;
            }
            if (left <= keys[heaviest]) {
                return left > 0 ? n : -1;
            }
            left -= keys[heaviest];
            keys[heaviest] = keys[n];
        }
        return left > 0 ? Math.min(most, count) : -1;
    }

    static long gcd(long a, long b) {
        while (b != 0) {
            long rest = a % b;
            a = b;
            b = rest;
        }
        return a;
    }
}
