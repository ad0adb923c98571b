package dev.liveset.contract;

import static dev.liveset.contract.Rejection.assertRejected;

import dev.liveset.fencing.Watchdog;
import org.junit.jupiter.api.Test;

/** A timer on virtual time passes the inherited tests, and is rejected once it has a flaw. */
class WrongWatchdogTest extends WatchdogContract {
    private static final long STOPPED = Long.MAX_VALUE;

    private enum Flaw {
        NONE,
        LATE,
        NO_DISARM,
        FEED_RESTARTS,
        CLOSE_DISARMS,
        TAKE_UP_FEEDS,
        NO_FEED,
        FALSE_LAST_FEED
    }

    private Flaw flaw = Flaw.NONE;
    private long nowNanos;
    private long firesNanos = STOPPED;

    @Test
    void shouldRejectATimerThatFiresLate() {
        assertRejected("did not fire", with(Flaw.LATE)::shouldFireOnTimeWhenItIsNotFed);
    }

    @Test
    void shouldRejectATimerThatCannotBeStopped() {
        assertRejected("after disarm", with(Flaw.NO_DISARM)::shouldNotFireWhileItIsFedOrAfterItIsDisarmed);
    }

    @Test
    void shouldRejectAFeedThatRestartsTheWholeTimeout() {
        assertRejected("ran past", with(Flaw.FEED_RESTARTS)::shouldBeFedOnlyUntilTheGivenDeadline);
    }

    @Test
    void shouldRejectACloseThatDisarms() {
        assertRejected("close has", with(Flaw.CLOSE_DISARMS)::shouldKeepItsDeadlineWhenItIsClosed);
    }

    @Test
    void shouldRejectATakeUpThatFeeds() {
        assertRejected("takeUp has", with(Flaw.TAKE_UP_FEEDS)::shouldKeepItsDeadlineWhenItIsTakenUp);
    }

    @Test
    void shouldRejectAFeedWithoutEffect() {
        assertRejected("although it was fed", with(Flaw.NO_FEED)::shouldBeFedByTheHandleThatTookItUp);
    }

    @Test
    void shouldRejectALastFeedThatPromisesTooMuch() {
        assertRejected("feedLast said", with(Flaw.FALSE_LAST_FEED)::shouldFireByTheTimeThatTheLastFeedReturns);
    }

    private WatchdogContract with(Flaw added) {
        flaw = added;
        return this;
    }

    @Override
    protected Watchdog open() {
        return new Timer();
    }

    @Override
    protected boolean hasFired() {
        return nowNanos >= firesNanos;
    }

    @Override
    protected boolean supportsTakeUp() {
        return true;
    }

    @Override
    protected long nanoTime() {
        return nowNanos;
    }

    @Override
    protected void pass(long nanos) {
        nowNanos += nanos;
    }

    private final class Timer implements Watchdog {
        @Override
        public long arm(long timeoutNanos) {
            firesNanos = nowNanos + (flaw == Flaw.LATE ? 2 * timeoutNanos : timeoutNanos);
            return timeoutNanos;
        }

        @Override
        public boolean takeUp(long timeoutNanos) {
            if (flaw == Flaw.TAKE_UP_FEEDS && firesNanos != STOPPED) {
                arm(timeoutNanos);
            }
            return firesNanos != STOPPED;
        }

        @Override
        public void feed(long deadlineNanos) {
            if (flaw != Flaw.NO_FEED) {
                firesNanos = flaw == Flaw.FEED_RESTARTS ? nowNanos + timeout().toNanos() : deadlineNanos;
            }
        }

        @Override
        public long feedLast(long deadlineNanos) {
            return flaw == Flaw.FALSE_LAST_FEED ? deadlineNanos : Long.MAX_VALUE;
        }

        @Override
        public long granularityNanos() {
            return 0;
        }

        @Override
        public void disarm() {
            if (flaw != Flaw.NO_DISARM) {
                firesNanos = STOPPED;
            }
        }

        @Override
        public void reset(String reason) {
            firesNanos = nowNanos;
        }

        @Override
        public boolean guaranteesAllVms() {
            return true;
        }

        @Override
        public void close() {
            if (flaw == Flaw.CLOSE_DISARMS) {
                disarm();
            }
        }
    }
}
