package dev.liveset.sim.faults;

import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.sim.parts.Conditions;

/**
 * The times by which the checkers judge a pool. They are computed here from the configured values, so that a mistake in
 * the product's formulas does not move them too.
 */
public final class RecoveryTimes {
    private RecoveryTimes() {}

    /** Returns the longest time from a fault to the removal of the affected host. */
    public static long failoverNanos(PoolConfig config) {
        Timings timings = config.timings();
        long watchdog = watchdogNanos(timings);
        // In a pool with xhad, the wait is the longer of Liveset's and xhad's. xhad waits at least 10 s.
        long besideXhad = config.mode() == PoolConfig.Mode.INTEROP ? 10_000_000_000L + watchdog : 0;
        boolean majority = config.policy() == PoolConfig.Policy.MAJORITY;
        long heardByOthers = majority ? 3 * timings.heartbeatTimeoutNanos() : 0;
        return heardByOthers + 2 * timeoutNanos(timings) + watchdog + marginNanos(timings, watchdog) + besideXhad;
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

    /** Returns the margin of the silence rule (PROTOCOL.md §3): a late watchdog, clock drift and one I/O. */
    public static long marginNanos(Timings timings, long watchdogNanos) {
        return timings.watchdogGranularityNanos() + (long) (timings.drift() * watchdogNanos) + timings.ioBoundNanos();
    }

    /** Returns the longer of the two configured watchdog timeouts. */
    public static long watchdogNanos(Timings timings) {
        return Math.max(timings.heartbeatWatchdogTimeoutNanos(), timings.statefileWatchdogTimeoutNanos());
    }

    /** Returns the longer of the two timeouts after which a host is missed. */
    public static long timeoutNanos(Timings timings) {
        return Math.max(timings.heartbeatTimeoutNanos(), timings.statefileTimeoutNanos());
    }

    /** Returns how long hosts may wait for each other in a round. */
    public static long rendezvousNanos(Timings timings) {
        return 5 * timeoutNanos(timings) + timings.heartbeatIntervalNanos() + timings.statefileIntervalNanos();
    }
}
