package dev.liveset.runtime.watchdog;

import dev.liveset.fencing.Watchdog;
import java.util.function.LongSupplier;

/**
 * Prevents a stopped clock from extending the watchdog's deadline (PROTOCOL.md §3, clock sanity). The agent uses the
 * machine's clock, which keeps running during a suspend. The watchdog uses {@link System#nanoTime}, which may not. This
 * class converts deadlines from the first clock to the second.
 *
 * <p>It also detects that the deadline has passed without a reset, because the watchdog was suspended along with the
 * host. Thread-safe.
 */
public final class DeadlineWatch implements Watchdog {
    private static final long NONE = Long.MAX_VALUE;

    private final Watchdog watchdog;
    private final LongSupplier machineClock;
    private final LongSupplier nanoClock;
    /** The largest lead of the machine's clock over the watchdog's that still matters for a deadline. */
    private long aheadNanos;

    /** The largest lead since {@link #stoodStillNanos}, when the machine's clock was last seen to fall behind. */
    private long aheadSinceNanos;

    private long stoodStillNanos;
    /** How long before a deadline the sign of life that justifies it can be. Unlimited until the watchdog is armed. */
    private long timeoutNanos = Long.MAX_VALUE / 2;

    private volatile long deadlineNanos = NONE;
    /** The latest deadline ever given to the watchdog. A device may keep that deadline even if given an earlier one. */
    private long latestNanos;

    public DeadlineWatch(Watchdog watchdog, LongSupplier machineClock, LongSupplier nanoClock) {
        this.watchdog = watchdog;
        this.machineClock = machineClock;
        this.nanoClock = nanoClock;
        stoodStillNanos = machineClock.getAsLong();
        aheadNanos = stoodStillNanos - nanoClock.getAsLong();
        aheadSinceNanos = aheadNanos;
    }

    /** Returns whether an armed watchdog's deadline has passed. If so, the other hosts may have removed this one. */
    public boolean overdue() {
        long deadline = deadlineNanos;
        return deadline != NONE && machineClock.getAsLong() - deadline >= 0;
    }

    /**
     * Forgets any earlier clock stall. That is safe, because the host reports itself as armed only after a sign of life
     * that is newer than this call.
     */
    @Override
    public synchronized long arm(long timeoutNanos) {
        long now = machineClock.getAsLong();
        stoodStillNanos = now;
        aheadNanos = now - nanoClock.getAsLong();
        aheadSinceNanos = aheadNanos;
        this.timeoutNanos = timeoutNanos;
        long readBack = watchdog.arm(timeoutNanos);
        deadlineNanos = now + readBack;
        latestNanos = deadlineNanos;
        return readBack;
    }

    /** Takes over the watchdog of an earlier process, which is counting down to this deadline. */
    void resume(long deadlineInForceNanos, long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
        deadlineNanos = deadlineInForceNanos;
        latestNanos = deadlineInForceNanos;
    }

    @Override
    public void feed(long nextDeadlineNanos) {
        deadlineNanos = nextDeadlineNanos;
        latestNanos = Math.max(latestNanos, nextDeadlineNanos);
        watchdog.feed(nextDeadlineNanos - aheadNanos(nextDeadlineNanos));
    }

    /**
     * The argument and result are on the machine's clock. If the watchdog cannot report when it will fire, the latest
     * deadline that it was given is used. An unarmed watchdog never fires.
     */
    @Override
    public long feedLast(long wishedNanos) {
        if (deadlineNanos == NONE) {
            return Long.MAX_VALUE;
        }
        long ahead = aheadNanos(wishedNanos);
        long end = watchdog.feedLast(wishedNanos - ahead);
        return end == Long.MAX_VALUE ? endNanos() : Math.min(endNanos(), end + ahead);
    }

    /**
     * Returns the latest time at which the watchdog fires if it is not fed again, or {@link Long#MAX_VALUE} if it is
     * not armed.
     */
    long endNanos() {
        return deadlineNanos == NONE ? Long.MAX_VALUE : latestNanos + watchdog.granularityNanos();
    }

    /**
     * Returns the lead of the machine's clock that applies to this deadline. A pause between reading the two clocks
     * increases the result, which only makes this one deadline earlier. The stored lead excludes such a pause.
     *
     * <p>A deadline is based on a sign of life at most one timeout before it. If the machine's clock has stalled since
     * then, that sign is older than the clock shows, so the earlier lead still applies. Later signs of life are not
     * affected.
     */
    private synchronized long aheadNanos(long deadline) {
        long before = nanoClock.getAsLong();
        long machine = machineClock.getAsLong();
        long now = machine - nanoClock.getAsLong();
        if (machine - before < aheadSinceNanos) {
            stoodStillNanos = machine;
            aheadSinceNanos = now;
        }
        aheadSinceNanos = Math.max(aheadSinceNanos, now);
        if (deadline - timeoutNanos > stoodStillNanos) {
            aheadNanos = aheadSinceNanos;
        }
        aheadNanos = Math.max(aheadNanos, now);
        return Math.max(aheadNanos, machine - before);
    }

    @Override
    public long granularityNanos() {
        return watchdog.granularityNanos();
    }

    @Override
    public void disarm() {
        watchdog.disarm();
        deadlineNanos = NONE;
    }

    @Override
    public void reset(String reason) {
        watchdog.reset(reason);
    }

    @Override
    public boolean guaranteesAllVms() {
        return watchdog.guaranteesAllVms();
    }

    @Override
    public boolean reachesOtherProcesses() {
        return watchdog.reachesOtherProcesses();
    }

    @Override
    public void close() {
        watchdog.close();
    }
}
