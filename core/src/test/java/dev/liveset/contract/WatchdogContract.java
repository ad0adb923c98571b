package dev.liveset.contract;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.fencing.Watchdog;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * What Liveset expects of a {@link Watchdog}, as tests to inherit. <b>They let the watchdog fire</b>, so it must guard
 * something other than the machine that runs them: a process, a VM, or a simulated device. Give each test a new one.
 *
 * <p>The tests take about eight timeouts in all. For a simulated device, override {@link #nanoTime} and {@link #pass}.
 */
@NullMarked
@Timeout(900)
public abstract class WatchdogContract {
    private static final long STEP_NANOS = Duration.ofMillis(20).toNanos();

    /** Opens a new handle to this test's watchdog, as a new process would. The test closes it. */
    protected abstract Watchdog open() throws Exception;

    /** Whether the watchdog has fired. Look at what it guards, and do not ask the adapter. */
    protected abstract boolean hasFired() throws Exception;

    /** Whether {@link Watchdog#takeUp} is implemented. If not, its test is skipped. */
    protected boolean supportsTakeUp() {
        return false;
    }

    /** The timeout to arm. Choose at least eight times the granularity, or a late reset can go unnoticed. */
    protected Duration timeout() {
        return Duration.ofSeconds(8);
    }

    /** How long after a reset {@link #hasFired} may still be false. A watchdog that is late by less passes. */
    protected Duration detectionDelay() {
        return timeout().dividedBy(4);
    }

    /** The clock on which the watchdog reads its deadlines. */
    protected long nanoTime() {
        return System.nanoTime();
    }

    /** Lets about this much time pass. */
    protected void pass(long nanos) throws Exception {
        LockSupport.parkNanos(nanos);
    }

    @Test
    void shouldFireOnTimeWhenItIsNotFed() throws Exception {
        try (Watchdog watchdog = open()) {
            long deadline = armAndWaitHalfTheTimeout(watchdog);
            assertFiresBy(deadline + watchdog.granularityNanos(), "it did not fire at its deadline");
        }
    }

    @Test
    void shouldNotFireWhileItIsFedOrAfterItIsDisarmed() throws Exception {
        try (Watchdog watchdog = open()) {
            long deadline = armAndWaitHalfTheTimeout(watchdog);
            feedPast(deadline, watchdog);
            watchdog.disarm();
            assertQuietUntil(surelyAfter(nanoTime() + timeout().toNanos(), watchdog), "it fired after disarm");
        }
    }

    /** The other hosts restart this host's VMs after the deadline, however late the feed was. */
    @Test
    void shouldBeFedOnlyUntilTheGivenDeadline() throws Exception {
        try (Watchdog watchdog = open()) {
            long deadline = armAndWaitHalfTheTimeout(watchdog);
            watchdog.feed(deadline);
            assertFiresBy(deadline + watchdog.granularityNanos(), "a feed ran past the deadline that it was given");
        }
    }

    @Test
    void shouldKeepItsDeadlineWhenItIsClosed() throws Exception {
        long latest;
        try (Watchdog watchdog = open()) {
            latest = armAndWaitHalfTheTimeout(watchdog) + watchdog.granularityNanos();
        }
        assertFiresBy(latest, "close has stopped or fed the timer");
    }

    @Test
    void shouldKeepItsDeadlineWhenItIsTakenUp() throws Exception {
        assumeTrue(supportsTakeUp(), "this watchdog cannot be taken up");
        long latest;
        try (Watchdog former = open()) {
            assertFalse(former.takeUp(timeout().toNanos()), "takeUp found a timer that was never armed");
            latest = armAndWaitHalfTheTimeout(former) + former.granularityNanos();
        }
        try (Watchdog next = open()) {
            assertTrue(next.takeUp(timeout().toNanos()), "takeUp did not find the running timer");
            assertFiresBy(latest, "takeUp has stopped or fed the timer");
        }
    }

    @Test
    void shouldBeFedByTheHandleThatTookItUp() throws Exception {
        assumeTrue(supportsTakeUp(), "this watchdog cannot be taken up");
        long deadline;
        try (Watchdog former = open()) {
            deadline = former.arm(timeout().toNanos()) + nanoTime();
        }
        try (Watchdog next = open()) {
            assertTrue(next.takeUp(timeout().toNanos()), "takeUp did not find the running timer");
            feedPast(deadline, next);
            next.disarm();
        }
    }

    /** The other hosts wait only until the time that the last feed returns. */
    @Test
    void shouldFireByTheTimeThatTheLastFeedReturns() throws Exception {
        try (Watchdog watchdog = open()) {
            long unchanged = watchdog.arm(timeout().toNanos()) + nanoTime() + watchdog.granularityNanos();
            long latest = watchdog.feedLast(nanoTime() + timeout().toNanos() / 8);
            assertFiresBy(latest == Long.MAX_VALUE ? unchanged : latest, "it fired later than feedLast said");
        }
    }

    /** Returns the deadline. A call that restarts the timer now makes it half a timeout late. */
    private long armAndWaitHalfTheTimeout(Watchdog watchdog) throws Exception {
        long asked = timeout().toNanos();
        watchdog.checkTimeout(asked);
        long used = watchdog.arm(asked);
        long deadline = nanoTime() + used;
        assertTrue(used > 0 && used <= asked, "arm was asked for " + asked + " ns, and returned " + used);
        assertQuietUntil(deadline - used / 2, "it fired long before its deadline");
        return deadline;
    }

    private void feedPast(long deadline, Watchdog watchdog) throws Exception {
        long end = surelyAfter(deadline, watchdog);
        while (nanoTime() - end < 0) {
            watchdog.feed(nanoTime() + timeout().toNanos());
            assertQuietUntil(nanoTime() + timeout().toNanos() / 16, "it fired although it was fed");
        }
    }

    private long surelyAfter(long deadline, Watchdog watchdog) {
        return deadline + watchdog.granularityNanos() + detectionDelay().toNanos();
    }

    private void assertQuietUntil(long end, String otherwise) throws Exception {
        assertFalse(firesBy(end), otherwise);
    }

    private void assertFiresBy(long latest, String otherwise) throws Exception {
        assertTrue(firesBy(latest + detectionDelay().toNanos()), otherwise);
    }

    private boolean firesBy(long end) throws Exception {
        for (long left = end - nanoTime(); left > 0 && !hasFired(); left = end - nanoTime()) {
            pass(Math.min(left, STEP_NANOS));
        }
        return hasFired();
    }
}
