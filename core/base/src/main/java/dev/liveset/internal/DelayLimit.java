package dev.liveset.internal;

import dev.liveset.MeasuredTimes;
import dev.liveset.Timings;
import java.util.stream.Stream;

/** The limits that the timings set to a single delay, and how close a delay may come before it is worth a warning. */
public enum DelayLimit {
    /** A pause of the host's own process. */
    PAUSE(MeasuredTimes.Kind.PAUSE),
    /** A time in which a peer's heartbeats do not arrive. */
    NETWORK(MeasuredTimes.Kind.HEARTBEAT_LATENESS),
    /** A time in which the statefile does not answer. */
    STORAGE(MeasuredTimes.Kind.STATEFILE_LATENCY);

    /** With this share, no delay that {@code responsive} allows is near a limit of {@code balanced}. */
    private static final double NEAR = 0.6;

    private final MeasuredTimes.Kind measuredAs;

    DelayLimit(MeasuredTimes.Kind measuredAs) {
        this.measuredAs = measuredAs;
    }

    /** Returns the limit. */
    public long nanos(Timings timings) {
        return switch (this) {
            case PAUSE -> timings.pauseBudgetNanos();
            case NETWORK -> timings.proof().networkMargin().nanos();
            case STORAGE -> timings.proof().storageMargin().nanos();
        };
    }

    /** Returns whether the delay is near the limit, or beyond it. */
    public static boolean isNear(long delayNanos, long limitNanos) {
        return delayNanos > NEAR * limitNanos;
    }

    /** Returns whether no measured delay is near a limit of the timings. */
    public static boolean leaveRoom(MeasuredTimes measured, Timings timings) {
        return Stream.of(values())
                .noneMatch(limit -> isNear(measured.of(limit.measuredAs).longestNanos(), limit.nanos(timings)));
    }
}
