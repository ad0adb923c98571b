package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import org.junit.jupiter.api.Test;

/**
 * PROTOCOL.md §5, <i>Start</i>, every branch and failure code but forming, for host 0 of three. T1 = T2 = 2 s,
 * Tboot = Tenable = 12 s, t1 = t2 = 250 ms.
 */
class StartCriteriaTest {
    private final QuorumFixture fixture = new QuorumFixture(3, 0);

    @Test
    void shouldLookAroundForT1AndT2BeforeItGoesOnWithoutSomebody() {
        fixture.othersRun();
        fixture.crash(2);
        fixture.peers[1].current = 0b010;
        fixture.begin();
        long after = fixture.until("joining", fixture.quorum::joining);
        assertTrue(after >= 2_000 && after <= 2_100, after + " ms");
    }

    @Test
    void shouldNotWaitForT1WhenEverybodyIsThere() {
        fixture.othersRun();
        fixture.begin();
        assertTrue(fixture.until("joining", fixture.quorum::joining) < 1_000);
    }

    @Test
    void shouldJoinOnceAllWhoRunHaveAckedIt() {
        fixture.othersRun();
        fixture.begin();
        fixture.until("asking", () -> fixture.quorum.proposedLiveset() == fixture.all);
        assertEquals(0b110, fixture.quorum.currentLiveset(), "it adopts their liveset and is not in it");
        assertFalse(fixture.quorum.online());
        fixture.peers[1].proposed = fixture.all;
        fixture.pass(1000);
        assertFalse(fixture.quorum.online());
        fixture.peers[2].proposed = fixture.all;
        fixture.pass(100);
        assertTrue(fixture.quorum.online());
        assertEquals(fixture.all, fixture.quorum.currentLiveset());
        assertNull(fixture.quorum.failure());
    }

    @Test
    void shouldNotJoinPastAHostThatTheOthersStillCount() {
        fixture.othersRun();
        fixture.crash(2);
        fixture.begin();
        fixture.pass(3000);
        fixture.peers[1].proposed = fixture.all;
        fixture.pass(2000);
        assertFalse(fixture.quorum.online(), "host 1 has not removed host 2 yet");
        fixture.peers[1].current = 0b010;
        fixture.peers[1].proposed = 0b011;
        fixture.pass(300);
        assertTrue(fixture.quorum.online());
        assertEquals(0b011, fixture.quorum.currentLiveset());
    }

    /** How long it takes to join past a member that dies once we ask, and that the other removes without any wait. */
    private static long joinedAfterMillis(PoolConfig.Mode mode, boolean livedSinceOurStart) {
        QuorumFixture fixture = new QuorumFixture(QuorumPools.pool(3, mode), 0);
        fixture.othersRun();
        if (!livedSinceOurStart) {
            fixture.pass(500);
            fixture.crash(2);
        }
        long began = fixture.now;
        fixture.quorum.begin(began * QuorumFixture.MILLI, false);
        fixture.pass(1_500);
        fixture.crash(2);
        fixture.peers[1].current = 0b010;
        fixture.peers[1].proposed = 0b011;
        fixture.until("online", fixture.quorum::online);
        assertEquals(0b011, fixture.quorum.currentLiveset());
        return fixture.now - began;
    }

    @Test
    void shouldJoinAnXhadOnlyWhenWhoIsLeftOutIsProvenDead() {
        Timings timings = fixture.pool.timings();
        long silence =
                (timings.watchdogTimeoutNanos() + timings.marginNanos(timings.watchdogTimeoutNanos())) / 1_000_000;
        long beside = joinedAfterMillis(PoolConfig.Mode.INTEROP, true);
        assertTrue(beside >= silence + 1_250 && beside <= silence + 2_000, beside + " ms");
        assertTrue(joinedAfterMillis(PoolConfig.Mode.INTEROP, false) <= 2_500, "nobody has seen it alive since");
        assertTrue(joinedAfterMillis(PoolConfig.Mode.STRICT, true) <= 4_000, "hosts of ours ask before they remove it");
    }

