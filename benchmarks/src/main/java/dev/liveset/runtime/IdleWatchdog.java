package dev.liveset.runtime;

import dev.liveset.fencing.Watchdog;

/** A watchdog for benchmarks in which no host may fence itself. */
final class IdleWatchdog implements Watchdog {
    @Override
    public long arm(long timeoutNanos) {
        return timeoutNanos;
    }

    @Override
    public void feed(long deadlineNanos) {}

    @Override
    public long granularityNanos() {
        return 0;
    }

    @Override
    public void disarm() {}

    @Override
    public void reset(String reason) {
        throw new IllegalStateException("a host fenced itself: " + reason);
    }

    @Override
    public boolean guaranteesAllVms() {
        return true;
    }

    @Override
    public void close() {}
}
