package dev.liveset.daemon.watchdog;

import dev.liveset.fencing.Watchdog;
import java.util.function.Consumer;

/** Wraps a watchdog, and reports the reason just before it resets the host. */
public final class ReportingWatchdog implements Watchdog {
    private final Watchdog delegate;
    private final Consumer<String> output;
    private final boolean reused;

    /**
     * @param output receives the reason, and must not block
     * @param reused whether it stays for the next attempt to start, and ends with this process
     */
    public ReportingWatchdog(Watchdog delegate, Consumer<String> output, boolean reused) {
        this.delegate = delegate;
        this.output = output;
        this.reused = reused;
    }

    @Override
    public long arm(long timeoutNanos) {
        return delegate.arm(timeoutNanos);
    }

    @Override
    public boolean takeUp() {
        return delegate.takeUp();
    }

    @Override
    public boolean takeUp(long timeoutNanos) {
        return delegate.takeUp(timeoutNanos);
    }

    @Override
    public void checkTakeUp() {
        delegate.checkTakeUp();
    }

    @Override
    public void checkTimeout(long timeoutNanos) {
        delegate.checkTimeout(timeoutNanos);
    }

    @Override
    public void feed(long deadlineNanos) {
        delegate.feed(deadlineNanos);
    }

    @Override
    public long feedLast(long deadlineNanos) {
        return delegate.feedLast(deadlineNanos);
    }

    @Override
    public long granularityNanos() {
        return delegate.granularityNanos();
    }

    @Override
    public void disarm() {
        delegate.disarm();
    }

    @Override
    public void reset(String reason) {
        output.accept(reason);
        delegate.reset(reason);
    }

    @Override
    public boolean guaranteesAllVms() {
        return delegate.guaranteesAllVms();
    }

    @Override
    public void close() {
        if (!reused) {
            delegate.close();
        }
    }
}
