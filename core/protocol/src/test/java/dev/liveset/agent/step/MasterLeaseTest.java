package dev.liveset.agent.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the only host of a pool tells its runtime. */
class MasterLeaseTest {
    private static final long SECOND = 1_000_000_000L;

    private final AgentPool pool = new AgentPool(1);
    private final FateLink link = pool.link(0);

    @BeforeEach
    void elect() {
        pool.run(20 * SECOND);
    }

    private void disarm() {
        pool.step(0, new Event.CommandGiven(1, new Command.Disarm()));
        pool.run(3 * SECOND);
    }

    @Test
    void shouldNeverSayYesAgainOnceADisarmedMasterHasReachedItsDeadline() {
        disarm();
        assertTrue(link.mastership() > 0);

        pool.now = link.leaseEndNanos();
        pool.run(3 * SECOND);

        assertEquals(FateLink.NO_LOCK, link.mastership());
    }

    /** The next process must not resume after that deadline. */
    @Test
    void shouldStateItsDeadlineUntilAnOperatorDisarmsIt() {
        assertTrue(link.deadlineNanos() > pool.now);
        assertTrue(link.deadlineNanos() <= link.leaseEndNanos());

        disarm();

        assertEquals(0, link.deadlineNanos());
    }
}
