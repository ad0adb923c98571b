package dev.liveset.fencing;

import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * One observation that supports a {@link Verdict}.
 *
 * @param subject what was observed, such as a host or a timer
 * @param fact a description of the observation, including units
 * @param ages the times that the description mentions, in machine-readable form
 */
@NullMarked
public record Evidence(String subject, String fact, List<Age> ages) {
    /** The source of an observation. */
    public enum Channel {
        /** The observation comes from network heartbeats. */
        NETWORK,
        /** The observation comes from the statefile. */
        STATEFILE,
        /** The observation concerns a task that must complete regularly for the watchdog to be fed. */
        TIMER
    }

    /**
     * The age of an observation at the time of the verdict, such as the time since the last heartbeat.
     *
     * @param millis the age in milliseconds, or -1 if it was never observed
     * @param limitMillis the maximum allowed age in milliseconds, or -1 if there is no specific limit
     */
    public record Age(Channel channel, long millis, long limitMillis) {}

    public Evidence {
        ages = List.copyOf(ages);
    }

    /** Creates an observation that mentions no times. */
    public Evidence(String subject, String fact) {
        this(subject, fact, List.of());
    }
}
