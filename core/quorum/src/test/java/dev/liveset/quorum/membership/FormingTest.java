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
import dev.liveset.quorum.membership.QuorumFixture.Peer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** PROTOCOL.md §5, <i>Start</i>: forming a liveset, with every host and without; as in {@link StartCriteriaTest}. */
class FormingTest {
    private final QuorumFixture fixture = new QuorumFixture(3, 0);

    @Test
    void shouldFormTheFirstLivesetOnceEverybodyProposesUs() {
        fixture.othersStart();
        fixture.begin();
        fixture.until("joining", fixture.quorum::joining);
        int bursts = fixture.quorum.bursts();
        fixture.until("proposed", () -> fixture.quorum.proposedLiveset() == fixture.all);
        assertTrue(fixture.quorum.bursts() > bursts, "the proposal is told at once");
        fixture.pass(1000);
        assertFalse(fixture.quorum.online());
        fixture.peers[1].proposed = fixture.all;
        fixture.pass(1000);
        assertFalse(fixture.quorum.online(), "host 2 does not propose us yet");
        fixture.peers[2].proposed = 0b101;
        fixture.pass(100);
        assertTrue(fixture.quorum.online());
        assertEquals(fixture.all, fixture.quorum.currentLiveset());
        assertEquals(fixture.all, fixture.quorum.proposedLiveset());
        assertEquals(Phase.STARTED, fixture.quorum.phase());
        assertFalse(fixture.quorum.joining());
        assertFalse(fixture.quorum.starting());
        assertNull(fixture.quorum.failure());
    }

    @Test
    void shouldFormWhenWhoFallsSilentMeanwhileIsNoLongerHeard() {
        fixture.othersStart();
        fixture.begin();
        fixture.until("proposed", () -> fixture.quorum.proposedLiveset() == fixture.all);
        fixture.peers[1].proposed = fixture.all;
        fixture.peers[2].beats = false;
        long after = fixture.until("online", fixture.quorum::online);
        assertTrue(after >= 1_900 && after <= 2_100, after + " ms");
    }

    @Test
    void shouldGiveUpFormingThreeIntervalsAfterTheLimit() {
        fixture.othersStart();
        fixture.begin();
        fixture.until("proposed", () -> fixture.quorum.proposedLiveset() == fixture.all);
        fixture.fails(Code.CANNOT_JOIN_EXISTING_LIVESET);
        fixture.othersStart();
        QuorumFixture init = new QuorumFixture(3, 0);
        init.poolState = PoolState.INIT;
        for (int host = 1; host <= 2; host++) {
            init.peers[host].starting = true;
            init.peers[host].phase = Phase.STARTING;
        }
        init.quorum.begin(0, false);
        init.until("failed", () -> init.quorum.failure() != null);
        assertEquals(Code.BOOTJOIN_TIMEOUT, init.quorum.failure());
        assertTrue(init.now > 12_750 && init.now <= 13_350, init.now + " ms, half a second after it met the others");
    }