    @Test
    void shouldGiveUpJoiningAtTheBootLimit() {
        fixture.othersRun();
        fixture.begin();
        long after = fixture.fails(Code.CANNOT_JOIN_EXISTING_LIVESET);
        assertTrue(after > 12_000 && after <= 12_100, after + " ms");
    }

    @Test
    void shouldGiveUpWhenItDoesNotHearEverybodyWhoRuns() {
        fixture.othersRun();
        fixture.peers[2].beats = false;
        fixture.begin();
        fixture.fails(Code.CANNOT_JOIN_EXISTING_LIVESET);
        assertEquals(0, fixture.quorum.proposedLiveset(), "it has not even asked");
    }

    @Test
    void shouldTakeTheLivesetThatAlreadyCountsItWhenAllOfItProposeIt() {
        for (boolean byAll : new boolean[] {true, false}) {
            QuorumFixture four = new QuorumFixture(4, 0);
            four.crash(3);
            for (int host = 1; host <= 2; host++) {
                four.peers[host].current = 0b1110;
                four.peers[host].proposed = 0b1111;
                four.peers[host].sees(0b0111, 0b0111);
            }
            four.peers[2].proposed = byAll ? 0b1111 : 0b1110;
            four.quorum.begin(0, false);
            four.until("asking", () -> four.quorum.proposedLiveset() == 0b0111);
            four.pass(5_000);
            assertFalse(four.quorum.online(), "host 3 is still counted");
            four.peers[1].current = 0b1111;
            long due = byAll ? four.now : 12_000; // At once, or at the limit of the join.
            four.until("decided", () -> four.quorum.online() || four.quorum.failure() != null);
            assertTrue(four.now > due && four.now <= due + (byAll ? 500 : 100), four.now + " ms");
            assertEquals(byAll, four.quorum.online(), "another may be about to remove us");
            assertEquals(byAll ? 0b1111 : 0b0110, four.quorum.currentLiveset());
            assertEquals(byAll ? null : Code.CANNOT_JOIN_EXISTING_LIVESET, four.quorum.failure());
        }
    }

    @Test
    void shouldJoinTogetherWithAnotherThatTheMembersCountAlready() {
        QuorumFixture four = new QuorumFixture(4, 0);
        for (int host = 1; host <= 2; host++) {
            four.peers[host].current = 0b1110;
            four.peers[host].proposed = 0b1111;
            four.peers[host].sees(0b1111, 0b1111);
        }
        four.peers[3].starting = true;
        four.peers[3].joining = true;
        four.peers[3].phase = Phase.STARTING;
        four.peers[3].current = 0b0110;
        four.peers[3].proposed = 0b0110;
        four.quorum.begin(0, false);
        four.pass(5_000);
        assertFalse(four.quorum.online(), "host 3 does not ask to join");
        four.peers[3].proposed = 0b1110;
        four.pass(100);
        assertTrue(four.quorum.online(), "each waits for the other otherwise");
    }

    @Test
    void shouldBeCountedByAPacketAloneToo() {
        fixture.othersRun();
        fixture.peers[1].writes = false;
        fixture.peers[1].current = fixture.all;
        fixture.begin();
        fixture.fails(Code.BOOTJOIN_TIMEOUT);
    }

    @Test
    void shouldRefuseAPoolThatIsNotEnabledOrInvalid() {
        for (PoolState state : new PoolState[] {PoolState.NONE, PoolState.INVALID}) {
            QuorumFixture other = new QuorumFixture(3, 0);
            other.poolState = state;
            other.quorum.begin(0, false);
            other.until("failed", () -> other.quorum.failure() != null);
            assertEquals(Code.INVALID_POOL_STATE, other.quorum.failure());
        }
    }

    @Test
    void shouldRefuseAnInitPoolInWhichAHostRuns() {
        fixture.othersRun();
        fixture.poolState = PoolState.INIT;
        fixture.begin();
        long after = fixture.fails(Code.INVALID_POOL_STATE);
        assertTrue(after > 12_000, "until then somebody may be about to write ACTIVE: " + after + " ms");
    }

