package dev.liveset.sim.faults;

import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.sim.parts.Conditions;

/** Upper bounds on the time that a pool needs to recover from a fault. */
public final class RecoveryTimes {
    private RecoveryTimes() {}

    /** Returns the longest time from a fault to the removal of the affected host. */
    public static long failoverNanos(PoolConfig config) {
        Timings timings = config.timings();
        long watchdog = timings.watchdogTimeoutNanos();
        // In a pool with xhad, the wait is the longer of Liveset's and xhad's. xhad waits at least 10 s.
        long besideXhad = config.mode() == PoolConfig.Mode.INTEROP ? 10_000_000_000L + watchdog : 0;
        boolean majority = config.policy() == PoolConfig.Policy.MAJORITY;
        long heardByOthers = majority ? 3 * timings.heartbeatTimeoutNanos() : 0;
        return heardByOthers
                + 2 * timings.longestTimeoutNanos()
                + watchdog
                + timings.marginNanos(watchdog)
                + besideXhad;
    }

    /**
     * Returns the longest time that a pool needs to settle. It covers removals, a reboot, two attempts to join, and
     * restarting VMs after failures.
     */
    public static long boundNanos(PoolConfig config, Conditions settings) {
        return 3 * failoverNanos(config)
                + settings.bootDelay().toNanos()
                + 2 * joinAttemptNanos(config, settings)
                + 6 * settings.callDeadline().toNanos();
    }

    /** Returns the longest time from one attempt to join until the next. */
    public static long joinAttemptNanos(PoolConfig config, Conditions settings) {
        Timings timings = config.timings();
        return Math.max(timings.bootJoinTimeoutNanos(), timings.enableJoinTimeoutNanos())
                + settings.retryDelay().toNanos();
    }
}
