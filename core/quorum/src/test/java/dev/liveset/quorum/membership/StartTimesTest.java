package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.membership.QuorumFixture.Peer;
import org.junit.jupiter.api.Test;

/**
 * PROTOCOL.md §5, <i>Start</i>, to the step: when host 0 goes on, when it gives up, and whom it waits for; as in
 * {@link StartCriteriaTest}. T1 = T2 = 2 s, Tboot = Tenable = 12 s, t1 = t2 = 250 ms.
 */
class StartTimesTest {
    private final QuorumFixture fixture = new QuorumFixture(3, 0);

    private static long looksFor(boolean heard, boolean written) {
        QuorumFixture fixture = new QuorumFixture(3, 0);
        fixture.othersRun();
        fixture.peers[2].beats = heard;
        fixture.peers[2].writes = written;
        fixture.begin();
        return fixture.until("joining", fixture.quorum::joining);
    }

    @Test
    void shouldLookForExactlyT1ForWhoIsNotHeardAndT2ForWhoIsNotRead() {
        long next = QuorumFixture.STEP;
        assertEquals(2_000 + next, looksFor(false, true), "one step to look, one to be forgotten");
        assertEquals(2_000 + next, looksFor(true, false));
        assertTrue(looksFor(true, true) < 2_000);
    }

    @Test
    void shouldTellEverybodyAtOnceAndOnceWhatItAsksFor() {
        fixture.othersRun();
        fixture.begin();
        int bursts = fixture.quorum.bursts();
        fixture.until("joining", fixture.quorum::joining);
        assertEquals(bursts + 1, fixture.quorum.bursts(), "that it joins");
        fixture.step();
        assertEquals(fixture.all, fixture.quorum.proposedLiveset());
        assertEquals(bursts + 2, fixture.quorum.bursts(), "whom");
        fixture.pass(1_000);
        assertEquals(bursts + 2, fixture.quorum.bursts(), "it waits for their acks");
    }

    @Test
    void shouldAskThoseWhoAreLeftWhenOneOfThemDies() {
        fixture.othersRun();
        fixture.begin();
        fixture.until("asking", () -> fixture.quorum.proposedLiveset() == fixture.all);
        int bursts = fixture.quorum.bursts();
        fixture.crash(2);
        fixture.peers[1].current = 0b010;
        fixture.peers[1].proposed = 0b010;
        fixture.pass(2_500);
        assertEquals(0b010, fixture.quorum.currentLiveset());
        assertEquals(0b011, fixture.quorum.proposedLiveset());
        assertEquals(bursts + 1, fixture.quorum.bursts());
    }

    @Test
    void shouldTellWhereItIsStillCounted() {
        for (boolean onDisk : new boolean[] {true, false}) {
            QuorumFixture other = new QuorumFixture(3, 0);
            other.othersRun();
            other.peers[1].current = other.all;
            other.peers[1].beats = !onDisk;
            other.peers[1].writes = onDisk;
            other.begin();
            other.pass(4_000);
            assertFalse(other.quorum.joining());
            assertEquals(onDisk, other.branches.count(RuleBranch.START_COUNTED_ON_DISK) > 0);
            assertEquals(!onDisk, other.branches.count(RuleBranch.START_COUNTED_ON_WIRE) > 0);
        }
    }

    @Test
    void shouldGiveUpAtTheLimitWhenWhoStoodStillGoesOnCountingItsFormerLife() {
        fixture.othersRun();
        fixture.crash(1);
        fixture.crash(2);
        fixture.begin();
        fixture.until("joining", fixture.quorum::joining);
        Peer back = fixture.peers[1];
        back.current = fixture.all;
        back.proposed = fixture.all;
        back.writes = true;
        back.beats = true;
        fixture.until("failed", () -> fixture.quorum.failure() != null);
        assertEquals(Code.CANNOT_JOIN_EXISTING_LIVESET, fixture.quorum.failure());
        assertEquals(12_000 + QuorumFixture.STEP, fixture.now);
        assertFalse(fixture.quorum.online());
    }

    /** Hosts 1 and 2 began earlier than this one and form without host 3, with this one; host 1 has its ack or not. */
    private static QuorumFixture othersFormWithUs(PoolConfig.Mode mode, boolean proposed) {
        QuorumFixture four = new QuorumFixture(QuorumPools.pool(4, mode), 0);
        four.othersStart();
        four.crash(3);
        four.begin();
        four.pass(4_000);
        assertFalse(four.quorum.online());
        for (int host = 1; host <= 2; host++) {
            Peer peer = four.peers[host];
            peer.starting = false;
            peer.joining = false;
            peer.phase = Phase.STARTED;
            peer.current = 0b0111;
            peer.proposed = 0b0111;
        }
        four.peers[1].proposed = proposed ? 0b0111 : 0b0110;
        four.pass(1_000);
        return four;
    }

    @Test
    void shouldTakeTheLivesetOfThoseWhoBeganEarlierAndFormedWithIt() {
        for (boolean proposed : new boolean[] {true, false}) {
            QuorumFixture four = othersFormWithUs(PoolConfig.Mode.STRICT, proposed);
            assertTrue(four.quorum.online());
            assertEquals(0b0111, four.quorum.currentLiveset());
            assertEquals(Phase.STARTED, four.quorum.phase());
            assertEquals(1, four.branches.count(RuleBranch.START_TAKEN_BY_LOWEST));
        }
    }

