package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.internal.Phase;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.membership.QuorumFixture.Peer;
import org.junit.jupiter.api.Test;

/**
 * When a member acks a joiner (PROTOCOL.md §5, <i>Join</i>): beside rounds, beside hosts that may be lost, under rule 2; and
 * that a simulation counts each way as what it is. T1 = 2 s.
 */
class JoinBranchesTest {
    private static final long MILLI = QuorumFixture.MILLI;

    /** Host 0 of four with host 1, which goes on saying what it says; hosts 2 and 3 are removed. */
    private static QuorumFixture two(PoolConfig.Mode mode) {
        QuorumFixture fixture = new QuorumFixture(QuorumPools.pool(4, mode), 0);
        fixture.formTogether();
        fixture.crash(3);
        fixture.lose(2);
        fixture.until("alone", () -> fixture.quorum.currentLiveset() == 0b0011 && !fixture.quorum.inRound());
        Peer member = fixture.itself(1);
        member.current = 0b0011;
        member.proposed = 0b0011;
        member.sees(0b0111, 0b0111);
        return fixture;
    }

    private static QuorumFixture underRule2(PoolConfig.Mode mode) {
        QuorumFixture fixture = two(mode);
        fixture.peers[1].sr2 = true;
        fixture.peers[1].sees(0b0111, 0b0000);
        fixture.loseStatefileBriefly();
        assertTrue(fixture.quorum.sr2());
        fixture.comeBack(2);
        fixture.pass(1_500);
        return fixture;
    }

    private static void assertAcked(long acked, QuorumFixture fixture, String why) {
        assertEquals(acked, fixture.quorum.proposedLiveset(), why);
        assertEquals(0b0011, fixture.quorum.currentLiveset(), "host 1 has acked nobody");
        assertTrue(fixture.quorum.sr2());
    }

    @Test
    void shouldAckAJoinerUnderRule2OnlyOnceEveryMemberWritesAndSaysSo() {
        QuorumFixture fixture = underRule2(PoolConfig.Mode.STRICT);
        assertAcked(0b0011, fixture, "host 1 does not say that it writes: what is seen may be what it wrote last");
        fixture.peers[1].writes = false;
        fixture.pass(2_500);
        fixture.peers[1].sees(0b0111, 0b0011);
        fixture.pass(500);
        assertAcked(0b0011, fixture, "nor is it seen to write");
        fixture.peers[1].writes = true;
        fixture.pass(500);
        assertEquals(0b0111, fixture.quorum.proposedLiveset(), "all write and say so");
        assertEquals(1, fixture.branches.count(RuleBranch.JOIN_ACKED_UNDER_RULE_2));
        assertEquals(0, fixture.branches.count(RuleBranch.JOIN_ACKED));
    }

    @Test
    void shouldAckAJoinerUnderRule2BesideAnXhadAtOnce() {
        QuorumFixture fixture = underRule2(PoolConfig.Mode.INTEROP);
        assertAcked(0b0111, fixture, "as an xhad does");
    }

    @Test
    void shouldCountAPlainJoinAsAckedAndAdded() {
        QuorumFixture fixture = two(PoolConfig.Mode.STRICT);
        fixture.comeBack(2);
        fixture.pass(1_500);
        fixture.peers[1].proposed = 0b0111;
        fixture.pass(100);
        assertTrue(fixture.isIn(2));
        assertEquals(1, fixture.branches.count(RuleBranch.JOIN_ACKED));
        assertEquals(0, fixture.branches.count(RuleBranch.JOIN_ACKED_UNDER_RULE_2));
        assertEquals(0, fixture.branches.count(RuleBranch.JOIN_ACK_WAITS_FOR_ROUND));
        assertEquals(1, fixture.branches.count(RuleBranch.JOIN_ADDED));
        assertEquals(0, fixture.branches.count(RuleBranch.JOIN_ADDED_DURING_ROUND));
    }

    @Test
    void shouldCountAnAckThatIsTakenBackAndNoOther() {
        QuorumFixture fixture = two(PoolConfig.Mode.STRICT);
        fixture.comeBack(2);
        fixture.peers[2].proposed = 0b0011;
        fixture.pass(1_000);
        assertEquals(0, fixture.branches.count(RuleBranch.JOIN_WITHDRAWN), "there was none");
        fixture.peers[2].proposed = 0b0111;
        fixture.pass(500);
        assertEquals(0b0111, fixture.quorum.proposedLiveset());
        fixture.peers[2].proposed = 0b0011;
        fixture.pass(500);
        assertEquals(1, fixture.branches.count(RuleBranch.JOIN_WITHDRAWN));
    }

