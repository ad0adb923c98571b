package dev.liveset.runtime;

import dev.liveset.fencing.Watchdog;

/** A watchdog for benchmarks in which no host may fence itself. */
public final class IdleWatchdog implements Watchdog {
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
        System.out.println("the watchdog would reset this host: " + reason);
        System.exit(1);
    }

    @Override
    public boolean guaranteesAllVms() {
        return true;
    }

    @Override
    public void close() {}
}
