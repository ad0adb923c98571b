package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.StatefilePlace;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolSteps;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.ConfigRecord;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Host 0 of three votes. */
class EditionVoteTest {
    private static final long ALL = 0b111;
    private static final long OF_HOST_0 = 1 << 6;
    private static final long OF_HOST_2 = 1 << 6 | 2;

    private final PoolConfig pool = QuorumPools.pool(3);
    private final PoolConfig first = pool.withEdition(pool.edition().following(pool, 1));
    private final PoolConfig second = pool.withEdition(pool.edition().following(pool, 2));
    private EditionVote vote = new EditionVote(pool, 0, next -> null, next -> true);
    private final StatefileSnapshot snapshot = new StatefileSnapshot(3);
    private final ConfigRecord[] words = new ConfigRecord[3];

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

        words[2] = new ConfigRecord(0, second, null, 0);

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
        words[2] = new ConfigRecord(0, pool, second, OF_HOST_2);
        assertEquals(second, cycle().next());

        snapshot.section[2].longSequence = 10;
        words[2] = new ConfigRecord(0, first, null, 0);
        cycles();
        assertEquals(pool, vote.held());

        snapshot.section[2].longSequence = 30;
        words[2] = new ConfigRecord(0, second, null, 0);
        assertEquals(second, cycles().held());
    }

    /** The counter-example that editions.pml finds without the rule DECISION_IS_READ_TWICE. */
    @Test
    void shouldNotFollowADecisionThatOnlyOneSectionShows() {
        cycles();
        words[2] = new ConfigRecord(0, first, null, 0);
        cycle();
        assertEquals(pool, vote.held());

        words[2] = new ConfigRecord(0, second, null, 0);
        assertEquals(second, cycles().held());
    }

    /** The counter-example that editions.pml finds without the rule EVERY_MEMBER_HOLDS. */
    @Test
    void shouldSwitchOnlyWhenEveryMemberHoldsTheDecision() {
        cycle();
        words[2] = new ConfigRecord(0, first, null, 0);
        cycles();
        cycle();
        assertTrue(vote.isAhead());
        assertFalse(vote.isDue());

        words[1] = words[2];
        cycles();

        assertTrue(vote.isDue());
    }

    @Test
    void shouldSwitchInAnUnsettledLivesetOnlyIfNoMemberIsArmed() {
        cycle();
        words[1] = new ConfigRecord(0, first, null, 0);
        words[2] = words[1];
        cycles();
        snapshot.section[0].proposedLiveset = 0b011;
        cycle();
        assertTrue(vote.isDue());

        snapshot.section[1].watchdogTimeoutMillis = 16_000;
        cycle();

        assertFalse(vote.isDue());
    }

    @Test
    void shouldRefuseARestartThatADeadHostWouldBlock() {
        cycle();
        assertNull(vote.refusalOfRestart(first, 0b011));

        snapshot.section[2].excludedHosts = HostSet.of(0) | HostSet.of(1);

        assertTrue(vote.refusalOfRestart(first, 0b011).contains("turn HA on"));
    }

    @Test
    void shouldKeepOtherHostsOutOnceThePoolHasDecidedToReadAnotherDisk() {
        assertEquals(HostSet.of(2), unwelcomeAfterStepOfMove(1));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void shouldLetHostsJoinDuringTheOtherStepsOfAMove(int step) {
        assertEquals(HostSet.EMPTY, unwelcomeAfterStepOfMove(step));
    }

    @Test
    void shouldDeferJoinsWhileAMemberMayFollowTheDecisionOfItsPredecessor() {
        PoolConfig turn = voteDuringMove();
        words[0] = new ConfigRecord(0, turn, null, 0);
        words[1] = new ConfigRecord(0, vote.held(), turn, OF_HOST_0);
        cycle();
        assertTrue(vote.defersJoins());

        words[1] = new ConfigRecord(0, vote.held(), null, 0);
        cycle();

        assertFalse(vote.defersJoins());
    }

    @Test
    void shouldNotDeferJoinsForAPromiseThatOutlastsItsProposal() {
        PoolConfig turn = voteDuringMove();
        snapshot.section[0].proposedLiveset = 0b011; // The pool is not settled, so this host does not vote.
        words[1] = new ConfigRecord(0, vote.held(), turn, OF_HOST_2);
        words[2] = words[1];
        cycle();
        assertTrue(vote.defersJoins());

        words[2] = new ConfigRecord(0, vote.held(), null, 0);
        cycle();

        assertFalse(vote.defersJoins());
    }

    /** Lets this host run the first step of a move, and returns the second. */
    private PoolConfig voteDuringMove() {
        List<PoolConfig> steps = PoolSteps.between(pool, pool.withStatefile(new StatefilePlace("new", 5)));
        vote = new EditionVote(steps.get(0), 0, next -> null, next -> true);
        return steps.get(1).withEdition(steps.get(1).edition().following(steps.get(0), 1));
    }

    /** Host 2 is outside the liveset, and host 1 decides the step. */
    private long unwelcomeAfterStepOfMove(int step) {
        List<PoolConfig> steps = PoolSteps.between(pool, pool.withStatefile(new StatefilePlace("new", 5)));
        PoolConfig running = step == 0 ? pool : steps.get(step - 1);
        PoolConfig decided =
                steps.get(step).withEdition(steps.get(step).edition().following(running, 1));
        vote = new EditionVote(running, 0, next -> null, next -> true);
        for (HostSection section : snapshot.section) {
            section.currentLiveset = 0b011;
            section.proposedLiveset = 0b011;
        }
        cycle();
        assertEquals(HostSet.EMPTY, vote.unwelcomeHosts());

        words[1] = new ConfigRecord(0, decided, null, 0);
        assertEquals(decided, cycles().held());
        return vote.unwelcomeHosts();
    }

    private void promiseSecondAndSeeFirstHeld() {
        cycle();
        words[2] = new ConfigRecord(0, pool, second, OF_HOST_2);
        assertEquals(second, cycle().next());
        words[1] = new ConfigRecord(0, first, null, 0);
        assertEquals(pool, cycles().held());
    }

    /** A decision counts when two sections have shown it. */
    private ConfigRecord cycles() {
        cycle();
        return cycle();
    }

    private ConfigRecord cycle() {
        for (HostSection section : snapshot.section) {
            section.longSequence++;
        }
        vote.read(snapshot, words);
        words[0] = vote.say(snapshot.section[0]);
        return words[0];
    }
}