    @Test
    void shouldTakeTheLivesetThatFormedMeanwhileWithIt() {
        fixture.othersStart();
        fixture.peers[2].beats = false;
        fixture.begin();
        fixture.until("joining", fixture.quorum::joining);
        for (int host = 1; host <= 2; host++) {
            fixture.peers[host].starting = false;
            fixture.peers[host].current = fixture.all;
        }
        fixture.pass(500);
        assertTrue(fixture.quorum.online());
        assertEquals(fixture.all, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldWaitUntilItsFormerLifeIsForgotten() {
        fixture.othersRun();
        fixture.peers[1].current = fixture.all;
        fixture.begin();
        fixture.pass(4000);
        assertFalse(fixture.quorum.joining(), "host 1 counts its former life on both channels");
        fixture.peers[1].current = 0b110;
        fixture.pass(400);
        assertTrue(fixture.quorum.joining());
    }

    @Test
    void shouldGiveUpWhenItsFormerLifeIsNeverForgotten() {
        fixture.othersRun();
        fixture.peers[1].beats = false;
        fixture.peers[1].current = fixture.all;
        fixture.begin();
        long after = fixture.fails(Code.BOOTJOIN_TIMEOUT);
        assertTrue(after > 12_000 && after <= 12_100, after + " ms");
    }

    private void beginInitWithoutHost2() {
        fixture.othersStart();
        fixture.crash(2);
        fixture.poolState = PoolState.INIT;
        fixture.begin();
    }

    @Test
    void shouldNotFormAnInitPoolWithoutEverybody() {
        beginInitWithoutHost2();
        long after = fixture.fails(Code.BOOTJOIN_TIMEOUT);
        assertTrue(after > 12_000 && after <= 12_600, after + " ms");
    }

    @Test
    void shouldFormAnInitPoolWithoutAHostThatIsConfirmedOff() {
        beginInitWithoutHost2();
        fixture.pass(1_000);
        assertTrue(fixture.quorum.confirmOff(fixture.now * QuorumFixture.MILLI, 2));
        fixture.until("online", fixture.quorum::online);
        assertEquals(0b011, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldCountTheLimitOfAnInitPoolFromTheStartOfWhoeverCameLast() {
        beginInitWithoutHost2();
        fixture.pass(9_000);
        fixture.crash(1);
        fixture.pass(2_500);
        fixture.restart(1);
        fixture.pass(4_000);
        assertNull(fixture.quorum.failure(), "host 1 is there again and will be for as long");
        fixture.restart(2);
        fixture.pass(500);
        assertEquals(fixture.all, fixture.quorum.proposedLiveset(), "15 s after it began it still was there");
        long after = fixture.fails(Code.BOOTJOIN_TIMEOUT);
        assertTrue(after > 12_000 && after <= 12_750, after + " ms: 12 s and three intervals after the last came");
    }

    @Test
    void shouldNotWaitForEverForAnInitPoolWhoseHostsComeAndGo() {
        beginInitWithoutHost2();
        for (int start = 0; start < 5; start++) {
            assertNull(fixture.quorum.failure());
            fixture.pass(10_000);
            fixture.peers[1].incarnation++;
        }
        long after = fixture.fails(Code.BOOTJOIN_TIMEOUT);
        assertTrue(after > 11_900 && after <= 12_600, after + " ms after the sixth start of others that it met");
    }

    @Test
    void shouldCountTheLimitOfAnActivePoolFromItsOwnStartAlone() {
        fixture.othersRun();
        fixture.begin();
        fixture.pass(9_000);
        fixture.peers[1].incarnation++;
        long after = fixture.fails(Code.CANNOT_JOIN_EXISTING_LIVESET);
        assertTrue(after > 3_000 && after <= 3_100, after + " ms");
    }

    @Test
    void shouldFormWithoutAHostThatDoesNotComeOnceItsSilenceIsProven() {
        fixture.othersStart();
        fixture.crash(2);
        fixture.peers[1].sees(0b011, 0b011);
        fixture.begin();
        fixture.until("online", fixture.quorum::online);
        assertTrue(fixture.now > 12_000 && fixture.now <= 12_600, fixture.now + " ms");
        assertEquals(0b011, fixture.quorum.currentLiveset());
        assertEquals(0b011, fixture.quorum.proposedLiveset());
    }

    /** A host that starts like us on the other side of a cut network, and takes its side for the largest. */
    private static void isAboutToFormAlone(Peer peer, int index) {
        peer.beats = false;
        peer.proposed = 1L << index;
        peer.hbdomain = 1L << index;
    }

    @Test
    void shouldNotFormWhileAHostOfAHigherIndexIsAboutToFormWithoutIt() {
        fixture.othersStart();
        fixture.peers[1].hbdomain = 0b011;
        isAboutToFormAlone(fixture.peers[2], 2);
        fixture.begin();
        fixture.pass(13_500);
        assertFalse(fixture.quorum.online(), "host 2 may not have seen our word and form at any moment");
        assertEquals(0b011, fixture.quorum.proposedLiveset(), "which stands, so that it takes its own back");
        fixture.peers[2].proposed = 0;
        fixture.pass(400);
        assertEquals(0b011, fixture.quorum.currentLiveset());
        assertTrue(fixture.quorum.online());
    }

    @Test
    void shouldFormWithoutAHostThatWasAboutToFormAndIsDead() {
        fixture.othersStart();
        fixture.peers[1].hbdomain = 0b011;
        isAboutToFormAlone(fixture.peers[2], 2);
        fixture.begin();
        fixture.pass(12_500);
        fixture.crash(2);
        fixture.pass(4_000);
        assertFalse(fixture.quorum.online(), "it may stand still just before it forms");
        fixture.pass(1_000);
        assertTrue(fixture.quorum.online());
    }

    @Test
    void shouldTakeItsWordBackForAHostOfALowerIndexThatIsAboutToFormWithoutIt() {
        QuorumFixture last = new QuorumFixture(3, 2);
        for (int host = 0; host <= 1; host++) {
            last.peers[host].starting = true;
            last.peers[host].joining = true;
            last.peers[host].phase = Phase.STARTING;
            last.peers[host].sfdomain = 0b111;
            last.peers[host].hbdomain = 0b110;
        }
        last.peers[0].beats = false;
        last.peers[0].hbdomain = 0b001;
        last.quorum.begin(0, false);
        last.until("word", () -> last.quorum.proposedLiveset() == 0b110);
        isAboutToFormAlone(last.peers[0], 0);
        last.pass(2_000);
        assertFalse(last.quorum.online());
        assertEquals(0, last.quorum.proposedLiveset());
        last.peers[0].proposed = 0;
        last.pass(1_000);
        assertEquals(0b110, last.quorum.currentLiveset());
        assertTrue(last.quorum.online());
    }

    @Test
    void shouldNotTakeTheLivesetOfAHostThatStoodStillAndCountsItsFormerLife() {
        fixture.othersRun();
        fixture.crash(1);
        fixture.crash(2);
        fixture.begin();
        fixture.until("joining", fixture.quorum::joining);
        Peer back = fixture.peers[1];
        back.current = fixture.all;
        back.proposed = fixture.all;
        back.writes = true;
        fixture.pass(500);
        back.beats = true;
        fixture.pass(2_000);
        assertFalse(fixture.quorum.online(), "it is about to remove us");
        assertEquals(0, fixture.quorum.proposedLiveset());
        back.current = 0b010;
        back.proposed = 0b010;
        fixture.pass(500);
        assertEquals(0b011, fixture.quorum.proposedLiveset(), "now it asks to join");
    }

    @Test
    void shouldNotFormWithoutAHostThatShowsLife() {
        fixture.othersStart();
        fixture.peers[2].beats = false;
        fixture.peers[2].starting = false;
        fixture.peers[2].current = 0b100;
        fixture.begin();
        fixture.pass(8_000);
        fixture.crash(2);
        fixture.pass(4_300);
        assertFalse(fixture.quorum.online(), "host 2 was seen to live in a liveset 4.3 s ago");
        fixture.until("online", fixture.quorum::online);
        long outageNanos = fixture.pool.timings().diskOutageNanos();
        long waited = (outageNanos + fixture.pool.timings().marginNanos(outageNanos)) / QuorumFixture.MILLI;
        assertTrue(
                fixture.now >= 8_000 + waited - 250,
                fixture.now + " ms of " + waited + ": it may have lived by rule 2");
        assertTrue(fixture.now <= 8_000 + waited + 500, fixture.now + " ms of " + waited);
    }

    @Test
    void shouldLeaveOutAHostThatIsHeardButDoesNotJoin() {
        fixture.othersStart();
        fixture.peers[2].joining = false;
        fixture.peers[2].writes = false;
        fixture.begin();
        fixture.until("online", fixture.quorum::online);
        assertEquals(0b011, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldNotFormOutsideTheLargestPartition() {
        QuorumFixture four = new QuorumFixture(4, 3);
        for (int host = 0; host < 3; host++) {
            Peer peer = four.peers[host];
            peer.starting = true;
            peer.joining = true;
            peer.phase = Phase.STARTING;
            peer.sees(0b0111, 0b1111);
            peer.beats = false;
        }
        four.quorum.begin(0, false);
        four.until("failed", () -> four.quorum.failure() != null);
        assertEquals(Code.CANNOT_JOIN_EXISTING_LIVESET, four.quorum.failure());
        assertTrue(four.now > 12_000 && four.now <= 12_100, four.now + " ms");
    }

    @Test
    void shouldFormInThePartitionOfTheLowestIndexWhenTwoAreEquallyLarge() {
        assertTrue(formsAlone(0), "two hosts that do not hear each other: the first forms");
        assertFalse(formsAlone(1));
    }

    private static boolean formsAlone(int self) {
        QuorumFixture two = new QuorumFixture(2, self);
        Peer other = two.peers[1 - self];
        other.starting = true;
        other.beats = false;
        other.phase = Phase.STARTING;
        other.hbdomain = 1L << (1 - self);
        other.sfdomain = 0b11;
        two.quorum.begin(0, false);
        two.until("decided", () -> two.quorum.online() || two.quorum.failure() != null);
        return two.quorum.online();
    }

    @Test
    void shouldFormThoughExcludedWhenTheMissingHostDoesNotListIt() {
        fixture.othersStart();
        fixture.crash(2);
        fixture.excluded = true;
        fixture.begin();
        fixture.until("online", fixture.quorum::online);
        assertEquals(0b011, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldFormWhenTheMissingHostListsItButNotAnotherThatStarts() {
        fixture.othersStart();
        fixture.crash(2);
        fixture.peers[2].excludedHosts = 0b001;
        fixture.begin();
        fixture.until("online", fixture.quorum::online);
        assertEquals(0b011, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldWaitAWatchdogTimeoutLongerForAHostThatLivesByTheWordOfAMissingOne() {
        fixture.othersRun();
        fixture.crash(1);
        fixture.crash(2);
        fixture.peers[1].excludedHosts = 0b001;
        fixture.begin();
        long after = fixture.until("online", fixture.quorum::online);
        long least = fixture.pool.timings().diskOutageNanos()
                + fixture.pool.timings().watchdogTimeoutNanos();
        assertTrue(after > least / QuorumFixture.MILLI, after + " ms");
    }

    private void beginKeptOutByTwoMissingHosts() {
        fixture.othersRun();
        for (int host = 1; host <= 2; host++) {
            fixture.crash(host);
            fixture.peers[host].excludedHosts = 0b001;
        }
        fixture.begin();
    }

    @Test
    void shouldNeedAConfirmationForEachHostThatKeepsItOutAndLeaveTimeForIt() {
        beginKeptOutByTwoMissingHosts();
        fixture.pass(11_000);
        assertTrue(fixture.quorum.confirmOff(fixture.now * QuorumFixture.MILLI, 1));
        fixture.pass(10_000);
        assertNull(fixture.quorum.failure());
        assertFalse(fixture.quorum.online());
        assertEquals(0b100, fixture.quorum.blockedBy());
        assertTrue(fixture.quorum.confirmOff(fixture.now * QuorumFixture.MILLI, 2));
        fixture.until("online", fixture.quorum::online);
        assertEquals(0b001, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldDropAndRefuseTheConfirmationOfAHostThatShowsLife() {
        beginKeptOutByTwoMissingHosts();
        fixture.pass(1_000);
        assertTrue(fixture.quorum.confirmOff(fixture.now * QuorumFixture.MILLI, 1));
        assertTrue(fixture.quorum.confirmOff(fixture.now * QuorumFixture.MILLI, 2));
        fixture.peers[2].beats = true;
        fixture.pass(500);
        fixture.crash(2);
        assertFalse(fixture.quorum.confirmOff(fixture.now * QuorumFixture.MILLI, 2));
        fixture.fails(Code.BOOT_BLOCKED_BY_EXCLUDED);
        assertEquals(0b010, fixture.quorum.confirmedOff());
        assertEquals(0b110, fixture.quorum.blockedBy(), "the next start needs both confirmations");
    }

    @Test
    void shouldFormWhenEverybodyIsExcluded() {
        fixture.othersStart();
        fixture.crash(2);
        fixture.excluded = true;
        fixture.peers[1].excluded = true;
        fixture.peers[2].excluded = true;
        fixture.begin();
        fixture.until("online", fixture.quorum::online);
        assertEquals(0b011, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldBeBlockedWhenAMissingHostHasToldThatItIsExcluded() {
        fixture.othersStart();
        fixture.crash(2);
        fixture.peers[2].excludedHosts = 0b011;
        fixture.begin();
        fixture.fails(Code.BOOT_BLOCKED_BY_EXCLUDED);
    }

    @Test
    void shouldBeBlockedWhenNobodyMissingCanBeReadToTellThatItIsNotExcluded() {
        fixture.othersStart();
        fixture.crash(2);
        fixture.peers[2].fingerprint = 77;
        fixture.begin();
        fixture.fails(Code.BOOT_BLOCKED_BY_EXCLUDED);
    }

    @Test
    void shouldFormWithoutAHostThatLeftWhateverItTold() {
        fixture.othersStart();
        fixture.crash(2);
        fixture.peers[2].excludedHosts = 0b001;
        fixture.peers[2].excluded = true;
        fixture.begin();
        fixture.until("online", fixture.quorum::online);
        assertEquals(0b011, fixture.quorum.currentLiveset());
    }

    @Test
    void shouldBeBlockedByTheWordOfAHostThatAToolExcludedWhileItWasArmed() {
        fixture.othersStart();
        fixture.crash(2);
        fixture.peers[2].excludedHosts = 0b011;
        fixture.peers[2].excluded = true;
        fixture.peers[2].watchdogMillis = 1;
        fixture.begin();
        fixture.fails(Code.BOOT_BLOCKED_BY_EXCLUDED);
    }

    @Test
    void shouldCommitItsWeightAtTheStart() {
        fixture.quorum.weigh(17);
        assertEquals(1, fixture.quorum.weight());
        fixture.begin();
        assertEquals(17, fixture.quorum.weight());
    }

    @Test
    void shouldNotRemoveAHostThatFormedTheLivesetWithItAndDoesNotKnowItYet() {
        fixture.othersStart();
        fixture.begin();
        fixture.peers[1].proposed = fixture.all;
        fixture.peers[2].proposed = fixture.all;
        fixture.until("online", fixture.quorum::online);
        fixture.peers[1].follows = true;
        fixture.peers[1].starting = false;
        fixture.pass(10_000);
        assertEquals(fixture.all, fixture.quorum.currentLiveset(), "host 2 lives, and may count itself at any moment");
    }

    /** The counter-example of {@code forming.pml} without {@code GOODBYE_MAY_BE_OLD}. */
    @Test
    void shouldWaitForTheEchoesOfAHostWhoseGoodbyeMayBeALateWrite() {
        fixture.peers[2].excludedHosts = 0b001;
        beginBesideAGoodbye(fixture, 0b110);

        long millis = fixture.until("online", fixture.quorum::online);

        // Host 1 may run for the outage time without a write, and its last echo then keeps host 2 running.
        Timings timings = fixture.pool.timings();
        assertTrue(
                millis * QuorumFixture.MILLI >= timings.diskOutageNanos() + timings.watchdogTimeoutNanos(),
                millis + " ms");
    }

    /** The counter-example of {@code forming.pml} without {@code MEMBER_OUTWEIGHS_GOODBYE}. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountAGoodbyeTowardsAMajorityOnlyIfTheMissingHostHasDroppedItsSender(boolean isDropped) {
        QuorumFixture majority = new QuorumFixture(QuorumPools.pool(4).withPolicy(PoolConfig.Policy.MAJORITY), 0);
        majority.crash(3);
        majority.peers[3].excluded = true;
        beginBesideAGoodbye(majority, isDropped ? 0b0100 : 0b1110);

        majority.until("decided", () -> majority.quorum.online() || majority.quorum.failure() != null);

        assertEquals(isDropped, majority.quorum.online(), () -> String.valueOf(majority.quorum.failure()));
    }

    /** Host 1's section says that it has left, and host 2 is silent. */
    private static void beginBesideAGoodbye(QuorumFixture pool, long livesetOfTheSilent) {
        pool.othersRun();
        pool.crash(1);
        pool.crash(2);
        pool.peers[1].excluded = true;
        pool.peers[1].current = 0;
        pool.peers[1].proposed = 0;

        pool.peers[2].current = livesetOfTheSilent;
        pool.peers[2].proposed = livesetOfTheSilent;
        pool.begin();
    }
}
