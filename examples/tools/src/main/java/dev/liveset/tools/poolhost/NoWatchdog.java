package dev.liveset.tools.poolhost;

import dev.liveset.fencing.Watchdog;

/**
 * A placeholder for running without a watchdog. Fencing only ends this process and leaves the rest of the machine
 * running, so the host reports itself as not armed.
 */
final class NoWatchdog implements Watchdog {
    static final int FENCED = 137;

    @Override
    public long arm(long timeoutNanos) {
        return timeoutNanos;
    }

    @Override
    public void feed(long deadlineNanos) {
        // Nobody counts.
    }

    @Override
    public long granularityNanos() {
        return 0;
    }

    @Override
    public void disarm() {
        // Nothing runs.
    }

    @Override
    public void reset(String reason) {
        Runtime.getRuntime().halt(FENCED);
    }

    @Override
    public boolean guaranteesAllVms() {
        return false;
    }

    @Override
    public void close() {
        // Nothing is open.
    }
}
