package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.internal.Phase;
import dev.liveset.internal.RuleBranch;
import org.junit.jupiter.api.Test;

/**
 * Beside xhad a host that waits for a removal and loses the statefile itself must be gone before an xhad that starts takes
 * the silent statefile for a pool without a liveset. Host 0 of three waits for host 2 to be dead. T1 is 2 s.
 */
class BlindBesideXhadTest {
    private static final long BEGAN = FaultFixture.BEGAN;
    private static final long SECOND = 1_000_000_000L;
    private static final long LOST_AT = BEGAN + 3 * SECOND;

    private final FaultFixture fixture = waiting(PoolConfig.Mode.INTEROP);

    /** In the wait of a round, every host heard just now, host 2 included, and the own statefile lost. */
    private static FaultFixture waiting(PoolConfig.Mode mode) {
        FaultFixture fixture = new FaultFixture(QuorumPools.pool(3, mode));
        fixture.roundWithoutLast(BEGAN);
        assertEquals(Phase.FH4, fixture.state.phase);
        fixture.advance(LOST_AT);
        assertFalse(fixture.faults.fenced(), "it has the statefile");
        fixture.sees(0b011, 0b010);
        fixture.state.seen.heardNanos[1] = LOST_AT;
        fixture.state.seen.heardNanos[2] = LOST_AT;
        return fixture;
    }

    private boolean goesWhileHost2IsUnheard(FaultFixture waiting) {
        for (long now = LOST_AT; now <= LOST_AT + 5 * SECOND; now += SECOND / 10) {
            waiting.state.seen.heardNanos[1] = now;
            waiting.advance(now);
        }
        return waiting.faults.fenced();
    }

    @Test
    void shouldGoAsSoonAsItCannotBeThatEverybodyHearsEverybody() {
        long limit = LOST_AT + fixture.state.timings.heartbeatTimeoutNanos();
        fixture.state.seen.heardNanos[1] = limit;
        fixture.advance(limit);
        assertFalse(fixture.faults.fenced(), "host 2 may be heard again, and rule 2 hold");
        fixture.advance(limit + 1);
        assertTrue(fixture.faults.fenced());
        assertFalse(fixture.faults.stuck(), "no rendezvous passed its limit");
        assertEquals(1, fixture.hits(RuleBranch.BLIND_BESIDE_XHAD));
        assertEquals(0b010, fixture.faults.view().sfdomain, "the verdict shows the loss that came after the judgement");
    }

    @Test
    void shouldStayWhileEverybodyIsHeard() {
        for (long now = LOST_AT; now <= LOST_AT + 6 * SECOND; now += SECOND / 10) {
            fixture.state.seen.heardNanos[1] = now;
            fixture.state.seen.heardNanos[2] = now;
            fixture.advance(now);
        }
        assertFalse(fixture.faults.fenced());
        assertTrue(fixture.faults.inRound());
    }

    @Test
    void shouldStayWhenOnlyAnExcludedHostIsNotHeard() {
        fixture.state.seen.excluded = 0b100;
        assertFalse(goesWhileHost2IsUnheard(fixture));
    }

    @Test
    void shouldStayWhenItHasTheStatefileUnderRule2OrDisarmedOrAmongHostsOfOurs() {
        assertTrue(goesWhileHost2IsUnheard(fixture));
        FaultFixture seeing = waiting(PoolConfig.Mode.INTEROP);
        seeing.sees(0b011, 0b011);
        assertFalse(goesWhileHost2IsUnheard(seeing));
        FaultFixture underRule2 = waiting(PoolConfig.Mode.INTEROP);
        underRule2.state.sr2 = true;
        assertFalse(goesWhileHost2IsUnheard(underRule2));
        FaultFixture disarmed = waiting(PoolConfig.Mode.INTEROP);
        disarmed.state.disarmed = true;
        assertFalse(goesWhileHost2IsUnheard(disarmed));
        assertFalse(goesWhileHost2IsUnheard(waiting(PoolConfig.Mode.STRICT)), "its watchdog ends it");
    }
}
