package dev.liveset.heartbeat.messages;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
    private long incarnation = 7;

    private void comes(boolean asks) {
        comes(1, asks);
    }

    private void comes(int host, boolean asks) {
        HeartbeatMessage beat = new HeartbeatMessage();
        beat.hostIndex = host;
        beat.trailer = true;
        beat.incarnation = incarnation;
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
    void shouldKeepAnInheritedLossUntilEnoughPacketsHaveCome() {
        meter.inherit(HOST_1);
        send(20, 0);
        assertTrue(meter.isLossy(now, HOST_1));
        assertEquals(0, meter.unfit());
        send(40, 0);
        assertFalse(meter.isLossy(now, HOST_1));
    }

    /** Replaces the agent of a host that has run for long, and lets the next packet of host 1 come. */
    private void resumeAfterSilence(int millis) {
        sequence = 1_000;
        meter.resume(now, HOST_1, new int[] {0, millis});
        meter.onSent(now);
        send(1, 0);
    }

    @Test
    void shouldCountThePacketsThatThePreviousAgentHasMissed() {
        resumeAfterSilence(2_000);
        assertTrue(meter.isLossy(now, HOST_1));
    }

    @Test
    void shouldFindNoLossOnALinkThatThePreviousAgentHasJustHeard() {
        resumeAfterSilence(150);
        assertFalse(meter.isLossy(now, HOST_1));
    }

    @Test
    void shouldHandOnASuspicionWhoseOtherWitnessHasLeft() {
        CardSuspicion card = new CardSuspicion(meter, 15 * BEAT);
        card.inherit(HOST_1, 0);
        send(20, 2);
        assertTrue(card.isAtFault(now, HOST_1, HOST_1));
        assertTrue(card.isEstablished(now, HOST_1));

        send(64, 0);
        assertFalse(card.isAtFault(now, HOST_1, HOST_1));
        assertFalse(card.isEstablished(now, HOST_1));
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
    void shouldKeepALinkUnfitAcrossABootUntilAThirdOfItsPacketsCome() {
        arrive(10, 1);
        assertEquals(HOST_1, meter.unfit());
        incarnation++;
        sequence = 0;
        send(3, 0);
        assertEquals(HOST_1, meter.unfit(), "three packets can be luck");
        send(8, 0);
        assertEquals(0, meter.unfit());
    }

    @Test
    void shouldKeepALinkUnfitUntilAThirdOfALongerSampleHasCome() {
        arrive(10, 1);
        arrive(10, 1);
        send(22, 2);
        assertEquals(HOST_1, meter.unfit(), "a third of 32 can be luck");
        send(20, 2);
        assertEquals(0, meter.unfit());
    }

    /** Hosts 1 and 2 send 40 packets, of which every {@code n}th arrives. */
    private void arrive(int nthOfHost1, int nthOfHost2) {
        for (int i = 1; i <= 40; i++) {
            now += BEAT;
            sequence++;
            if (i % nthOfHost1 == 0) {
                comes(1, false);
            }
            if (i % nthOfHost2 == 0) {
                comes(2, false);
            }
        }
    }

    @Test
    void shouldBlameItsOwnCardOnlyIfEveryOneOfSeveralLinksLosesPackets() {
        arrive(4, 1);
        assertFalse(meter.isLossyWithAll(now, 0b110, 10 * BEAT));
        assertFalse(meter.isLossyWithAll(now, HOST_1, 10 * BEAT), "one link has two ends");
        assertTrue(meter.isLossyWithAll(now + 10 * BEAT, 0b110, 10 * BEAT), "host 2 is not heard at all");
        arrive(4, 4);
        assertTrue(meter.isLossyWithAll(now, 0b110, 10 * BEAT));
        assertTrue(meter.isMostlyDeaf(now, 0b110, 10 * BEAT));
        for (int i = 0; i < 2; i++) {
            sequence++;
            comes(1, false);
            comes(2, false);
        }
        assertFalse(meter.isMostlyDeaf(now, 0b110, 10 * BEAT), "the network is back");
    }

    @Test
    void shouldSuspectItsCardWhenALaterMemberFallsSilentBeforeItsLinkHasProvedSound() {
        CardSuspicion card = new CardSuspicion(meter, 10 * BEAT);
        send(64, 2);
        assertFalse(card.isAtFault(now, HOST_1, HOST_1), "one link has two ends");

        comesFromHost2(3);
        assertFalse(card.isAtFault(now, 0b100, 0b100));
        assertTrue(card.isAtFault(now + 10 * BEAT, 0b100, 0b100));

        comesFromHost2(32);
        assertFalse(card.isAtFault(now + 10 * BEAT, 0b100, 0b100), "the card has proved sound");
    }

    @Test
    void shouldNoLongerSuspectItsCardOnceTheLossyLinkHasRecovered() {
        CardSuspicion card = new CardSuspicion(meter, 10 * BEAT);
        send(64, 2);
        assertFalse(card.isAtFault(now, HOST_1, HOST_1));
        send(64, 0);

        assertFalse(card.isAtFault(now + 10 * BEAT, 0b100, 0b100));
    }

    private void comesFromHost2(int packets) {
        for (int i = 0; i < packets; i++) {
            now += BEAT;
            sequence++;
            comes(2, false);
        }
    }

    @Test
    void shouldSeeInTheEchoesThatItsOwnPacketsAreLost() {
        arrive(1, 1);
        for (int behind = 0; behind < 10; behind++) {
            assertEquals(behind == 9, meter.isLossyWithAll(now, 0b110, BEAT));
            meter.onEcho(1, behind);
            meter.onEcho(2, behind);
        }
        assertFalse(meter.isMostlyDeaf(now, 0b110, BEAT));
    }

    @Test
    void shouldFindAHostUnfitFromItsFirstPacketIfTheEarlierOnesWereLost() {
        meter.onSent(now);
        now += 10 * BEAT;
        sequence = 10;
        comes(false);
        assertEquals(HOST_1, meter.unfit());
        send(6, 0);
        assertEquals(0, meter.unfit());
    }

    @Test
    void shouldAskMoreOfTheFirstFewPackets() {
        meter.onSent(now);
        now += 3 * BEAT;
        sequence = 3;
        comes(false);
        assertEquals(HOST_1, meter.unfit(), "one of three can be luck");
        send(3, 0);
        assertEquals(0, meter.unfit());
    }

    @Test
    void shouldNotCountPacketsAsLostThatWereSentBeforeItListened() {
        meter.onSent(now);
        sequence = 1_000;
        send(1, 0);
        assertEquals(0, meter.unfit());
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
