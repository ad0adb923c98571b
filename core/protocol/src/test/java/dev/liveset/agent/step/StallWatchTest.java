package dev.liveset.agent.step;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.agent.checks.MachineIdentityCheck;
import dev.liveset.agent.watchdog.Arming;
import dev.liveset.agent.watchdog.Lease;
import dev.liveset.agent.watchdog.OutageReporter;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.quorum.membership.QuorumFixture;
import dev.liveset.quorum.membership.QuorumPools;
import dev.liveset.quorum.membership.QuorumRules;
import dev.liveset.recovery.table.RecoveryView;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * What a host misses while it stands still itself is its own fault. Host 0 of two, T1 = T2 = 2 s, t1 = t2 = 250 ms, ticks
 * of 50 ms.
 */
class StallWatchTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = 1_000_000L;

    private final QuorumFixture fixture = QuorumFixture.online(2, 0);
    private final LinkEvidence link = new LinkEvidence(fixture.pool);
    private final Lease lease;
    private final PacketIntake packets;
    private final StallWatch stalls;

    StallWatchTest() {
        AgentConfig config = new AgentConfig(
                QuorumPools.pool(2, fixture.pool.timings(), PoolConfig.Mode.INTEROP),
                0,
                100,
                true,
                null,
                0,
                0,
                0,
                0,
                null,
                false,
                new FateLink(0, 0));
        Reporter reporter = new Reporter(config, fixture.quorum, null, null, null); // nobody asks it for a report
        EvictionNotice eviction = new EvictionNotice(config, fixture.quorum, QuorumRules.OURS);
        OutageReporter outages = new OutageReporter(config, fixture.quorum);
        lease = new Lease(config, new Arming(fixture.pool.timings()), fixture.quorum, outages);
        packets = new PacketIntake(
                config,
                fixture.quorum,
                null,
                lease,
                reporter,
                eviction,
                null,
                new RecoveryView(),
                new MachineIdentityCheck(fixture.pool));
        stalls = new StallWatch(fixture.pool.timings(), fixture.quorum, link, lease, outages);
        stalls.begin(fixture.now * MILLI);
    }

    /** The next step comes so late. */
    private void stepAfter(long millis) {
        fixture.now += millis;
        stalls.onStep(fixture.now * MILLI);
    }

    /** How long after a step that came so late a peer is judged that was silent for 2050 ms by then. */
    private long judgedAfter(long gapMillis) {
        fixture.until("heard", () -> fixture.quorum.heardNanos(1) == fixture.now * MILLI);
        fixture.peers[1].beats = false;
        fixture.pass(1_850);
        fixture.now = fixture.quorum.heardNanos(1) / MILLI + 2_050 - gapMillis;
        stalls.begin(fixture.now * MILLI);
        stepAfter(gapMillis);
        fixture.quorum.advance(fixture.now * MILLI);
        return fixture.quorum.inRound() ? 0 : fixture.until("judged", fixture.quorum::inRound);
    }

    @Test
    void shouldJudgeNobodyForTwoStatefileIntervalsAfterItsOwnStall() {
        assertEquals(500, judgedAfter(151));
    }

    @Test
    void shouldJudgeAtOnceWhenItsStepCameWithinThreeTicks() {
        assertEquals(0, judgedAfter(150));
    }

    @Test
    void shouldCountItsOwnLinkAsBadAfterAStallOfMoreThanHalfOfT1() {
        stepAfter(1_000);
        assertEquals(17, link.weight(fixture.now * MILLI, false));
        stepAfter(1_001);
        assertEquals(3, link.weight(fixture.now * MILLI, false));
    }

    @Test
    void shouldTakePacketsAfterAStallOfMoreThanAQuarterOfT1ForAsOldAsTheyMayBe() {
        stepAfter(500);
        assertEquals(fixture.now * MILLI - 100 * MILLI, heardByThePeer());
        long before = fixture.now;
        stepAfter(501);
        assertEquals(before * MILLI - 100 * MILLI, heardByThePeer(), "it may have come right after the last step");
        stalls.onStep((fixture.now + 50) * MILLI);
        fixture.now += 499;
        assertEquals(before * MILLI - 100 * MILLI, heardByThePeer());
        fixture.now += 1;
        assertEquals(fixture.now * MILLI - 100 * MILLI, heardByThePeer(), "by now the socket is drained");
    }

    /** When the peer last heard this host, by a packet of xhad that is taken now and says: 100 ms ago. */
    private long heardByThePeer() {
        HeartbeatMessage beat = new HeartbeatMessage();
        beat.hostIndex = 1;
        beat.sequence = (int) fixture.now;
        beat.currentLiveset = 0b11;
        beat.proposedLiveset = 0b11;
        beat.hbdomain = 0b11;
        beat.sfdomain = 0b11;
        beat.phase = Phase.STARTED.ordinal();
        beat.sinceHeartbeatMillis[0] = 100;
        beat.sr2 = true;
        packets.take(fixture.now * MILLI, beat);
        return lease.heardByAllNanos(fixture.now * MILLI);
    }

    @Test
    void shouldLoseNobodyWhenAllStoodStillForAsLongAsTheirTimeouts() {
        AgentPool pool = new AgentPool(2); // T1 = T2 = 10 s, a pause budget of 1 s
        pool.run(20 * SECOND);
        pool.now += 9_950 * MILLI;
        for (int i = 0; i < 200; i++) {
            pool.run(AgentPool.TICK);
            assertEquals(Phase.STARTED, pool.agents[0].status().phase(), "nobody has had a chance to beat");
            assertEquals(Phase.STARTED, pool.agents[1].status().phase());
        }
        assertTrue(pool.agents[0].status().online());
        assertEquals(List.of(), pool.news(0, PoolEvent.HostRemoved.class));
    }
}
