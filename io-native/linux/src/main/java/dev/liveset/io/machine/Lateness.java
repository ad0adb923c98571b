package dev.liveset.io.machine;

import dev.liveset.io.FireDrill;
import java.util.Optional;

/**
 * Estimates from one fire drill how late a watchdog may fire at any timeout. One drill cannot distinguish a fixed delay
 * from one that grows with the timeout, so the worse case is assumed (WATCHDOG.md, "What the pool waits for").
 *
 * @param drilledSeconds the timeout of the drill
 * @param fixedNanos the bound for timeouts up to that of the drill
 * @param nanosPerSecond the bound per second of a longer timeout
 */
public record Lateness(int drilledSeconds, long fixedNanos, long nanosPerSecond) {
    private static final long MILLI = 1_000_000L;
    private static final long SECOND = 1_000 * MILLI;

    /** The value for a watchdog that has had no drill. */
    public static final Lateness UNKNOWN = new Lateness(0, 0, 0);

    public static Lateness of(Optional<DrillRecord> drill) {
        return drill.map(Lateness::of).orElse(UNKNOWN);
    }

    private static Lateness of(DrillRecord drill) {
        int seconds = Math.max(1, drill.timeoutSeconds());
        long seenNanos = drill.lateMillis() * MILLI;
        long fixedNanos = seenNanos + FireDrill.BEAT_NANOS; // The reset came after the last record.
        // A timer rounds its timeout down to its resolution, which can hide up to a second of lateness in the drill.
        long hiddenNanos = Math.min(seenNanos, SECOND);
        return new Lateness(seconds, fixedNanos, (fixedNanos + hiddenNanos + seconds - 1) / seconds);
    }

    /** How long after this timeout the watchdog may fire. */
    public long nanosAt(long seconds) {
        return seconds <= drilledSeconds ? fixedNanos : seconds * nanosPerSecond;
    }

    /** The longest timeout that expires within this time, including its lateness. */
    public long secondsEndingWithin(long nanos) {
        long longer = nanos / (SECOND + nanosPerSecond);
        return longer > drilledSeconds ? longer : Math.min(drilledSeconds, (nanos - fixedNanos) / SECOND);
    }
}
