package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.internal.Phase;
import dev.liveset.internal.RuleBranch;
import org.junit.jupiter.api.Test;

/** PROTOCOL.md §5: the limits of a round to the nanosecond, and who is told of which; host 2 of three is lost. */
class RoundDeadlineTest {
    private static final long BEGAN = FaultFixture.BEGAN;
    private static final long SECOND = 1_000_000_000L;

    private final FaultFixture fixture = new FaultFixture(QuorumPools.pool(3));
    private final Timings timings = fixture.state.timings;

    /** A round without host 2, in which host 1 does not come further than this. */
    private static void round(FaultFixture fixture, Phase furthest) {
        fixture.sees(0b011, 0b011);
        fixture.othersAgree(BEGAN, furthest);
        fixture.advance(BEGAN);
    }

    private void assertFencedJustAfter(long limitNanos, RuleBranch why) {
        fixture.advance(BEGAN + limitNanos);
        assertFalse(fixture.faults.fenced(), "the limit itself is in time");
        fixture.advance(BEGAN + limitNanos + 1);
        assertTrue(fixture.faults.fenced());
        assertTrue(fixture.faults.stuck());
        assertEquals(1, fixture.hits(why));
        assertEquals(1, fixture.hits(RuleBranch.RENDEZVOUS_1_LIMIT) + fixture.hits(RuleBranch.RENDEZVOUS_2_LIMIT));
    }

    @Test
    void shouldFenceItselfJustAfterTheLimitOfTheFirstRendezvous() {
        round(fixture, Phase.STARTED);
        assertFencedJustAfter(timings.rendezvous1LimitNanos(), RuleBranch.RENDEZVOUS_1_LIMIT);
    }

    @Test
    void shouldFenceItselfJustAfterTheLimitOfTheSecondRendezvous() {
        round(fixture, Phase.FH1);
        assertEquals(Phase.FH1DONE, fixture.state.phase);
        assertFencedJustAfter(timings.rendezvous2LimitNanos(), RuleBranch.RENDEZVOUS_2_LIMIT);
    }

    @Test
    void shouldCountTheFreshLookIntoTheLimitOfTheSecondRendezvous() {
        fixture.sees(0b011, 0b011);
        fixture.says(1, Phase.FH4);
        fixture.advance(BEGAN + timings.heartbeatTimeoutNanos());
        assertEquals(Phase.FH1, fixture.state.phase, "host 1 is not seen anew");
        assertEquals(1, fixture.hits(RuleBranch.FRESH_LOOK_WAITS));
        long limit = timings.heartbeatTimeoutNanos() + timings.rendezvous2LimitNanos();
        assertFencedJustAfter(limit, RuleBranch.RENDEZVOUS_2_LIMIT);
    }

    @Test
    void shouldMergeViewsThatDifferExactlyTheLongestTimeoutAfterTheSecondRendezvous() {
        fixture.sees(0b011, 0b011);
        fixture.othersAgree(BEGAN, Phase.FH2);
        fixture.saysItSees(1, 0b111, 0b011);
        fixture.advance(BEGAN);
        fixture.advance(BEGAN + timings.longestTimeoutNanos() - 1);
        assertEquals(Phase.FH2, fixture.state.phase);
        fixture.advance(BEGAN + timings.longestTimeoutNanos());
        assertEquals(Phase.FH2DONE, fixture.state.phase);
        assertEquals(1, fixture.hits(RuleBranch.VIEWS_MERGED));
        assertEquals(0, fixture.hits(RuleBranch.VIEWS_CONSISTENT));
    }

    @Test
    void shouldGoOnAloneHalfASecondAndAStepOfTheWatchdogBeforeTheCap() {
        round(fixture, Phase.FH2);
        assertEquals(1, fixture.hits(RuleBranch.VIEWS_CONSISTENT));
        assertEquals(0, fixture.hits(RuleBranch.VIEWS_MERGED));
        long cap = BEGAN + timings.longestTimeoutNanos() + timings.capSlackNanos();
        assertEquals(cap, fixture.faults.capNanos());
        long alone = cap - SECOND / 2 - timings.watchdogGranularityNanos();
        fixture.advance(alone - 1);
        assertEquals(Phase.FH2DONE, fixture.state.phase);
        assertEquals(0, fixture.hits(RuleBranch.RENDEZVOUS_3_ALONE));
        fixture.advance(alone);
        assertEquals(Phase.FH3DONE, fixture.state.phase);
        assertEquals(1, fixture.hits(RuleBranch.RENDEZVOUS_3_ALONE));
        assertFalse(fixture.faults.fenced());
    }

    @Test
    void shouldGoOnWithAllWhenAllCame() {
        round(fixture, Phase.FH4);
        assertEquals(Phase.FH4, fixture.state.phase);
        assertEquals(0, fixture.hits(RuleBranch.RENDEZVOUS_3_ALONE));
        assertEquals(4, fixture.hits(RuleBranch.RENDEZVOUS_BY_ALL));
    }

    @Test
    void shouldGiveAnXhadFourOfItsCyclesMoreBeforeTheCap() {
        FaultFixture beside = new FaultFixture(QuorumPools.pool(3, PoolConfig.Mode.INTEROP));
        round(beside, Phase.STARTED);
        long cycles = 4 * (timings.statefileIntervalNanos() + SECOND);
        long slack = timings.capSlackNanos() + cycles;
        assertEquals(BEGAN + timings.rendezvous2LimitNanos() + slack, beside.faults.feedCapNanos());
        beside.othersAgree(BEGAN + SECOND, Phase.FH2);
        beside.advance(BEGAN + SECOND);
        assertEquals(BEGAN + SECOND + timings.longestTimeoutNanos() + slack, beside.faults.feedCapNanos());
        beside.othersAgree(BEGAN + SECOND, Phase.FH3DONE);
        beside.advance(BEGAN + SECOND);
        assertEquals(Long.MAX_VALUE, beside.faults.feedCapNanos(), "it survives");
    }
}
