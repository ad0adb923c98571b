package dev.liveset.fencing.rules;

import dev.liveset.LivesetException;
import dev.liveset.fencing.Watchdog;
import java.util.Objects;
import java.util.function.Supplier;

/**
 * A member's handle to its watchdog, which it lends to one agent after another. The handle stays open while the timer
 * runs, so a change of the pool does not depend on {@link Watchdog#takeUp}.
 */
public final class KeptWatchdog implements Watchdog {
    private final Supplier<Watchdog> open;
    private volatile Watchdog handle;
    /** The timeout with which the timer was armed or taken up; 0 while it does not run. */
    private volatile long runningNanos;

    private volatile boolean isOpen;

    public KeptWatchdog(Supplier<Watchdog> open) {
        this.open = open;
    }

    /** Returns the watchdog for the next agent, which closes it. */
    public Watchdog lend() {
        if (!isOpen) {
            handle = Objects.requireNonNull(open.get(), "the watchdog supplier returned null");
            isOpen = true;
        }
        return this;
    }

    public boolean isRunning() {
        return runningNanos != 0;
    }

    public Watchdog handle() {
        return handle;
    }

    @Override
    public long arm(long timeoutNanos) {
        if (runningNanos != 0) { // The other hosts rely on the deadline of the incarnation that armed it.
            throw new LivesetException(
                    LivesetException.Code.WATCHDOG_ERROR, "An earlier run of Liveset has left it running.");
        }
        long readBack = handle.arm(timeoutNanos);
        runningNanos = timeoutNanos;
        return readBack;
    }

    @Override
    public boolean takeUp(long timeoutNanos) {
        // A handle whose timer runs is asked only so that it learns of a new timeout.
        boolean runs = timeoutNanos != runningNanos && handle.takeUp(timeoutNanos) || runningNanos != 0;
        runningNanos = runs ? timeoutNanos : 0;
        return runs;
    }

    @Override
    public void disarm() {
        handle.disarm();
        runningNanos = 0;
    }

    @Override
    public void close() {
        if (runningNanos == 0) {
            closeHandle();
        }
    }

    /** Closes the handle that was kept for an agent that will not come. The timer keeps running. */
    public void release() {
        if (runningNanos != 0) {
            closeHandle();
        }
    }

    private synchronized void closeHandle() {
        if (isOpen) {
            isOpen = false;
            handle.close();
        }
    }

    @Override
    public void checkTimeout(long timeoutNanos) {
        handle.checkTimeout(timeoutNanos);
    }

    @Override
    public void checkTakeUp() {
        handle.checkTakeUp();
    }

    @Override
    public void feed(long deadlineNanos) {
        handle.feed(deadlineNanos);
    }

    @Override
    public long feedLast(long deadlineNanos) {
        return handle.feedLast(deadlineNanos);
    }

    @Override
    public long granularityNanos() {
        return handle.granularityNanos();
    }

    @Override
    public void reset(String reason) {
        handle.reset(reason);
    }

    @Override
    public boolean guaranteesAllVms() {
        return handle.guaranteesAllVms();
    }

    @Override
    public boolean reachesOtherProcesses() {
        return handle.reachesOtherProcesses();
    }

    @Override
    public boolean resetsMachine() {
        return handle.resetsMachine();
    }

    @Override
    public boolean hasSurvivors() {
        return handle.hasSurvivors();
    }
}
