package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.Timings;
import dev.liveset.internal.Phase;
import dev.liveset.quorum.membership.QuorumFixture.Peer;
import dev.liveset.quorum.membership.RendezvousQuorum.Fence;
import org.junit.jupiter.api.Test;

/**
 * PROTOCOL.md §5, <i>Fault handling</i>, who goes and who stays, on host 0 of three whose peers keep to the protocol unless
 * said otherwise. T1 = T2 = 2 s, W = 4 s, t1 = t2 = 250 ms.
 */
class FaultHandlingTest {
    private static final long MILLI = QuorumFixture.MILLI;

    private final QuorumFixture fixture = QuorumFixture.online(3, 0);
    private final Timings timings = fixture.pool.timings();

    @Test
    void shouldRemoveACrashedHostOnlyAfterItsFullSilence() {
        long noticed = fixture.miss(2);
        assertTrue(noticed >= 1_750 && noticed <= 2_300, noticed + " ms");
        fixture.until("judged", () -> fixture.quorum.proposedLiveset() == 0b011);
        assertTrue(fixture.isIn(2), "it may live as long as its watchdog lets it");
        fixture.until("asked to fence", () -> fixture.quorum.fenceRequests(fixture.now * MILLI) == 0b100);
        assertEquals(Phase.FH4, fixture.quorum.phase());
        assertEquals(Fence.NONE, fixture.quorum.fence());
        long silence = timings.watchdogTimeoutNanos() + timings.marginNanos(timings.watchdogTimeoutNanos());
        fixture.until("removed", () -> !fixture.isIn(2));
        assertTrue(fixture.now * MILLI - fixture.quorum.heardNanos(2) >= silence);
        assertTrue(fixture.now * MILLI - fixture.quorum.heardNanos(2) <= silence + 600 * MILLI);
        fixture.untilPhase(Phase.STARTED);
        fixture.pass(200);
        assertFalse(fixture.quorum.inRound());
        assertEquals(0b011, fixture.quorum.currentLiveset());
        assertEquals(0, fixture.quorum.fenceRequests(fixture.now * MILLI));
        assertEquals(0b011, fixture.quorum.hbdomain());
        assertEquals(0b100, fixture.quorum.silentHosts());
    }

    @Test
    void shouldCommitItsWeightWithinTheRound() {
        fixture.quorum.weigh(17);
        fixture.crash(2);
        fixture.untilPhase(Phase.FH1);
        assertEquals(1, fixture.quorum.weight());
        fixture.untilPhase(Phase.FH2);
        assertEquals(17, fixture.quorum.weight());
    }

    @Test
    void shouldTakePartInARoundThatAnotherBeganAndLoseNobody() {
        Peer other = fixture.itself(1).stuckIn(Phase.FHREADY);
        fixture.pass(100);
        assertTrue(fixture.quorum.inRound());
        other.keepsPace = true;
        fixture.until("over", () -> !fixture.quorum.inRound());
        assertEquals(0b111, fixture.quorum.currentLiveset());
        assertEquals(Fence.NONE, fixture.quorum.fence());
    }

    @Test
    void shouldNotBeCalledIntoARoundByAHostThatItDoesNotCount() {
        fixture.lose(2);
        fixture.comeBack(2);
        fixture.peers[2].current = 0b100;
        fixture.peers[2].phase = Phase.FHREADY;
        fixture.pass(900);
        assertFalse(fixture.quorum.inRound());
    }

    @Test
    void shouldFenceItselfWhenItAloneLosesTheStatefile() {
        for (int host = 1; host <= 2; host++) {
            fixture.itself(host).sees(0b111, 0b110);
        }
        fixture.reads = false;
        fixture.quorum.onStatefileFailed();
        fixture.until("fenced", () -> fixture.quorum.fence() != Fence.NONE);
        assertEquals(Fence.JUDGED, fixture.quorum.fence());
        assertFalse(fixture.judgedRule1);
        assertFalse(fixture.judgedRule2);
        fixture.pass(5_000);
        assertEquals(0b111, fixture.quorum.currentLiveset(), "nothing is decided after it");
    }

    private void allLoseTheStatefile() {
        for (int host = 1; host <= 2; host++) {
            Peer peer = fixture.itself(host);
            peer.sees(0b111, 0);
            peer.writes = false;
        }
        fixture.reads = false;
        fixture.quorum.onStatefileFailed();
        fixture.until("under rule 2", fixture.quorum::sr2);
        fixture.until("over", () -> !fixture.quorum.inRound());
    }