    @Test
    void shouldNotTakeTheLivesetOfAnXhadThatHasTakenItsAckBack() {
        assertTrue(othersFormWithUs(PoolConfig.Mode.INTEROP, true).quorum.online());
        QuorumFixture four = othersFormWithUs(PoolConfig.Mode.INTEROP, false);
        assertFalse(four.quorum.online(), "it may be about to remove us");
        assertEquals(0b0111, four.quorum.proposedLiveset(), "it asks to join");
    }

    @Test
    void shouldGiveUpFormingInTheFirstStepPastThreeIntervalsAfterTheLimit() {
        fixture.othersStart();
        fixture.begin();
        fixture.until("failed", () -> fixture.quorum.failure() != null);
        assertEquals(12_750 + QuorumFixture.STEP, fixture.now);
        assertEquals(1, fixture.branches.count(RuleBranch.START_FAILED_FORMING));
        assertEquals(0, fixture.branches.count(RuleBranch.START_LIVESET_UNDER_RULE_2), "nobody lives by rule 2");
    }

    @Test
    void shouldTellThatItWaitsForALivesetUnderRule2() {
        fixture.othersRun();
        for (int host = 1; host <= 2; host++) {
            fixture.peers[host].writes = false;
            fixture.peers[host].sr2 = true;
        }
        fixture.begin();
        fixture.pass(5_000);
        assertTrue(fixture.branches.count(RuleBranch.START_LIVESET_UNDER_RULE_2) > 0);
    }

    @Test
    void shouldNotWaitTogetherWithAJoinerThatIsMissingFromOneChannel() {
        for (boolean heard : new boolean[] {true, false}) {
            QuorumFixture four = new QuorumFixture(4, 0);
            four.othersRun();
            for (int host = 1; host <= 2; host++) {
                four.peers[host].current = 0b0110;
                four.peers[host].proposed = 0b0110;
            }
            Peer joiner = four.peers[3];
            joiner.starting = true;
            joiner.joining = true;
            joiner.phase = Phase.STARTING;
            joiner.current = 0b0110;
            joiner.proposed = 0b1110;
            four.begin();
            four.until("asking", () -> four.quorum.proposedLiveset() == 0b0111);
            joiner.beats = heard;
            joiner.writes = !heard;
            four.pass(2_500);
            for (int host = 1; host <= 2; host++) {
                four.peers[host].current = 0b1110;
                four.peers[host].proposed = 0b1111;
            }
            four.pass(1_000);
            assertFalse(four.quorum.online(), "it may be dead, and the members are about to remove it");
            joiner.beats = true;
            joiner.writes = true;
            four.pass(500);
            assertEquals(0b1111, four.quorum.currentLiveset());
            assertTrue(four.quorum.online());
        }
    }

    @Test
    void shouldHoldForKeptOutWhoIsExcludedAndHasNotBeenSeenAliveWhenItEnters() {
        fixture.othersStart();
        fixture.crash(2);
        fixture.peers[2].excluded = true;
        fixture.begin();
        fixture.until("online", fixture.quorum::online);
        assertEquals(0b011, fixture.quorum.currentLiveset());
        assertEquals(0b100, fixture.quorum.keptOut());
    }

    @Test
    void shouldHoldForKeptOutWhoStartedBesideItOnlyOnceItsSilenceIsProven() {
        fixture.othersRun();
        fixture.peers[1].current = 0b010;
        fixture.peers[1].proposed = 0b010;
        Peer excluded = fixture.peers[2];
        excluded.current = 0;
        excluded.proposed = 0;
        excluded.starting = true;
        excluded.excluded = true;
        fixture.begin();
        fixture.until("asking", () -> fixture.quorum.proposedLiveset() == 0b011);
        fixture.crash(2);
        long crashed = fixture.now;
        fixture.peers[1].proposed = 0b011;
        fixture.until("online", fixture.quorum::online);
        assertEquals(0b100, fixture.quorum.excluded());
        assertEquals(0, fixture.quorum.keptOut(), "host 1 may take it in, or have done so");
        fixture.peers[1].follows = true;
        fixture.until("kept out", () -> fixture.quorum.keptOut() == 0b100);
        assertTrue(fixture.now - crashed > 4_000 && fixture.now - crashed < 6_000, fixture.now - crashed + " ms");
    }

    @Test
    void shouldCountTheLimitOfAnInitPoolFromItsOwnStartWhenNobodyElseComes() {
        fixture.poolState = PoolState.INIT;
        fixture.crash(1);
        fixture.crash(2);
        fixture.pass(7_000);
        fixture.quorum.begin(fixture.now * QuorumFixture.MILLI, false);
        assertEquals(
                12_000 + QuorumFixture.STEP,
                fixture.until("failed", () -> fixture.quorum.failure() != null),
                "after its start");
        assertEquals(Code.BOOTJOIN_TIMEOUT, fixture.quorum.failure());
    }

    @Test
    void shouldTellAStatefileThatItHasLostFromOneThatItNeverHad() {
        for (boolean had : new boolean[] {true, false}) {
            QuorumFixture other = new QuorumFixture(3, 0);
            other.othersRun();
            other.reads = had;
            other.begin();
            other.pass(1_000);
            other.reads = false;
            other.until("failed", () -> other.quorum.failure() != null);
            assertEquals(had ? 1 : 0, other.branches.count(RuleBranch.START_FAILED_STATEFILE_LOST));
            assertEquals(had ? 0 : 1, other.branches.count(RuleBranch.START_FAILED_NO_STATEFILE));
        }
    }
}
