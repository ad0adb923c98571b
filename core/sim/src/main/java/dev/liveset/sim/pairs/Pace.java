package dev.liveset.sim.pairs;

import dev.liveset.TimingPresets;
import dev.liveset.Timings;

/** How long things take on real machines, and how long a pool may take to recover. */
public final class Pace {
    static final long SECOND = 1_000_000_000L;
    static final long LOOK_NANOS = SECOND / 5;
    static final long BOOT_NANOS = 60 * SECOND;
    public static final long MIGRATION_NANOS = 20 * SECOND;

    private Pace() {}

    /** A JVM starts in about two seconds. Timings that leave less room than that cannot restart one in place. */
    static long processStartNanos(Timings timings) {
        return Math.min(2 * SECOND, timings.pauseBudgetNanos());
    }

    /** The timings that a pool changes to. They are far from its own, so the hosts differ widely while they switch. */
    static Timings distantPreset(Timings timings) {
        Timings patient = TimingPresets.patient();
        return 2 * timings.watchdogTimeoutNanos() < patient.watchdogTimeoutNanos() ? patient : TimingPresets.balanced();
    }

    /** The slowest timings that a pool uses during this pair. */
    static Timings slowest(Pair pair, Timings first) {
        Timings last = pair.has(Operation.CHANGE_TIMINGS) ? distantPreset(first) : first;
        return last.watchdogTimeoutNanos() > first.watchdogTimeoutNanos() ? last : first;
    }

    /** One attempt to form a liveset may have begun too early, so there is time for two, and for a minute of VM calls. */
    public static long recoveryNanos(Timings timings) {
        return 2 * timings.bootJoinTimeoutNanos() + 60 * SECOND;
    }
}
