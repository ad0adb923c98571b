package dev.liveset.agent.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.agent.checks.Invariants;
import dev.liveset.quorum.membership.QuorumFixture;
import dev.liveset.recovery.table.RecoveryView;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

/** What recovery is told of the liveset: a host has left only when its round is over, and from then on its regions count. */
class RecoveryLinkTest {
    private static final long MILLI = 1_000_000L;

    private QuorumFixture fixture = QuorumFixture.online(3, 0);
    private RecoveryLink link = linkOf(fixture);
    private RecoveryView view = link.view;

    private static RecoveryLink linkOf(QuorumFixture fixture) {
        AgentConfig config =
                new AgentConfig(fixture.pool, 0, 100, true, null, 0, 0, 0, 0, null, false, new FateLink(0, 0));
        return new RecoveryLink(
                config,
                new StatefileLoop(fixture.pool, 0, 100),
                new Invariants(
                        new AgentConfig(fixture.pool, 0, 100, true, null, 0, 0, 0, 0, null, false, new FateLink(0, 0)),
                        false),
                new ArrayList<>(),
                false);
    }

    private long refresh() {
        link.refresh(fixture.now * MILLI, fixture.quorum, true, true, 4_000, false);
        return fixture.now * MILLI;
    }

    @Test
    void shouldShowTheLivesetAsItIs() {
        long now = refresh();
        assertEquals(now, view.nowNanos);
        assertTrue(view.online && view.statefileUsable);
        assertEquals(0b111, view.liveset);
        assertEquals(0, view.silentHosts);
        assertEquals(4_000, view.watchdogTimeoutMillis);
        assertEquals(fixture.quorum.master(), view.lockHolder);
        assertEquals(0, view.leftNanos[0] | view.leftNanos[1] | view.leftNanos[2], "nobody has left");
        link.refresh(now, fixture.quorum, false, true, 0, false);
        assertFalse(view.online, "it may not host");
    }

    @Test
    void shouldTellALossOnlyAfterTheLastRendezvous() {
        refresh();
        fixture.crash(2);
        fixture.until("noticed", fixture.quorum::inRound);
        refresh();
        assertFalse(view.statefileUsable, "nothing is assigned during a round");
        while (fixture.quorum.inRound()) {
            refresh();
            assertEquals(0b111, view.liveset);
            assertEquals(0, view.leftNanos[2]);
            fixture.pass(50);
        }
        long left = refresh();
        assertEquals(0b011, view.liveset);
        assertEquals(left, view.leftNanos[2]);
        assertEquals(0b100, view.silentHosts);
        assertTrue(view.statefileUsable);
        fixture.pass(500);
        refresh();
        assertEquals(left, view.leftNanos[2], "it left once");
        assertEquals(0, view.leftNanos[1]);
    }

    @Test
    void shouldTakeWhoIsMissingWhenItComesOnlineForGoneFromThenOn() {
        fixture = new QuorumFixture(3, 0);
        link = linkOf(fixture);
        view = link.view;
        fixture.othersRun();
        fixture.crash(2);
        fixture.peers[1].current = 0b010;
        fixture.peers[1].proposed = 0b011;
        fixture.begin();
        while (!fixture.quorum.online()) {
            refresh();
            assertFalse(view.online);
            assertEquals(0, view.liveset | view.silentHosts);
            assertEquals(0, view.leftNanos[2]);
            fixture.pass(50);
        }
        long now = refresh();
        assertEquals(0b011, view.liveset);
        assertEquals(now, view.leftNanos[2], "what was read before says nothing of now");
        assertEquals(0, view.leftNanos[0] | view.leftNanos[1]);
    }
}
