package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.quorum.membership.QuorumFixture.Peer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** PROTOCOL.md §5, <i>Join</i>, as hosts 0 and 1 take host 2 back that they had removed. T1 = 2 s. */
public class JoinHandlerTest {
    private static final long MILLI = QuorumFixture.MILLI;

    private final QuorumFixture fixture = QuorumFixture.online(3, 0);
    private final Peer joiner = fixture.peers[2];

    /** Host 1 goes on saying what it says now. */
    private void hold(long proposed) {
        Peer other = fixture.itself(1);
        other.current = 0b011;
        other.proposed = proposed;
        other.sees(0b111, 0b111);
    }

    @Test
    void shouldTakeAJoinerOnceEverybodyHasAckedIt() {
        fixture.lose(2);
        hold(0b011);
        fixture.comeBack(2);
        int bursts = fixture.quorum.bursts();
        fixture.pass(1_500);
        assertEquals(0b111, fixture.quorum.proposedLiveset());
        assertEquals(0b011, fixture.quorum.currentLiveset(), "host 1 has not acked");
        assertEquals(bursts + 1, fixture.quorum.bursts(), "the ack is told at once");
        fixture.peers[1].proposed = 0b111;
        fixture.pass(100);
        assertEquals(0b111, fixture.quorum.currentLiveset());
        assertEquals(bursts + 2, fixture.quorum.bursts());
        assertFalse(fixture.quorum.inRound());
    }

    @Test
    void shouldNotTakeAJoinerAfterAResumeUntilItHasHeardEveryMember() {
        QuorumFixture resumed = new QuorumFixture(3, 0);
        HeartbeatMessage last =
                QuorumPools.beat(0, 0b011, 0b011, 0b011, 0b011, Phase.STARTED.ordinal(), false, false, false, 100);
        Arrays.fill(last.sinceHeartbeatMillis, 0);
        Arrays.fill(last.sinceStatefileMillis, 0);
        resumed.quorum.resume(0, last, 0);
        resumed.crash(1);
        resumed.comeBack(2);

        resumed.pass(900);

        assertEquals(0b111, resumed.quorum.proposedLiveset());
        assertEquals(0b011, resumed.quorum.currentLiveset());
    }

    @Test
    void shouldNotAckAJoinerThatIsNotInTheStatefile() {
        fixture.lose(2);
        fixture.comeBack(2);
        joiner.writes = false;
        joiner.proposed = 0b011;
        fixture.pass(2_500);
        joiner.proposed = 0b111;
        fixture.pass(1_000);
        assertEquals(0b011, fixture.quorum.proposedLiveset());
        joiner.writes = true;
        fixture.pass(500);
        assertTrue(fixture.isIn(2));
    }

    @Test
    void shouldNotTakeWhatTheFormerLifeOfAJoinerWroteForItsOwn() {
        fixture.lose(2);
        fixture.comeBack(2);
        joiner.proposed = 0b011;
        fixture.pass(500);
        joiner.incarnation++; // its agent starts once more, and has not written
        joiner.writes = false;
        joiner.proposed = 0b111;
        fixture.pass(1_000);
        assertTrue((fixture.quorum.sfdomain() & 0b100) != 0);
        assertEquals(0b011, fixture.quorum.proposedLiveset());
        joiner.writes = true;
        fixture.pass(500);
        assertTrue(fixture.isIn(2));
    }

    /** Host 2 comes back; we ack it and host 1 does not. */
    private void ackJoinerAlone() {
        fixture.lose(2);
        hold(0b011);
        fixture.comeBack(2);
        fixture.pass(1_500);
        assertEquals(0b111, fixture.quorum.proposedLiveset());
    }

    @Test
    void shouldWithdrawItsAckWhenTheJoinerNoLongerAsks() {
        ackJoinerAlone();
        joiner.proposed = 0b011;
        fixture.pass(100);
        assertEquals(0b011, fixture.quorum.proposedLiveset());
        joiner.current = 0b111;
        fixture.pass(500);
        assertFalse(fixture.isIn(2), "the ack no longer stands");
    }

    @Test
    void shouldWithdrawItsAckWhenTheJoinerFallsSilent() {
        ackJoinerAlone();
        fixture.crash(2);
        fixture.pass(2_500);
        assertEquals(0b011, fixture.quorum.proposedLiveset());
    }

