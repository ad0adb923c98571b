package dev.liveset.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.Phase;
import dev.liveset.PoolConfig;
import dev.liveset.statefile.HostSection;
import dev.liveset.statefile.PoolWord;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.StatefileSnapshot;
import org.junit.jupiter.api.Test;

/** Host 0 of three votes. */
class EditionVoteTest {
    private static final long ALL = 0b111;
    private static final long OF_HOST_2 = 1 << 6 | 2;

    private final PoolConfig pool = QuorumPools.pool(3);
    private final PoolConfig first = pool.withEdition(pool.edition().following(pool, 1));
    private final PoolConfig second = pool.withEdition(pool.edition().following(pool, 2));
    private final EditionVote vote = new EditionVote(pool, 0, next -> null, next -> true);
    private final StatefileSnapshot snapshot = new StatefileSnapshot(3);
    private final PoolWord[] words = new PoolWord[3];

    EditionVoteTest() {
        for (int host = 0; host < 3; host++) {
            HostSection section = snapshot.section[host];
            snapshot.status[host] = SectionStatus.VALID;
            section.phase = Phase.STARTED.ordinal();
            section.currentLiveset = ALL;
            section.proposedLiveset = ALL;
            section.hbdomain = ALL;
            section.sfdomain = ALL;
        }
    }

    @Test
    void shouldKeepItsPromiseWhenALateWriteShowsAnotherDecision() {
        promiseSecondAndSeeFirstHeld();

        words[2] = new PoolWord(0, second, null, 0);

        assertEquals(second, cycles().held());
    }

    @Test
    void shouldFollowAnotherDecisionOnceTheProposerHasGivenUp() {
        promiseSecondAndSeeFirstHeld();

        words[2] = null;

        assertEquals(first, cycles().held());
    }

    @Test
    void shouldKeepItsPromiseWhenTheProposersOwnLateWriteShowsAnotherDecision() {
        snapshot.section[2].longSequence = 20;
        cycle();
        words[2] = new PoolWord(0, pool, second, OF_HOST_2);
        assertEquals(second, cycle().next());

        snapshot.section[2].longSequence = 10;
        words[2] = new PoolWord(0, first, null, 0);
        cycles();
        assertEquals(pool, vote.held());

        snapshot.section[2].longSequence = 30;
        words[2] = new PoolWord(0, second, null, 0);
        assertEquals(second, cycles().held());
    }

    /** The counter-example that editions.pml finds without the rule DECISION_IS_READ_TWICE. */
    @Test
    void shouldNotFollowADecisionThatOnlyOneSectionShows() {
        cycles();
        words[2] = new PoolWord(0, first, null, 0);
        cycle();
        assertEquals(pool, vote.held());

        words[2] = new PoolWord(0, second, null, 0);
        assertEquals(second, cycles().held());
    }

    /** The counter-example that editions.pml finds without the rule EVERY_MEMBER_HOLDS. */
    @Test
    void shouldSwitchOnlyWhenEveryMemberHoldsTheDecision() {
        cycle();
        words[2] = new PoolWord(0, first, null, 0);
        cycles();
        cycle();
        assertTrue(vote.isAhead());
        assertFalse(vote.isDue());

        words[1] = words[2];
        cycles();

        assertTrue(vote.isDue());
    }

    @Test
    void shouldRefuseARestartThatADeadHostWouldBlock() {
        cycle();
        assertNull(vote.refusalOfRestart(first, 0b011));

        snapshot.section[2].excludedHosts = HostSet.of(0) | HostSet.of(1);

        assertTrue(vote.refusalOfRestart(first, 0b011).contains("turn HA on"));
    }

    private void promiseSecondAndSeeFirstHeld() {
        cycle();
        words[2] = new PoolWord(0, pool, second, OF_HOST_2);
        assertEquals(second, cycle().next());
        words[1] = new PoolWord(0, first, null, 0);
        assertEquals(pool, cycles().held());
    }

    /** A decision counts when two sections have shown it. */
    private PoolWord cycles() {
        cycle();
        return cycle();
    }

    private PoolWord cycle() {
        for (HostSection section : snapshot.section) {
            section.longSequence++;
        }
        vote.read(snapshot, words);
        words[0] = vote.say(snapshot.section[0]);
        return words[0];
    }
}
