package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Timings;
import dev.liveset.internal.Phase;
import dev.liveset.quorum.membership.QuorumFixture.Peer;
import dev.liveset.quorum.membership.RendezvousQuorum.Fence;
import org.junit.jupiter.api.Test;

/** PROTOCOL.md §5, <i>Fault handling</i>: the five rendezvous, their limits and looks; as in {@link FaultHandlingTest}. */
class RoundTest {
    private static final long MILLI = QuorumFixture.MILLI;

    private final QuorumFixture fixture = QuorumFixture.online(3, 0);
    private final Timings timings = fixture.pool.timings();

    @Test
    void shouldTellEveryPhaseAtOnce() {
        fixture.miss(2);
        int bursts = fixture.quorum.bursts();
        fixture.until("over", () -> !fixture.quorum.inRound());
        assertTrue(fixture.quorum.bursts() >= bursts + 9, "a burst for every phase, and one for the fence request");
    }

    @Test
    void shouldFenceItselfWhenTheFirstRendezvousPassesItsLimit() {
        fixture.itself(1).keepsPace = false;
        fixture.miss(2);
        long began = fixture.now;
        fixture.until("fenced", () -> fixture.quorum.fence() != Fence.NONE);
        assertEquals(Fence.STUCK, fixture.quorum.fence());
        assertTrue((fixture.now - began) * MILLI > timings.rendezvous1LimitNanos());
        assertTrue((fixture.now - began) * MILLI <= timings.rendezvous1LimitNanos() + 100 * MILLI);
        assertEquals(0b111, fixture.quorum.survivalView().liveset, "the verdict shows what was seen");
    }

