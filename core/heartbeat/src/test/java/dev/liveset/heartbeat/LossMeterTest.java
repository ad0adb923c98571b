package dev.liveset.heartbeat;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** Host 1 sends a packet every 200 ms; some do not come. */
class LossMeterTest {
    private static final long MILLI = 1_000_000L;
    private static final long BEAT = 200 * MILLI;
    private static final long HOST_1 = 0b10;

    private final LossMeter meter = new LossMeter(BEAT);
    private long now = 10_000 * MILLI;
    private long sequence;

    private void comes(boolean asks) {
        HeartbeatMessage beat = new HeartbeatMessage();
        beat.hostIndex = 1;
        beat.trailer = true;
        beat.incarnation = 7;
        beat.longSequence = sequence;
        beat.wantsMore = asks;
        meter.onAccepted(now, beat);
    }

    /** So many packets are sent; of every {@code period} the last is lost, none for 0. */
    private void send(int packets, int period) {
        for (int i = 1; i <= packets; i++) {
            now += BEAT;
            sequence++;
            if (period == 0 || i % period != 0) {
                comes(false);
            }
        }
    }

    @Test
    void shouldWantNoMoreWhileAllOrNearlyAllPacketsCome() {
        send(100, 0);
        assertFalse(meter.isLossy(now, HOST_1));
        send(100, 20);
        assertFalse(meter.isLossy(now, HOST_1), "five in a hundred");
    }

    @Test
    void shouldWantMoreWhileManyAreLostAndNoMoreWhenTheyComeAgain() {
        send(100, 0);
        send(64, 5);
        assertTrue(meter.wantsMore(now, HOST_1));
        assertTrue(meter.isLossy(now, HOST_1));
        assertFalse(meter.wantsMore(now, 0), "who is no member does not count");
        send(64, 0);
        assertFalse(meter.isLossy(now, HOST_1));
    }

    @Test
    void shouldWantMoreAsSoonAsTwoInARowAreMissing() {
        send(10, 0);
        assertFalse(meter.wantsMore(now + 2 * BEAT, HOST_1));
        assertTrue(meter.wantsMore(now + 5 * BEAT / 2 + 1, HOST_1));
    }

    @Test
    void shouldSendMoreWhileAnotherHostAsksForIt() {
        send(10, 0);
        sequence++;
        comes(true);
        assertFalse(meter.wantsMore(now, HOST_1), "its own packets come");
        assertTrue(meter.isLossy(now, HOST_1));
        sequence++;
        comes(false);
        assertFalse(meter.isLossy(now, HOST_1));
    }

    @Test
    void shouldCountANewBootFromItsOwnBeginning() {
        send(100, 0);
        send(64, 3);
        assertTrue(meter.wantsMore(now, HOST_1));
        HeartbeatMessage beat = new HeartbeatMessage();
        beat.hostIndex = 1;
        beat.trailer = true;
        beat.incarnation = 8;
        beat.longSequence = 1;
        meter.onAccepted(now, beat);
        assertFalse(meter.wantsMore(now, HOST_1));
    }

    @Test
    void shouldMeasureNoLossOfAnXhadWhosePacketsHaveNoNumbersOfItsBoot() {
        HeartbeatMessage beat = new HeartbeatMessage();
        beat.hostIndex = 1;
        beat.sequence = 4_711;
        meter.onAccepted(now, beat);
        assertFalse(meter.wantsMore(now + BEAT, HOST_1));
    }
}
