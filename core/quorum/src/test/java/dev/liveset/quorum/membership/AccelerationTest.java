package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.internal.RuleBranch;
import org.junit.jupiter.api.Test;

/** When the statefile is visited in haste, and when others are asked to do so too (PROTOCOL.md §4). */
class AccelerationTest {
    private final QuorumFixture fixture = QuorumFixture.online(3, 0);

    private long counted(RuleBranch branch) {
        return fixture.branches.count(branch);
    }

    @Test
    void shouldTakeItsTimeWhileNothingHappens() {
        assertFalse(fixture.quorum.accelerate());
        assertFalse(fixture.quorum.asksForHaste());
        assertEquals(0, counted(RuleBranch.ACCELERATED_FOR_ANOTHER));
        assertEquals(0, counted(RuleBranch.ACCELERATED_TO_JOIN));
        assertEquals(0, counted(RuleBranch.ACCELERATED_IN_ROUND));
    }

    @Test
    void shouldHurryAndAskForHasteWhileItJoins() {
        QuorumFixture joiner = new QuorumFixture(3, 0);
        joiner.othersRun();
        joiner.begin();
        assertFalse(joiner.quorum.asksForHaste(), "it looks around first");
        joiner.until("joining", joiner.quorum::joining);
        assertTrue(joiner.quorum.asksForHaste());
        assertTrue(joiner.quorum.accelerate());
        assertEquals(1, joiner.branches.count(RuleBranch.ACCELERATED_TO_JOIN));
        assertEquals(0, joiner.branches.count(RuleBranch.ACCELERATED_FOR_ANOTHER));
        joiner.quorum.onStatefileFailed();
        assertFalse(joiner.quorum.accelerate(), "a statefile that fails is left in peace");
        assertTrue(joiner.quorum.asksForHaste());
    }

    @Test
    void shouldHurryForALivesetHostThatAsksAndPassTheRequestOnToNobody() {
        fixture.peers[2].accelerate = true;
        fixture.pass(100);
        assertTrue(fixture.quorum.accelerate());
        assertFalse(fixture.quorum.asksForHaste(), "else it would never end");
        assertEquals(1, counted(RuleBranch.ACCELERATED_FOR_ANOTHER));
        assertEquals(0, counted(RuleBranch.ACCELERATED_TO_JOIN));
        fixture.peers[2].accelerate = false;
        fixture.pass(100);
        assertFalse(fixture.quorum.accelerate());
    }

    @Test
    void shouldNotHurryForAHostThatIsOutsideTheLiveset() {
        fixture.lose(2);
        fixture.comeBack(2);
        fixture.peers[2].proposed = 0b011;
        fixture.peers[2].accelerate = true;
        fixture.pass(1_000);
        assertFalse(fixture.quorum.accelerate());
    }

    @Test
    void shouldHurryAndAskForHasteInARound() {
        fixture.miss(2);
        assertTrue(fixture.quorum.asksForHaste());
        assertTrue(fixture.quorum.accelerate());
        assertEquals(1, counted(RuleBranch.ACCELERATED_IN_ROUND));
        fixture.lose(2);
        assertFalse(fixture.quorum.asksForHaste());
        assertFalse(fixture.quorum.accelerate());
    }

    @Test
    void shouldAskForHasteBesideAnXhadUntilThereIsAMaster() {
        QuorumFixture beside = new QuorumFixture(QuorumPools.pool(3, PoolConfig.Mode.INTEROP), 0);
        beside.formTogether();
        assertTrue(beside.quorum.asksForHaste());
        assertTrue(beside.quorum.accelerate());
        beside.peers[1].lockGrant = 0b001;
        beside.peers[2].lockGrant = 0b001;
        beside.until("master", () -> beside.quorum.master() == 0);
        assertFalse(beside.quorum.asksForHaste());
        assertFalse(beside.quorum.accelerate());
    }
}
