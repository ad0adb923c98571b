package dev.liveset.fencing;

import dev.liveset.LivesetException;
import org.jspecify.annotations.NullMarked;

/**
 * A timer that must be fed regularly and otherwise resets the host. Examples are a hardware watchdog and a separate
 * process that kills the agent and its VMs. Once armed, it must fire unless it is fed or disarmed, whatever happens to
 * this process.
 *
 * <p>Liveset calls it from one thread, in order. A call must not block for more than a few milliseconds.
 * Check an implementation with {@code WatchdogContract}.
 */
@NullMarked
public interface Watchdog extends AutoCloseable {
    /**
     * Starts the timer.
     *
     * @return the timeout that the device actually uses, in nanoseconds; never longer than requested
     * @throws dev.liveset.LivesetException with the code {@code WATCHDOG_ERROR} if the device cannot reliably use this
     *     timeout
     */
    long arm(long timeoutNanos);

    /**
     * Checks whether {@link #arm} would accept the timeout, without starting or changing the timer. This method may
     * read files, and may be called from any thread whether or not the watchdog is armed. The default accepts every
     * timeout.
     *
     * @throws dev.liveset.LivesetException with the code {@code WATCHDOG_ERROR} if the timeout is known to be
     *     unsupported
     */
    default void checkTimeout(long timeoutNanos) {}

    /**
     * Takes over a timer that a previous process on this host left running, without changing its deadline. If the
     * takeover succeeds, this watchdog is armed.
     *
     * @return false if there is no such timer or it cannot be taken over, in which case nothing has changed; the
     *     default always returns false
     */
    default boolean takeUp() {
        return false;
    }

    /**
     * Takes over a running timer, like {@link #takeUp()}, but also passes the pool's watchdog timeout, on which
     * {@link #granularityNanos()} may depend. When the pool's timeout changes, a {@code Member} also calls this on the
     * handle that is already armed, and ignores the result.
     */
    default boolean takeUp(long timeoutNanos) {
        return takeUp();
    }

    /**
     * Checks whether the next process could {@link #takeUp} the running timer. May be called from any thread. The
     * default finds nothing wrong.
     *
     * @throws LivesetException with the code {@code WATCHDOG_ERROR} if it could not
     */
    default void checkTakeUp() {}

    /**
     * Feeds the watchdog, so that it fires by the given {@link System#nanoTime} deadline unless it is fed again. A
     * device that counts in coarse steps, such as whole seconds, either rounds down to a deadline that it supports, or
     * leaves the timer unchanged. A request for an earlier deadline than the current one may therefore have no effect.
     *
     * <p>Even if this call is delayed, the timer must fire no more than {@link #granularityNanos()} after the furthest
     * of all the deadlines passed to this method.
     */
    void feed(long deadlineNanos);

    /**
     * Feeds the watchdog one last time, so that a host that is fencing itself can still announce the reason. The timer
     * should fire soon after the deadline, or as soon as the device allows. Other hosts use the result to avoid waiting
     * for the full watchdog timeout.
     *
     * @return the {@link System#nanoTime} by which the timer is certain to have fired, including any delay; or
     *     {@link Long#MAX_VALUE} (the default) if that time is unknown and the timer was left unchanged
     */
    default long feedLast(long deadlineNanos) {
        return Long.MAX_VALUE;
    }

    /**
     * Returns how long after its deadline the timer may fire on working hardware, in nanoseconds. If this is more than
     * {@link dev.liveset.Timings#watchdogGranularityNanos()}, the host adds the difference to the timeout that it
     * announces to the other hosts.
     */
    long granularityNanos();

    /**
     * Stops the timer. If this method returns normally, the timer must not fire; if it throws, the timer is still
     * running.
     */
    void disarm();

    /**
     * Resets the host as quickly as the device allows. This method returns only if the device cannot reset the host on
     * demand; the timer then keeps running.
     */
    void reset(String reason);

    /**
     * Returns whether a reset by this watchdog stops every VM on this host. If not, the host tells the pool that it has
     * no armed watchdog.
     */
    boolean guaranteesAllVms();

    /**
     * Returns whether a reset also stops VMs that are not child processes of this process. This is true for a watchdog
     * that resets the whole machine.
     */
    default boolean reachesOtherProcesses() {
        return true;
    }

    /**
     * Returns whether a reset reboots the machine. If it only ends processes, the host may join again without a reboot,
     * once the timer has expired and there are no {@linkplain #hasSurvivors survivors}.
     */
    default boolean resetsMachine() {
        return true;
    }

    /** Returns whether processes that an earlier process's timer should have ended are known to exist still. */
    default boolean hasSurvivors() {
        return false;
    }

    /** Releases the device without disarming it. */
    @Override
    void close();
}
