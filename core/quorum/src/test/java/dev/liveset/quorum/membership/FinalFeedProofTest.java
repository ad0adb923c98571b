package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** A host that fences itself tells its end; the others wait for that, and not for its full silence. T1 is 2 s, W 4 s. */
class FinalFeedProofTest {
    private static final long MILLI = QuorumFixture.MILLI;
    private static final int LOST = 2;

    private final QuorumFixture fixture = online();

    private static QuorumFixture online() {
        QuorumFixture fixture = new QuorumFixture(3, 0);
        fixture.formTogether();
        return fixture;
    }

    private void tells(long incarnation, long livesAtMostMillis) {
        fixture.quorum.onLastFeed(fixture.now * MILLI, LOST, incarnation, livesAtMostMillis * MILLI);
    }

    /** Milliseconds from the crash to the removal. */
    private long untilRemoved() {
        long crashed = fixture.now;
        fixture.until("removed", () -> !fixture.isIn(LOST));
        return fixture.now - crashed;
    }

    @Test
    void shouldRemoveAHostAsSoonAsItsToldEndIsOver() {
        long boot = fixture.quorum.incarnation(LOST);
        fixture.crash(LOST);
        tells(boot, 2_500);
        long took = untilRemoved();
        assertTrue(took >= 2_500 && took < 3_500, took + " ms");
        fixture.until("over", () -> !fixture.quorum.inRound());
        assertEquals(1 << LOST, fixture.quorum.silentHosts(), "its VMs may be started elsewhere");
    }

    @Test
    void shouldNotBelieveAnEndThatAFormerBootTold() {
        tells(fixture.quorum.incarnation(LOST) - 1, 1);
        fixture.crash(LOST);
        long took = untilRemoved();
        assertTrue(took > 4_000, took + " ms");
    }

    @Test
    void shouldCountFromTheFirstWordWhenTheHostTellsItsEndTwice() {
        long boot = fixture.quorum.incarnation(LOST);
        fixture.crash(LOST);
        tells(boot, 2_500);
        fixture.pass(400);
        tells(boot, 2_500);
        fixture.pass(2_500);
        assertFalse(fixture.isIn(LOST), "the second word is the same end, told later");
    }

    @Test
    void shouldRemoveNobodyForAnEndThatIsStillToCome() {
        long boot = fixture.quorum.incarnation(LOST);
        fixture.crash(LOST);
        tells(boot, 3_500);
        fixture.pass(3_500);
        assertTrue(fixture.isIn(LOST));
    }
}
