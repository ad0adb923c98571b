package dev.liveset.failover.search;

import dev.liveset.failover.Protection;
import java.util.Arrays;

/** The distinct memory sizes of the restartable VMs, and whether each divides the next (as powers of two do). */
final class SizeChain {

    /** Distinct sizes, ascending. */
    final long[] sizes;

    /** Whether every size divides the next. */
    final boolean divides;

    SizeChain(PoolArrays pool) {
        long[] all = new long[pool.vmCount];
        int count = 0;
        for (int i = pool.vmCount - 1; i >= 0; i--) {
            int v = pool.largestFirst[i];
            if (pool.protection[v] != Protection.UNPROTECTED) {
                all[count++] = pool.need[v];
            }
        }

        int distinct = 0;
        boolean chain = true;
        for (int i = 0; i < count; i++) {
            if (distinct == 0 || all[i] != all[distinct - 1]) {
                chain &= distinct == 0 || all[i] % all[distinct - 1] == 0;
                all[distinct++] = all[i];
            }
        }
        sizes = Arrays.copyOf(all, distinct);
        divides = chain;
    }

    /** Whether any VM has this size. */
    boolean has(long need) {
        return Arrays.binarySearch(sizes, need) >= 0;
    }

    /** Whether the sizes other than this one divide each other. */
    boolean divideWithout(long need) {
        long below = 1;
        for (long size : sizes) {
            if (size != need) {
                if (size % below != 0) {
                    return false;
                }
                below = size;
            }
        }
        return true;
    }

    /** Index of the first size above {@code need}. */
    int above(long need) {
        int at = Arrays.binarySearch(sizes, need);
        return at < 0 ? -at - 1 : at + 1;
    }

    /**
     * Returns how many of the larger sizes, from index {@code above} on, lose a whole slot when {@code need} is
     * subtracted from {@code free}.
     *
     * <p>If the sizes divide each other, a size loses a slot only if every smaller size above {@code need} does. The
     * count therefore also identifies the largest size that loses one.
     */
    long damage(int above, long need, long free) {
        int at = above;
        while (at < sizes.length && sizes[at] <= free && free % sizes[at] < need) {
            at++;
        }
        return (long) at - above;
    }
}
