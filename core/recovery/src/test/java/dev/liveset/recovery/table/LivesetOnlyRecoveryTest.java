package dev.liveset.recovery.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.VmId;
import dev.liveset.recovery.CommandResult;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Rule E10. */
class LivesetOnlyRecoveryTest {
    @Test
    void shouldTellOnceOfASilentHostThatItNeverHadInItsLiveset() {
        RecoveryFixture fixture = new RecoveryFixture(0, 5, false, RecoveryRules.ALL);
        LivesetOnlyRecovery recovery = new LivesetOnlyRecovery(new RecoverySettings(
                0,
                List.of("a", "b", "c", "d", "e"),
                1,
                0,
                1,
                0,
                1,
                false,
                true,
                false,
                0,
                0,
                new HighWaterMark(),
                MonitoringSettings.DEFAULTS));
        fixture.view.online = true;
        fixture.view.statefileUsable = true;
        fixture.view.liveset = 0b00011;
        fixture.view.vacant = 0b10000;
        fixture.view.silentHosts = 0;
        recovery.advance(fixture.view, fixture);
        assertEquals(List.of(), fixture.news, "no silence is proven yet");

        fixture.view.liveset = 0b00001;
        fixture.view.silentHosts = 0b10110;
        recovery.advance(fixture.view, fixture);
        assertEquals(List.of(), fixture.news, "the other members may know of a later incarnation");

        fixture.view.nowNanos += fixture.view.timings.statefileTimeoutNanos() + 1;
        new LivesetOnlyRecovery(0).advance(fixture.view, fixture);
        recovery.advance(fixture.view, fixture);
        recovery.advance(fixture.view, fixture);
        assertEquals(1, fixture.news.size(), fixture.news::toString);
        assertEquals(
                2,
                assertInstanceOf(PoolNews.FoundDead.class, fixture.news.get(0)).host());
    }

    @Test
    void shouldJoinAndLeaveFreelyAndRefuseCommands() {
        LivesetOnlyRecovery recovery = new LivesetOnlyRecovery(1);
        RecoveryFixture fixture = new RecoveryFixture(1, 2, false, RecoveryRules.ALL);
        assertTrue(recovery.readyToJoin());
        assertTrue(recovery.durablyDisarmed());
        recovery.onCommand(7, new PoolCommand.StartVm(new VmId(0, 1), -1), fixture.view, fixture);
        assertEquals(CommandResult.Status.REFUSED, fixture.answers.get(7L).status());
        assertTrue(fixture.starts.isEmpty());
        assertEquals(List.of(), recovery.manifest().claims());
        assertEquals(PoolTable.EMPTY, recovery.table());
        assertEquals(-1, recovery.planExistsFor(), "it makes no promise");
    }
}
