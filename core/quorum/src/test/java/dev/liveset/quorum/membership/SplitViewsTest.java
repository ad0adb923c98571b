package dev.liveset.quorum.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.internal.Phase;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When the views of a round are as good as they will get: the network is in parts, and every host says so. */
class SplitViewsTest {
    private static final long ALL = 0b1111;

    private final FaultFixture fixture = new FaultFixture(QuorumPools.pool(4));

    @BeforeEach
    void haveOneLiveset() {
        Arrays.fill(fixture.state.seen.readCurrent, ALL);
    }

    /** Every host hears its own part and reads every host. */
    private static void split(FaultFixture fixture, long... parts) {
        for (long part : parts) {
            for (long rest = part; rest != 0; rest &= rest - 1) {
                int host = HostSet.lowest(rest);
                fixture.saysItSees(host, part, ALL);
                if (host == 0) {
                    fixture.sees(part, ALL);
                }
            }
        }
    }

    @Test
    void shouldBeSettledWhenTheNetworkIsInParts() {
        split(fixture, 0b0111, 0b1000);
        assertTrue(SplitViews.areSettled(fixture.state));
        split(fixture, 0b0011, 0b1100);
        assertTrue(SplitViews.areSettled(fixture.state));
        split(fixture, 0b0001, 0b0010, 0b0100, 0b1000);
        assertTrue(SplitViews.areSettled(fixture.state));
    }

    /** It would find another winner, and both sides would go. */
    @Test
    void shouldNotBeSettledWhileAHostJudgesAnotherLiveset() {
        split(fixture, 0b0111, 0b1000);
        fixture.state.seen.readCurrent[3] = 0b11111;
        assertFalse(SplitViews.areSettled(fixture.state));
    }

    @Test
    void shouldNotBeSettledWhileAHostHasYetToNoticeALoss() {
        split(fixture, 0b0111, 0b1000);
        fixture.saysItSees(3, 0b1100, ALL);
        assertFalse(SplitViews.areSettled(fixture.state), "host 3 still hears host 2");
        split(fixture, 0b0111, 0b1000);
        fixture.saysItSees(1, ALL, ALL);
        assertFalse(SplitViews.areSettled(fixture.state), "host 1 still hears host 3");
        split(fixture, 0b0111, 0b1000);
        fixture.state.seen.heardHbdomain[1] = ALL;
        assertFalse(SplitViews.areSettled(fixture.state), "its last heartbeat says so too");
    }

    @Test
    void shouldBeSettledForWhoIsLateWhenTheOtherPartHasGoneOn() {
        fixture.sees(0b0001, ALL);
        fixture.saysItSees(1, 0b1110, 0b1110);
        fixture.saysItSees(2, 0b1110, 0b1110);
        fixture.saysItSees(3, 0b1110, 0b1110);
        assertFalse(SplitViews.areSettled(fixture.state));
        fixture.says(1, Phase.FH4);
        fixture.says(2, Phase.FH3);
        assertFalse(SplitViews.areSettled(fixture.state), "host 3 may have lost the statefile");
        fixture.says(3, Phase.FH2DONE);
        assertTrue(SplitViews.areSettled(fixture.state));
    }

    @Test
    void shouldNotBeSettledWhenSomebodyHasLostTheStatefile() {
        split(fixture, 0b0111, 0b1000);
        fixture.saysItSees(2, 0b0111, 0b0111);
        assertFalse(SplitViews.areSettled(fixture.state));
        split(fixture, 0b0111, 0b1000);
        fixture.state.sfdomain = 0b0111;
        assertFalse(SplitViews.areSettled(fixture.state), "the whole pool may be about to lose it");
    }

    @Test
    void shouldGiveTheViewsTheirFullTimeBesideAnXhad() {
        FaultFixture beside = new FaultFixture(QuorumPools.pool(4, PoolConfig.Mode.INTEROP));
        split(beside, 0b0111, 0b1000);
        assertFalse(SplitViews.areSettled(beside.state));
        assertEquals(0b0111, beside.state.hbdomain);
    }
}
