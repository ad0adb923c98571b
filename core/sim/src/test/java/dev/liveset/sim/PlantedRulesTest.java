package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.liveset.agent.step.StatefileLoopTest;
import dev.liveset.quorum.membership.DomainsTest;
import dev.liveset.quorum.membership.JoinHandlerTest;
import dev.liveset.quorum.membership.MasterLockTest;
import dev.liveset.quorum.membership.RendezvousTest;
import dev.liveset.quorum.membership.RuleTallyTest;
import dev.liveset.quorum.membership.SilenceRulePropertyTest;
import dev.liveset.quorum.membership.SurvivalRulesExhaustiveTest;
import dev.liveset.quorum.membership.SurvivalRulesTest;
import dev.liveset.recovery.table.MemberStoriesTest;
import dev.liveset.recovery.table.TakeoverStoriesTest;
import dev.liveset.runtime.DeadlineWatchTest;
import dev.liveset.runtime.state.IncarnationFileTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.AssertionFailedError;

/** Plays stories from the other modules' unit tests with a planted bug, which only the simulator can compile. */
@Tag("slow")
@Tag("planted")
class PlantedRulesTest {
    @Test
    void shouldSeeATieThatIsBrokenBothWays() {
        assertThrows(
                AssertionError.class,
                () -> Planted.call(
                        PlantedBug.TIE_BROKEN_BOTH_WAYS,
                        SurvivalRulesExhaustiveTest.class,
                        "survivors",
                        2,
                        0,
                        0b11L,
                        -1));
    }

    @Test
    void shouldGoByWeightAndSizeEvenWhereAnEvenScoreIsBrokenForItself() {
        Object left = Planted.call(PlantedBug.TIE_BROKEN_BOTH_WAYS, RuleTallyTest.class, "leftBesideTheHeavy");
        assertEquals(0L, left, "the planted bug breaks ties only, and this is none");
    }

    @Test
    void shouldNotSurviveAnEmptyStatefileDomainEvenByTheOriginalsRule() {
        assertEquals(
                false,
                Planted.call(
                        PlantedBug.WINNER_OUTSIDE_ITS_RESULT, SurvivalRulesTest.class, "survivesAnEmptyStatefile"));
    }

    @Test
    void shouldTakeItselfForTheMasterOfTwoOnlyWithThePlantedBug() {
        assertEquals(1, Planted.call(PlantedBug.GRANT_GIVEN_TWICE, MasterLockTest.class, "holderBesideHost0"));
    }

    @Test
    void shouldPassOnlyItsOwnTwoPhasesByTheOriginalsRule() {
        Planted.call(PlantedBug.LATER_PHASE_BLOCKS, RendezvousTest.class, "passOnlyTheTwoPhases");
    }

    @Test
    void shouldSeeAHostThatEntersADomainDuringARound() {
        assertThrows(
                AssertionFailedError.class,
                () -> Planted.call(
                        PlantedBug.DOMAINS_OPEN_IN_FAULT_HANDLING,
                        DomainsTest.class,
                        "shouldLetNobodyInWhileARoundRunsButLetThemOut"));
    }

    @Test
    void shouldSeeAHostThatIsAcceptedDuringARound() {
        assertThrows(
                AssertionFailedError.class,
                () -> Planted.call(
                        PlantedBug.JOIN_ACKED_IN_FAULT_HANDLING, JoinHandlerTest.class, "shouldNotAckWhileARoundRuns"));
    }

    @Test
    void shouldSeeAWaitThatIsTooShort() {
        Object caught =
                Planted.call(PlantedBug.WAIT_AN_INTERVAL_SHORT, SilenceRulePropertyTest.class, "countSilentWhileAlive");
        assertNotEquals(0, caught, "the property must see a wait that is an interval too short");
    }

    @Test
    void shouldSeeAStartUnderAFormerIncarnationsPermit() {
        assertEquals(
                1,
                Planted.call(
                        PlantedBug.PERMIT_OF_ANOTHER_LIFE_OBEYED,
                        MemberStoriesTest.class,
                        "startsUnderAFormerIncarnationsPermit"));
    }

    @Test
    void shouldSeeAnAssignmentBeforeAllHavePromised() {
        assertEquals(
                true,
                Planted.call(
                        PlantedBug.ASSIGNED_BEFORE_ALL_PROMISED,
                        TakeoverStoriesTest.class,
                        "isAssignedBeforeAllHavePromised"));
    }

    @Test
    void shouldReadBeforeItWritesByTheOriginalsRule() {
        Planted.call(PlantedBug.FED_WITHOUT_READ_BACK, StatefileLoopTest.class, "readBeforeItWrites");
    }

    @Test
    void shouldSeeAPauseThatShortensTheNextFeedToo() {
        assertEquals(
                "feed 1800, feed 2000",
                Planted.call(PlantedBug.PAUSE_KEPT, DeadlineWatchTest.class, "feedsAroundAPause"));
    }

    @Test
    void shouldSeeALockThatARefusedAgentGivesBack(@TempDir Path directory) {
        assertEquals(
                false,
                Planted.call(
                        PlantedBug.LOCK_GIVEN_BACK,
                        IncarnationFileTest.class,
                        "isLockedAfterARefusal",
                        directory.toString()));
    }
}