    @Test
    void shouldLiveOnByRule2WhenEverybodyLosesTheStatefile() {
        allLoseTheStatefile();
        assertEquals(0b111, fixture.quorum.currentLiveset());
        assertEquals(0b111, fixture.quorum.hbdomain());
        assertEquals(Fence.NONE, fixture.quorum.fence());
        fixture.pass(10_000);
        assertFalse(fixture.quorum.inRound(), "losses of the statefile are no losses now");
    }

    @Test
    void shouldFenceItselfWhenAFurtherHostIsLostUnderRule2() {
        allLoseTheStatefile();
        fixture.crash(2);
        fixture.peers[1].hbdomain = 0b011;
        fixture.until("fenced", () -> fixture.quorum.fence() != Fence.NONE);
        assertEquals(Fence.JUDGED, fixture.quorum.fence());
    }

    @Test
    void shouldEndRule2OnlyWhenEverybodyHasTheStatefileAgainAndIsSeenThere() {
        allLoseTheStatefile();
        fixture.reads = true;
        fixture.peers[1].writes = true;
        fixture.peers[1].sfdomain = 0b111;
        fixture.pass(3_000);
        assertTrue(fixture.quorum.statefileAccess());
        assertTrue(fixture.quorum.sr2(), "host 2 has not got it");
        fixture.peers[2].sfdomain = 0b111;
        fixture.pass(3_000);
        assertTrue(fixture.quorum.sr2(), "host 2 says so, but is not seen there");
        fixture.peers[2].writes = true;
        fixture.pass(1_000);
        assertFalse(fixture.quorum.sr2());
        fixture.pass(3_000);
        assertFalse(fixture.quorum.inRound());
        assertEquals(0b111, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldTakeRule2FromALivesetHostOnly() {
        fixture.lose(2);
        fixture.comeBack(2);
        fixture.peers[2].proposed = 0;
        fixture.peers[2].sr2 = true;
        fixture.pass(500);
        assertFalse(fixture.quorum.sr2());
        fixture.peers[2].sr2 = false;
        fixture.peers[1].sr2 = true;
        fixture.pass(50);
        assertTrue(fixture.quorum.sr2() || fixture.quorum.statefileAccess());
    }

    @Test
    void shouldBeginANewRoundWhenAHostLivesOnThatShouldHaveFencedItself() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH4);
        fixture.until("asked to fence", () -> fixture.quorum.fenceRequests(fixture.now * MILLI) == 0b100);
        fixture.pass(500);
        fixture.peers[2].follows = false;
        fixture.beat(2);
        fixture.step();
        assertEquals(0b011, fixture.quorum.proposedLiveset(), "that may be its last word");
        fixture.pass(900);
        fixture.beat(2);
        fixture.step();
        assertEquals(0b011, fixture.quorum.proposedLiveset(), "that may be a write of before it died");
        fixture.beat(2);
        fixture.step();
        assertEquals(0b111, fixture.quorum.currentLiveset());
        assertEquals(0b111, fixture.quorum.proposedLiveset(), "it judged itself like us: fresh views decide anew");
        assertEquals(0, fixture.quorum.fenceRequests(fixture.now * MILLI));
        fixture.untilPhase(Phase.FHREADY);
        fixture.until("removed", () -> !fixture.isIn(2));
        assertEquals(Fence.NONE, fixture.quorum.fence());
    }