    @Test
    void shouldJoinAPoolThatBecomesActiveMeanwhile() {
        fixture.othersRun();
        fixture.poolState = PoolState.INIT;
        fixture.begin();
        fixture.pass(4000);
        assertEquals(0, fixture.quorum.proposedLiveset());
        fixture.poolState = PoolState.ACTIVE;
        fixture.pass(500);
        assertEquals(fixture.all, fixture.quorum.proposedLiveset());
    }

    @Test
    void shouldGiveUpWithoutTheStatefileAfterT2() {
        fixture.reads = false;
        fixture.othersStart();
        fixture.begin();
        long after = fixture.fails(Code.CANNOT_ACCESS_STATEFILE);
        assertTrue(after > 2_000 && after <= 2_100, after + " ms");
    }

    @Test
    void shouldGiveUpOnceItHasLostTheStatefileForT2() {
        fixture.othersRun();
        fixture.begin();
        fixture.pass(5_000);
        assertTrue(fixture.quorum.statefileAccess());
        fixture.reads = false;
        fixture.quorum.onStatefileFailed();
        long after = fixture.fails(Code.CANNOT_ACCESS_STATEFILE);
        assertTrue(after > 1_700 && after <= 2_100, after + " ms after it failed, T2 after its section moved");
    }

    @Test
    void shouldDecideNothingAfterAnErrorOfTheStatefileAndGoOnWhenItIsBack() {
        fixture.othersRun();
        fixture.begin();
        fixture.until("asking", () -> fixture.quorum.proposedLiveset() == fixture.all);
        fixture.reads = false;
        fixture.quorum.onStatefileFailed();
        fixture.peers[1].proposed = fixture.all;
        fixture.peers[2].proposed = fixture.all;
        fixture.pass(1_000);
        assertFalse(fixture.quorum.online(), "it does not know what the disk says now");
        assertNull(fixture.quorum.failure(), "one error is repeated");
        fixture.reads = true;
        fixture.pass(300);
        assertTrue(fixture.quorum.online());
    }

    @Test
    void shouldWaitForALivesetThatLivesWithoutItsStatefile() {
        fixture.othersRun();
        for (int host = 1; host <= 2; host++) {
            fixture.peers[host].writes = false;
            fixture.peers[host].sr2 = true;
        }
        fixture.begin();
        fixture.pass(5_000);
        assertFalse(fixture.quorum.online(), "it must not form a liveset beside theirs");
        long after = fixture.now + fixture.fails(Code.CANNOT_JOIN_EXISTING_LIVESET);
        assertTrue(after > 12_000, after + " ms");
    }

    @Test
    void shouldDoNothingBeforeItBegins() {
        fixture.pass(20_000);
        assertNull(fixture.quorum.failure());
        assertEquals(Phase.STARTING, fixture.quorum.phase());
        assertEquals(0, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldCountAllTimesFromTheMomentItBegins() {
        fixture.othersRun();
        fixture.pass(7_000);
        long began = fixture.now;
        fixture.quorum.begin(began * QuorumFixture.MILLI, false);
        fixture.pass(9_000);
        assertNull(fixture.quorum.failure());
        fixture.fails(Code.CANNOT_JOIN_EXISTING_LIVESET);
    }

    @Test
    void shouldStayInTheLivesetThatItTookAndNotJoinItAsWell() {
        fixture.othersStart();
        fixture.peers[2].beats = false;
        fixture.begin();
        fixture.pass(4_000);
        fixture.othersRun();
        fixture.peers[2].beats = true;
        for (int host = 1; host <= 2; host++) {
            fixture.peers[host].starting = false;
            fixture.peers[host].phase = Phase.STARTED;
            fixture.peers[host].current = fixture.all;
            fixture.peers[host].proposed = fixture.all;
        }
        fixture.pass(1_000);
        assertTrue(fixture.quorum.online());
        assertEquals(Phase.STARTED, fixture.quorum.phase());
        fixture.pass(12_000);
        assertNull(fixture.quorum.failure());
        assertEquals(fixture.all, fixture.quorum.currentLiveset());
    }
}