    @Test
    void shouldNotAckWhileARoundRuns() {
        QuorumFixture four = QuorumFixture.online(4, 0);
        four.lose(3);
        four.crash(2);
        four.until("noticed", four.quorum::inRound);
        four.comeBack(3);
        while (four.quorum.inRound()) {
            assertFalse(four.quorum.proposedLiveset() >> 3 == 1, "acked in " + four.quorum.phase());
            four.step();
        }
        four.pass(1_500);
        assertTrue(four.isIn(3));
        assertFalse(four.isIn(2));
    }

    @Test
    void shouldTakeAJoinerThatSawTheLastAckFirst() {
        fixture.lose(2);
        hold(0b011);
        fixture.comeBack(2);
        fixture.pass(1_500);
        joiner.current = 0b111;
        joiner.phase = Phase.STARTED;
        fixture.pass(100);
        assertTrue(fixture.isIn(2), "we had acked it, so it may know that all have");
    }

    @Test
    void shouldAskAnEvictedHostThatNeverDiedToFenceItself() {
        fixture.lose(2);
        joiner.follows = false;
        joiner.current = 0b111;
        joiner.proposed = 0b111;
        joiner.beats = true;
        joiner.writes = true;
        fixture.pass(1_000);
        assertEquals(0, fixture.quorum.fenceRequests(fixture.now * MILLI), "it may be a packet on its way");
        fixture.pass(200);
        assertEquals(0b100, fixture.quorum.fenceRequests(fixture.now * MILLI));
        fixture.pass(5_000);
        assertFalse(fixture.isIn(2));
        fixture.crash(2);
        fixture.pass(2_500);
        assertEquals(0, fixture.quorum.fenceRequests(fixture.now * MILLI));
        fixture.comeBack(2);
        fixture.pass(1_500);
        assertTrue(fixture.isIn(2), "a new life of it is welcome");
        assertEquals(0, fixture.quorum.fenceRequests(fixture.now * MILLI));
    }

    @Test
    void shouldTakeAHostThatAnotherHasTakenUnlessItIsTheBootThatWasRemoved() {
        fixture.lose(2);
        hold(0b111);
        fixture.peers[1].current = 0b111;
        joiner.follows = false;
        joiner.current = 0b111;
        joiner.proposed = 0b111;
        joiner.beats = true;
        joiner.writes = true;
        fixture.pass(3_000);
        assertFalse(fixture.isIn(2), "host 1 vouches for a boot that we removed");
        joiner.incarnation++;
        fixture.pass(300);
        assertTrue(fixture.isIn(2));
    }

    @Test
    void shouldTakeAHostUnderRule2UnlessItIsTheBootThatWasRemoved() {
        fixture.lose(2);
        hold(0b011);
        fixture.peers[1].sfdomain = 0;
        fixture.loseStatefileBriefly();
        assertTrue(fixture.quorum.sr2());
        joiner.follows = false;
        joiner.current = 0b111;
        joiner.proposed = 0b111;
        joiner.sr2 = true;
        joiner.beats = true;
        fixture.pass(1_000);
        assertTrue(fixture.quorum.sr2());
        assertFalse(fixture.isIn(2), "it lives on without a watchdog");
        joiner.incarnation++;
        fixture.pass(300);
        assertTrue(fixture.isIn(2));
    }

    @Test
    void shouldBelieveNobodyWhoIsVouchedForByAStrangerOnly() {
        QuorumFixture four = QuorumFixture.online(4, 0);
        four.lose(3);
        four.lose(2);
        for (int host = 2; host <= 3; host++) {
            Peer peer = four.peers[host];
            peer.incarnation++;
            peer.follows = false;
            peer.current = 0b1111;
            peer.proposed = 0b1111;
            peer.beats = true;
            peer.writes = true;
        }
        four.pass(3_000);
        assertEquals(0b0011, four.quorum.currentLiveset());
        assertEquals(0b1100, four.quorum.fenceRequests(four.now * MILLI));
    }

    @Test
    void shouldNotRemoveAJoinerThatTheLastAckHasNotReached() {
        fixture.lose(2);
        fixture.comeBack(2);
        fixture.until("taken", () -> fixture.isIn(2));
        fixture.pass(10_000);
        assertTrue(fixture.isIn(2), "it does not count itself yet, but it lives");
        fixture.crash(2);
        fixture.until("removed", () -> !fixture.isIn(2));
    }
}
