package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import java.util.Arrays;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Host 0 of three, with balanced timings. Times are in milliseconds. */
public class StorageGraceTest {
    private static final long MILLI = 1_000_000L;
    private static final long HEALTHY = 400;
    private static final long HANGS = Long.MAX_VALUE;
    private static final long HOUR = 3_600_000;

    private LivesetState state;
    private StorageGrace grace;
    private final long[] cycle = {HEALTHY, HEALTHY, HEALTHY};
    private final long[] completed = new long[3];
    private final long[] shown = new long[3];
    private double peersClockRate = 1;
    private long now;

    StorageGraceTest() {
        begin(PoolConfig.Policy.XENSERVER);
    }

    private void begin(PoolConfig.Policy policy) {
        PoolConfig pool = QuorumPools.pool(3, TimingPresets.balanced(), PoolConfig.Mode.STRICT);
        state = new LivesetState(pool.withPolicy(policy), 0, QuorumRules.OURS);
        grace = state.grace;
        state.starting = false;
        state.current = 0b111;
        pass(10_000);
    }

    @Test
    void shouldEndAfterTwoTimeoutsOfAnotherMembersQuickCycles() {
        cycle[0] = HANGS;
        assertEquals(23_500, until(grace::isOver), 500);
    }

    @Test
    void shouldTreatLateCyclesLikeNone() {
        cycle[0] = 6_000;
        assertFalse(within(HOUR, grace::isOver));
        cycle[0] = 8_000;
        assertTrue(within(24_000, grace::isOver));
    }

    @Test
    void shouldNotEndWhileTheOthersAreAlmostAsSlow() {
        cycle[0] = 6_100;
        cycle[1] = 5_900;
        cycle[2] = 3_100;
        assertFalse(within(HOUR, () -> grace.isOver() || grace.overdue() != 0));
    }

    @Test
    void shouldEndBesideSlowMembersForAHostThatIsFarBehind() {
        cycle[0] = HANGS;
        cycle[1] = 5_000;
        cycle[2] = 5_000;
        assertEquals(60_000, until(grace::isOver), 5_000);
    }

    @Test
    void shouldNotEndInAnOutageThatReachesTheOthersInTime() {
        peersClockRate = 0.99; // Their last cycles then seem to move forward.
        cycle[0] = HANGS;
        pass(22_000);
        cycle[1] = HANGS;
        cycle[2] = HANGS;
        assertFalse(within(HOUR, grace::isOver));
    }

    @Test
    void shouldWaitForMountsToReconnectAfterAnOutage() {
        outage();
        cycle[1] = HEALTHY;
        assertEquals(114_500, until(grace::isOver), 1_000);
    }

    @Test
    void shouldCountThatWaitFromTheLastMountThatReturned() {
        outage();
        cycle[1] = HEALTHY;
        pass(60_000);
        cycle[2] = HEALTHY;
        assertEquals(114_500, until(grace::isOver), 1_000);
    }

    @Test
    void shouldNotWaitLongerForAMountThatWasBack() {
        outage();
        Arrays.fill(cycle, HEALTHY);
        pass(3_000);
        cycle[0] = HANGS;
        assertEquals(23_500, until(grace::isOver), 500);
    }

    @Test
    void shouldNotWaitLongerBecauseOneReferenceStalled() {
        cycle[1] = HANGS;
        pass(13_000);
        cycle[1] = HEALTHY;
        cycle[0] = HANGS;
        assertEquals(23_500, until(grace::isOver), 500);
    }

    @Test
    void shouldFindAPeerOverdueOneTimeoutAfterItShouldHaveGivenUp() {
        cycle[2] = HANGS;
        assertEquals(36_000, until(() -> grace.overdue() == 0b100), 500);
        cycle[2] = HEALTHY;
        assertTrue(within(1_000, () -> grace.overdue() == 0));
    }

    @Test
    void shouldGiveAPeerTheLongerWaitAfterAnOutageToo() {
        outage();
        cycle[0] = HEALTHY;
        cycle[1] = HEALTHY;
        assertEquals(126_500, until(() -> grace.overdue() == 0b100), 1_000);
    }

    @Test
    void shouldFindAPeerOverdueThatIsLateMostOfTheTimeOnlyUnderTheMajorityPolicy() {
        assertFalse(becomesOverdueBetweenLuckyCycles());
        begin(PoolConfig.Policy.MAJORITY);
        assertTrue(becomesOverdueBetweenLuckyCycles());
        cycle[2] = HEALTHY;
        assertTrue(within(15_000, () -> grace.overdue() == 0));
    }

    private boolean becomesOverdueBetweenLuckyCycles() {
        for (int stall = 0; stall < 3; stall++) {
            cycle[2] = HEALTHY;
            pass(2_000);
            cycle[2] = HANGS;
            pass(20_000);
        }
        return grace.overdue() == 0b100;
    }

    private void outage() {
        Arrays.fill(cycle, HANGS);
        pass(120_000);
    }

    private double until(BooleanSupplier reached) {
        long began = now;
        assertTrue(within(HOUR, reached));
        return (double) (now - began);
    }

    private void pass(long millis) {
        within(millis, () -> false);
    }

    private boolean within(long millis, BooleanSupplier reached) {
        for (long end = now + millis; now < end && !reached.getAsBoolean(); ) {
            step();
        }
        return reached.getAsBoolean();
    }

    private void step() {
        now += 100;
        for (int host = 0; host < 3; host++) {
            completed[host] = now - completed[host] >= cycle[host] ? now : completed[host];
        }
        if (completed[0] == now) {
            for (int host = 0; host < 3; host++) {
                state.seen.movedNanos[host] = completed[host] > shown[host] ? now * MILLI : state.seen.movedNanos[host];
                shown[host] = completed[host];
            }
            grace.onRead(now * MILLI);
        }
        for (int host = 1; now % 500 == 0 && host < 3; host++) {
            HeartbeatMessage beat = new HeartbeatMessage();
            beat.hostIndex = host;
            beat.currentLiveset = 0b111;
            beat.sinceStatefileMillis[host] = (int) ((now - completed[host]) * peersClockRate);
            grace.onHeartbeat(now * MILLI, (now - 500) * MILLI, beat);
        }
    }
}