    @Test
    void shouldFenceItselfWhenTheSecondRendezvousPassesItsLimit() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH1);
        fixture.itself(1).stuckIn(Phase.FH1);
        long began = fixture.now;
        fixture.until("fenced", () -> fixture.quorum.fence() != Fence.NONE);
        assertEquals(Fence.STUCK, fixture.quorum.fence());
        assertEquals(Phase.FH1DONE, fixture.quorum.phase());
        assertTrue((fixture.now - began) * MILLI <= timings.rendezvous2LimitNanos() + 200 * MILLI);
        assertTrue((fixture.now - began) * MILLI > timings.rendezvous2LimitNanos() - 500 * MILLI);
    }

    @Test
    void shouldWaitInTheSecondRendezvousForWhatTheSectionsSayToo() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH1);
        Peer deaf = fixture.itself(1);
        deaf.beats = false;
        deaf.stuckIn(Phase.FH1);
        fixture.pass(2_500);
        assertEquals(Phase.FH1DONE, fixture.quorum.phase(), "its section still says FH1");
        deaf.phase = Phase.FH1DONE;
        fixture.pass(400);
        assertTrue(fixture.quorum.phase().ordinal() >= Phase.FH2.ordinal());
    }

    @Test
    void shouldNeverCapTheWatchdogAmongHostsOfOurs() {
        fixture.miss(2);
        Peer other = fixture.itself(1);
        other.sfdomain = 0b111;
        for (int step = 0; step < 20; step++) {
            assertEquals(
                    Long.MAX_VALUE, fixture.quorum.feedCapNanos(), "a watchdog that counts whole seconds is early");
            fixture.pass(100);
        }
        assertEquals(Phase.FH2, fixture.quorum.phase());
    }

    @Test
    void shouldMergeTheViewsWhenTheyDoNotBecomeEqualWithinTheLongestTimeout() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH1DONE);
        Peer other = fixture.itself(1);
        other.sfdomain = 0b111;
        fixture.untilPhase(Phase.FH2);
        long began = fixture.now;
        fixture.untilPhase(Phase.FH2DONE);
        assertTrue(fixture.now - began >= 1_950 && fixture.now - began <= 2_400, fixture.now - began + " ms");
    }

    @Test
    void shouldEvictByTheMergedViewsOneHostOfALinkThatIsCutBetweenTheOthers() {
        Peer one = fixture.itself(1);
        Peer two = fixture.itself(2);
        one.hbdomain = 0b011;
        two.hbdomain = 0b101;
        one.stuckIn(Phase.FHREADY);
        fixture.until("called", fixture.quorum::inRound);
        one.keepsPace = true;
        fixture.untilPhase(Phase.FH4);
        assertEquals(
                0b011, fixture.quorum.proposedLiveset(), "host 0 hears everybody, but no liveset may hold both others");
        assertEquals(Fence.NONE, fixture.quorum.fence());
    }

    @Test
    void shouldGoOnAtOnceWhenTheViewsAreEqual() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH2);
        long began = fixture.now;
        fixture.untilPhase(Phase.FH2DONE);
        assertTrue(fixture.now - began <= 500, fixture.now - began + " ms");
    }

    @Test
    void shouldGoAloneWhenTheOtherDoesNotComeToTheThirdRendezvous() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH2);
        fixture.itself(1).stuckIn(Phase.FH2);
        fixture.untilPhase(Phase.FH2DONE);
        long judged = fixture.now;
        fixture.untilPhase(Phase.FH3DONE);
        assertEquals(Fence.NONE, fixture.quorum.fence());
        long waited = (fixture.now - judged) * MILLI - timings.longestTimeoutNanos();
        assertTrue(waited > 300 * MILLI && waited < 700 * MILLI, waited / MILLI + " ms");
    }

    @Test
    void shouldLookAfreshAtWhoWasNotHeardForAQuarterOfT1() {
        fixture.pass(300);
        fixture.crash(2);
        fixture.until("late", () -> fixture.now * MILLI - fixture.quorum.heardNanos(2) >= 1_400 * MILLI);
        Peer other = fixture.peers[1];
        other.writes = false;
        fixture.until("noticed", fixture.quorum::inRound);
        fixture.pass(300);
        assertEquals(Phase.FH1, fixture.quorum.phase(), "its section did not move for 0.5 s");
        fixture.pass(400);
        assertEquals(Phase.FH1, fixture.quorum.phase());
        other.writes = true;
        fixture.pass(500);
        assertTrue(fixture.quorum.phase().ordinal() > Phase.FH1.ordinal());
    }

    @Test
    void shouldComeToItsVerdictAndItsEndInOneStepWhenNobodyElseIsVisible() {
        QuorumFixture two = QuorumFixture.online(2, 0);
        two.until("read", () -> two.now * MILLI == two.quorum.movedNanos(1));
        two.miss(1);
        assertEquals(0b01, two.quorum.hbdomain() & two.quorum.sfdomain(), "both channels fell silent at once");
        assertEquals(Phase.FH4, two.quorum.phase());
        assertEquals(0b01, two.quorum.proposedLiveset());
        two.until("removed", () -> !two.isIn(1));
        assertFalse(two.quorum.inRound());
        assertEquals(Phase.STARTED, two.quorum.phase());
        assertEquals(Long.MAX_VALUE, two.quorum.feedCapNanos());
    }

    @Test
    void shouldCallNoRoundForOneLateSignOfAHostThatIsDead() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH4);
        fixture.pass(timings.longestTimeoutNanos() / 2 / MILLI + 200);
        fixture.beat(2);
        long sign = fixture.now;
        fixture.pass(500);
        assertEquals(Phase.FH4, fixture.quorum.phase());
        assertEquals(0b011, fixture.quorum.proposedLiveset());
        fixture.until("removed", () -> !fixture.isIn(2));
        assertTrue((fixture.now - sign) * MILLI >= timings.watchdogTimeoutNanos(), "its silence counts from that sign");
    }

    @Test
    void shouldHearAfreshWhoWasSilentForAQuarterOfT1() {
        QuorumFixture four = QuorumFixture.online(4, 0);
        four.crash(3);
        four.until("noticed", () -> four.quorum.phase() == Phase.FHREADY);
        for (int host = 1; host <= 2; host++) {
            four.itself(host).keepsPace = false;
        }
        four.peers[1].phase = Phase.FH1;
        four.pass(100);
        four.peers[1].beats = false;
        four.pass(700);
        four.peers[2].phase = Phase.FH1;
        four.pass(600);
        assertEquals(Phase.FH1, four.quorum.phase(), "host 1 was last heard before the round came so far");
        four.peers[1].beats = true;
        four.pass(100);
        assertEquals(Phase.FH1DONE, four.quorum.phase());
    }

    @Test
    void shouldNotWaitForWhomItHeardJustNow() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH1);
        fixture.pass(150);
        assertTrue(fixture.quorum.phase().ordinal() > Phase.FH1.ordinal());
    }

    /** Host 1 says on one channel that it still hears host 2: the views become equal only once it takes that back. */
    private void waitsForEqualViews(Peer other, Runnable takesItBack) {
        other.current = 0b111;
        fixture.untilPhase(Phase.FH2);
        fixture.pass(1_000);
        assertEquals(Phase.FH2, fixture.quorum.phase());
        takesItBack.run();
        fixture.pass(400);
        assertTrue(fixture.quorum.phase().ordinal() >= Phase.FH2DONE.ordinal());
    }

    @Test
    void shouldWaitUntilTheSectionsSayTheSameAsThePackets() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH1DONE);
        Peer other = fixture.itself(1).sees(0b011, 0b011);
        other.writtenHbdomain = 0b111;
        waitsForEqualViews(other, () -> other.writtenHbdomain = 0b011);
    }

    @Test
    void shouldWaitUntilThePacketsSayTheSameAsTheSections() {
        fixture.crash(2);
        fixture.untilPhase(Phase.FH1DONE);
        Peer other = fixture.itself(1).sees(0b111, 0b011);
        other.writtenHbdomain = 0b011;
        waitsForEqualViews(other, () -> other.hbdomain = 0b011);
    }
}
