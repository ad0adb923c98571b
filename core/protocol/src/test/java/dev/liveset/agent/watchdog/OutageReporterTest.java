package dev.liveset.agent.watchdog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.FateLink;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.quorum.membership.QuorumFixture;
import dev.liveset.recovery.table.PoolNews;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An approach to a limit is told once, with what was slow. Host 0 of two, T1 = T2 = 2 s, t1 = 250 ms. */
class OutageReporterTest {
    private static final long MILLI = 1_000_000L;

    private final QuorumFixture fixture = QuorumFixture.online(2, 0);
    private final OutageReporter outages = new OutageReporter(
            new AgentConfig(fixture.pool, 0, 100, true, null, 0, 0, 0, 0, null, false, new FateLink(0, 0)),
            fixture.quorum);

    /** Host 1 is heard again after such a silence. */
    private void hearsAfter(long millis) {
        fixture.until("heard", () -> fixture.quorum.heardNanos(1) == fixture.now * MILLI);
        outages.onHeard(fixture.now * MILLI, 1, (fixture.now - millis) * MILLI);
    }

    /** What is told as soon as every peer had the time to be heard again. */
    private List<PoolNews> told() {
        fixture.pass(550);
        List<Effect> effects = new ArrayList<>();
        outages.tell(fixture.now * MILLI, effects);
        return effects.stream()
                .map(effect -> ((PoolEvent.Warning) ((Effect.Notify) effect).event()).news())
                .toList();
    }

    private void tells(int host, String cause) {
        List<PoolNews> told = told();
        assertEquals(1, told.size());
        PoolNews.LimitNear near = (PoolNews.LimitNear) told.get(0);
        assertEquals(host, near.host());
        assertTrue(near.sentence().contains(cause), near.sentence());
    }

    @Test
    void shouldTellOfPacketsThatWereMissingForMoreThanHalfOfT1() {
        hearsAfter(1_000);
        assertEquals(List.of(), told());
        hearsAfter(1_001);
        tells(
                1,
                "Packets of host host1 were missing for more than half of the 2 s after which a host is lost. Check the"
                        + " network between the two.");
    }

    @Test
    void shouldTellWhetherTheHostStoodStill() {
        fixture.until("heard", () -> fixture.quorum.heardNanos(1) == fixture.now * MILLI);
        fixture.crash(1);
        fixture.pass(1_500);
        fixture.peers[1].beats = true;
        hearsAfter(1_550);
        tells(1, "Check that host");
    }

    @Test
    void shouldTellOfItsOwnNetworkWhenSeveralHostsWereMissing() {
        QuorumFixture three = QuorumFixture.online(3, 0);
        OutageReporter own = new OutageReporter(
                new AgentConfig(three.pool, 0, 100, true, null, 0, 0, 0, 0, null, false, new FateLink(0, 0)),
                three.quorum);
        for (int host = 1; host <= 2; host++) {
            own.onHeard(three.quorum.heardNanos(host), host, three.quorum.heardNanos(host) - 1_500 * MILLI);
        }
        List<Effect> effects = new ArrayList<>();
        own.tell((three.now + 501) * MILLI, effects);
        assertEquals(1, effects.size());
        PoolNews.LimitNear near =
                (PoolNews.LimitNear) ((PoolEvent.Warning) ((Effect.Notify) effects.get(0)).event()).news();
        assertEquals(0, near.host());
        assertTrue(near.sentence().startsWith("Packets of 2 hosts"), near.sentence());
    }

    @Test
    void shouldTellTheSameOnceAnHour() {
        hearsAfter(1_500);
        assertEquals(1, told().size());
        hearsAfter(1_500);
        assertEquals(List.of(), told());
        fixture.now += 1_800_000;
        hearsAfter(1_500);
        assertEquals(List.of(), told());
        fixture.now += 1_800_000;
        hearsAfter(1_500);
        assertEquals(1, told().size(), "a trouble that goes on is not forgotten");
    }

    @Test
    void shouldTellOfOwnWritesThatWereMissingForMoreThanHalfOfT2() {
        outages.onReadBack(fixture.now * MILLI, fixture.now * MILLI);
        long began = fixture.now * MILLI;
        fixture.pass(1_000);
        outages.onReadBack(began + 1_000 * MILLI, began + 900 * MILLI);
        assertEquals(List.of(), told());
        fixture.pass(1_000);
        outages.onReadBack(began + 1_901 * MILLI, began + 1_800 * MILLI);
        tells(0, "The statefile did not answer this host");
    }

    @Test
    void shouldNotBlameTheNetworkForAStallOfThisHost() {
        outages.onStall(fixture.now * MILLI);
        hearsAfter(1_500);
        assertEquals(List.of(), told());
    }
}
