package dev.liveset;

import org.jspecify.annotations.NullMarked;

/**
 * Operations on a set of hosts that is stored as a bit mask in a {@code long}. Bit <i>i</i> stands for the host with
 * index <i>i</i> in {@link PoolConfig#hosts()}. Liveset uses this form because it needs no allocation.
 */
@NullMarked
public final class HostSet {
    /** The maximum number of hosts in a pool. */
    public static final int MAX_HOSTS = 64;

    /** The set that contains no host. */
    public static final long EMPTY = 0L;

    private HostSet() {}

    /** Returns the set that contains only the host with the given index. */
    public static long of(int host) {
        return 1L << host;
    }

    /** Returns the set of the hosts with indexes 0 to {@code count - 1}. */
    public static long firstHosts(int count) {
        return count >= MAX_HOSTS ? -1L : (1L << count) - 1;
    }

    /** Returns whether the set contains the host with the given index. */
    public static boolean contains(long set, int host) {
        return (set >>> host & 1L) != 0;
    }

    /** Returns the set with the given host added. */
    public static long with(long set, int host) {
        return set | 1L << host;
    }

    /** Returns the set with the given host removed. */
    public static long without(long set, int host) {
        return set & ~(1L << host);
    }

    /**
     * Returns whether every host in {@code part} is also in {@code whole}. This is always true if {@code part} is
     * empty.
     */
    public static boolean isSubset(long part, long whole) {
        return (part & ~whole) == 0;
    }

    /** Returns the number of hosts in the set. */
    public static int size(long set) {
        return Long.bitCount(set);
    }

    /** Returns the lowest host index in the set, or 64 if the set is empty. */
    public static int lowest(long set) {
        return Long.numberOfTrailingZeros(set);
    }

    /**
     * Formats the set as one digit per host, lowest index first. For example, {@code "110"} means hosts 0 and 1 in a
     * pool of three.
     */
    public static String format(long set, int hostCount) {
        StringBuilder bits = new StringBuilder(hostCount);
        for (int host = 0; host < hostCount; host++) {
            bits.append(contains(set, host) ? '1' : '0');
        }
        return bits.toString();
    }
}
