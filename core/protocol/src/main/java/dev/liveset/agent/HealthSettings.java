package dev.liveset.agent;

import java.time.Duration;
import org.jspecify.annotations.NullMarked;

/**
 * How often a host checks its management agent (the service that manages its VMs), and how it reacts to a failed check.
 * See the health check in <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>.
 *
 * @param interval the time from the end of one check to the start of the next
 * @param timeout how long a check may take before it counts as failed
 * @param restarts how many times a day the management agent may be restarted; once these restarts are used up, a failed
 *     check may make the host fence itself
 * @param restartTimeout the total time that all restarts may take to make the management agent healthy again
 */
@NullMarked
public record HealthSettings(Duration interval, Duration timeout, int restarts, Duration restartTimeout) {
    private static final Duration LONGEST = Duration.ofDays(1);

    /**
     * The default settings: a check every 60 s with a timeout of 10 s, and one restart a day with a timeout of 30 s.
     */
    public static final HealthSettings DEFAULTS =
            new HealthSettings(Duration.ofSeconds(60), Duration.ofSeconds(10), 1, Duration.ofSeconds(30));

    public HealthSettings {
        require(interval, "the interval of the health check");
        require(timeout, "the timeout of the health check");
        require(restartTimeout, "the timeout of restarts");
        if (restarts < 0) {
            throw new IllegalArgumentException("the number of restarts must not be negative, but it is " + restarts);
        }
    }

    private static void require(Duration time, String what) {
        if (time.isNegative() || time.isZero() || time.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException(what + " must be positive and at most a day, but it is " + time);
        }
    }
}