    @Test
    void shouldRemoveAtOnceAHostThatProvesItsFormerLifeOver() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH4);
        fixture.comeBack(2);
        fixture.peers[2].current = 0;
        fixture.peers[2].proposed = 0;
        long after = fixture.until("removed", () -> !fixture.isIn(2));
        assertTrue(after <= 300, after + " ms");
        assertTrue(fixture.quorum.restarted(2));
        assertEquals(101, fixture.quorum.incarnation(2));
    }

    @Test
    void shouldBeQuickWhileARoundRunsOrAnotherAsksForIt() {
        assertFalse(fixture.quorum.accelerate());
        fixture.peers[1].accelerate = true;
        fixture.pass(50);
        assertTrue(fixture.quorum.accelerate());
        fixture.peers[1].accelerate = false;
        fixture.pass(50);
        assertFalse(fixture.quorum.accelerate());
        fixture.miss(2);
        assertTrue(fixture.quorum.accelerate());
        fixture.quorum.onStatefileFailed();
        assertFalse(fixture.quorum.accelerate(), "without the statefile there is nothing to hurry");
    }

    private Fence tieWith(int weightOfTheOther) {
        QuorumFixture two = QuorumFixture.online(2, 0);
        Peer other = two.itself(1);
        other.weight = weightOfTheOther;
        other.beats = false;
        other.sees(0b10, 0b11);
        two.until("judged", () -> two.quorum.fence() != Fence.NONE || two.quorum.phase() == Phase.FH4);
        return two.quorum.fence();
    }

    @Test
    void shouldLoseATieToAHeavierHostAndWinItByItsIndex() {
        assertEquals(Fence.NONE, tieWith(1));
        assertEquals(Fence.JUDGED, tieWith(17));
    }

    @Test
    void shouldEvictWhoIsHeardButHasLostTheStatefile() {
        Peer loser = fixture.itself(2);
        loser.writes = false;
        loser.sees(0b111, 0);
        loser.current = 0b111;
        fixture.untilPhase(Phase.FH4);
        assertEquals(0b011, fixture.quorum.proposedLiveset());
        assertEquals(0b011, fixture.quorum.hbdomain(), "it is in no domain any more, although it still beats");
        assertEquals(0b011, fixture.quorum.sfdomain());
    }

    @Test
    void shouldEvictWhoWritesButIsNotHeard() {
        Peer loser = fixture.itself(2);
        loser.beats = false;
        loser.sees(0b100, 0b111);
        loser.current = 0b111;
        fixture.untilPhase(Phase.FH4);
        assertEquals(0b011, fixture.quorum.proposedLiveset());
        assertEquals(0b011, fixture.quorum.sfdomain());
        fixture.pass(10_000);
        assertTrue(fixture.isIn(2), "as long as it writes it lives");
    }

    @Test
    void shouldWithdrawItsAckFromAJoinerThatIsEvicted() {
        QuorumFixture four = QuorumFixture.online(4, 0);
        four.lose(3);
        Peer other = four.itself(1);
        other.current = 0b0111;
        other.proposed = 0b0111;
        other.sees(0b1111, 0b1111);
        four.comeBack(3);
        four.pass(1_500);
        assertEquals(0b1111, four.quorum.proposedLiveset());
        four.peers[3].beats = false;
        four.crash(2);
        other.follows = true;
        four.until("judged", () -> four.quorum.phase() == Phase.FH4);
        assertEquals(0b0011, four.quorum.proposedLiveset());
    }

    @Test
    void shouldRemoveNobodyWhileItIsDisarmedAndGoOnWhenHeIsBack() {
        fixture.quorum.onDisarmed();
        fixture.miss(2);
        fixture.until("over", () -> !fixture.quorum.inRound());
        fixture.pass(20_000);
        assertEquals(0b111, fixture.quorum.currentLiveset());
        assertEquals(0b111, fixture.quorum.proposedLiveset());
        assertFalse(fixture.quorum.inRound(), "it has been judged once");
        assertEquals(0, fixture.quorum.fenceRequests(fixture.now * MILLI));
        Peer back = fixture.peers[2];
        back.beats = true;
        back.writes = true;
        fixture.pass(2_000);
        fixture.crash(2);
        fixture.until("noticed again", fixture.quorum::inRound);
    }

    @Test
    void shouldLetGoOfWhoIsProvenDeadWhileItIsDisarmed() {
        fixture.quorum.onDisarmed();
        fixture.peers[2].watchdogMillis = (int) (fixture.pool.timings().watchdogTimeoutNanos() / QuorumFixture.MILLI);
        fixture.pass(500);
        fixture.miss(2);
        fixture.until("over", () -> !fixture.quorum.inRound());
        assertEquals(0b111, fixture.quorum.currentLiveset());
        fixture.until("let go of", () -> !fixture.isIn(2));
        assertEquals(0b011, fixture.quorum.proposedLiveset());
        assertFalse(fixture.quorum.inRound());
    }

    @Test
    void shouldDropAOneWayLinkDuringTheRound() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FHREADY);
        Peer deaf = fixture.itself(1);
        deaf.phase = Phase.FHREADY;
        deaf.hbdomain = 0b010;
        deaf.keepsPace = false;
        assertTrue(HostSet.contains(fixture.quorum.hbdomain(), 1));
        fixture.step();
        assertFalse(HostSet.contains(fixture.quorum.hbdomain(), 1));
    }
}