    @Test
    void shouldAddDuringARoundWhomAllHadAckedBefore() {
        QuorumFixture fixture = two(PoolConfig.Mode.STRICT);
        fixture.comeBack(2);
        fixture.pass(1_500);
        fixture.comeBack(3);
        fixture.peers[3].proposed = 0b0011;
        fixture.peers[1].stuckIn(Phase.FHREADY);
        fixture.until("called", fixture.quorum::inRound);
        fixture.peers[3].proposed = 0b1011;
        fixture.beat(2);
        fixture.peers[1].proposed = 0b0111; // its last packet was late
        fixture.beat(1);
        fixture.step();
        assertTrue(fixture.quorum.inRound());
        assertTrue(fixture.isIn(2));
        assertEquals(1, fixture.branches.count(RuleBranch.JOIN_ADDED_DURING_ROUND));
        assertEquals(0, fixture.branches.count(RuleBranch.JOIN_ADDED));
        assertTrue(fixture.branches.count(RuleBranch.JOIN_ACK_WAITS_FOR_ROUND) > 0, "host 3 asks as well");
    }

    @Test
    void shouldTellByWhatAHostInItsOwnLivesetIsTaken() {
        assertEquals(RuleBranch.JOIN_THIRD_RULE_AFTER_ACK, taken(true, false));
        assertEquals(RuleBranch.JOIN_THIRD_RULE_AFTER_ACK, taken(true, true));
        assertEquals(RuleBranch.JOIN_THIRD_RULE_UNDER_RULE_2, taken(false, true));
        assertEquals(RuleBranch.JOIN_THIRD_RULE_VOUCHED, taken(false, false));
    }

    /** By which branch host 2 is taken, in its own liveset: after our ack or not, under rule 2 or vouched for by host 1. */
    private static RuleBranch taken(boolean acked, boolean rule2) {
        QuorumFixture fixture = two(PoolConfig.Mode.STRICT);
        fixture.comeBack(2);
        fixture.peers[2].proposed = acked ? 0b0111 : 0b0011;
        fixture.pass(1_500);
        if (rule2) {
            fixture.peers[1].sfdomain = 0;
            fixture.loseStatefileBriefly();
        }
        fixture.peers[1].current = acked || rule2 ? 0b0011 : 0b0111;
        fixture.peers[2].current = 0b0111;
        fixture.peers[2].proposed = 0b0111;
        fixture.pass(100);
        assertTrue(fixture.isIn(2));
        RuleBranch found = null;
        for (RuleBranch branch : RuleBranch.values()) {
            if (branch.name().startsWith("JOIN_THIRD_RULE") && fixture.branches.count(branch) > 0) {
                assertEquals(null, found);
                found = branch;
            }
        }
        return found;
    }

    @Test
    void shouldAckBesideAMemberThatIsSilentForHalfOfT1AndNoLonger() {
        assertEquals(0b0111, proposedAfter(1_000));
        assertEquals(0b0011, proposedAfter(1_050));
    }

    /** The proposed liveset when a joiner asks while a member has been silent for so long. */
    private static long proposedAfter(long silentMillis) {
        QuorumFixture fixture = two(PoolConfig.Mode.STRICT);
        fixture.comeBack(2);
        fixture.peers[2].proposed = 0b0011;
        fixture.pass(1_500);
        fixture.peers[1].beats = false;
        fixture.pass(silentMillis - QuorumFixture.STEP);
        assertEquals(0b0011, fixture.quorum.proposedLiveset());
        fixture.peers[2].proposed = 0b0111;
        fixture.step();
        return fixture.quorum.proposedLiveset();
    }

    @Test
    void shouldAskAStrangerToFenceItselfOnceItHasStayedForMoreThanHalfOfT1() {
        QuorumFixture fixture = two(PoolConfig.Mode.STRICT);
        fixture.peers[2].follows = false;
        fixture.peers[2].current = 0b0111;
        fixture.peers[2].proposed = 0b0111;
        fixture.peers[2].beats = true;
        fixture.step();
        long metNanos = fixture.now * MILLI;
        assertEquals(1, fixture.branches.count(RuleBranch.JOIN_STRANGER_REFUSED));
        assertEquals(0, fixture.quorum.fenceRequests(metNanos + 1_000 * MILLI));
        assertEquals(0b0100, fixture.quorum.fenceRequests(metNanos + 1_000 * MILLI + 1));
    }

    @Test
    void shouldNotCountTheBootThatWasRemovedAlthoughAMemberTakesItIn() {
        QuorumFixture fixture = two(PoolConfig.Mode.STRICT);
        fixture.peers[2].follows = false;
        fixture.peers[2].beats = true;
        fixture.peers[2].writes = true;
        fixture.peers[2].current = 0b0111;
        fixture.peers[2].proposed = 0b0111;
        fixture.peers[1].proposed = 0b0111;
        fixture.pass(3_000);
        assertEquals(0b0011, fixture.quorum.currentLiveset());
        fixture.peers[2].incarnation++;
        fixture.pass(500);
        assertEquals(0b0111, fixture.quorum.currentLiveset());
    }
}
