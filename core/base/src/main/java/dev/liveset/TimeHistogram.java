package dev.liveset;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;

/**
 * An immutable histogram of durations.
 *
 * @param countByNanos the count of each bucket, keyed by the bucket's upper bound in nanoseconds; each bucket starts
 *     where the previous one ends
 */
@NullMarked
public record TimeHistogram(Map<Long, Long> countByNanos) {
    /** Each power of two is split into eight buckets, so a bucket's upper bound is at most an eighth too high. */
    private static final int STEPS_BITS = 3;

    private static final int STEPS = 1 << STEPS_BITS;
    private static final long UNIT_NANOS = 10_000;
    private static final int POWERS = 36;

    /** The number of distinct bucket indexes that {@link #bucket} can return. */
    public static final int BUCKETS = POWERS * STEPS;

    public TimeHistogram {
        countByNanos = Collections.unmodifiableMap(new TreeMap<>(countByNanos));
    }

    public static TimeHistogram empty() {
        return new TimeHistogram(Map.of());
    }

    /**
     * Returns the bucket index for a duration, for callers that keep their counts in an array. Durations longer than
     * about 30 days all go into the last bucket.
     */
    public static int bucket(long nanos) {
        long units = Math.max(0, nanos) / UNIT_NANOS;
        if (units < STEPS) {
            return (int) units;
        }
        int power = 63 - Long.numberOfLeadingZeros(units) - STEPS_BITS;
        int bucket = (power << STEPS_BITS) + (int) (units >>> power);
        return Math.min(bucket, BUCKETS - 1);
    }

    /** Returns the upper bound of the bucket with the given index, in nanoseconds. */
    public static long longestNanos(int bucket) {
        if (bucket < STEPS) {
            return (bucket + 1) * UNIT_NANOS - 1;
        }
        int power = (bucket >>> STEPS_BITS) - 1;
        long units = (long) (STEPS + (bucket & (STEPS - 1)) + 1) << power;
        return units * UNIT_NANOS - 1;
    }

    /** Returns the total number of samples. */
    public long count() {
        return countByNanos.values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * Returns the upper bound of the last bucket in nanoseconds, or 0 if the histogram is empty. No sample is longer
     * than this.
     */
    public long longestNanos() {
        return countByNanos.keySet().stream().mapToLong(Long::longValue).max().orElse(0);
    }

    /**
     * Returns a percentile: the duration in nanoseconds that the given share of the samples did not exceed.
     *
     * @param share a fraction, such as 0.999
     */
    public long within(double share) {
        long needed = (long) Math.ceil(count() * share);
        long seen = 0;
        for (Map.Entry<Long, Long> bucket : countByNanos.entrySet()) {
            seen += bucket.getValue();
            if (seen >= needed) {
                return bucket.getKey();
            }
        }
        return longestNanos();
    }
}
