package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.recovery.CommandResult;
import java.time.Duration;
import java.time.Instant;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ResponsiveTimingsTest {
    private TestPool pool;

    @AfterEach
    void close() {
        pool.close();
    }

    private UUID start(Timings timings, String home) {
        pool = TestPool.of(SimPools.withTimings(3, timings), SimSettings.calm())
                .eachHost((host, member) -> member.vms(host.hypervisor(), 8192));
        return pool.startVm("db", home);
    }

    @ParameterizedTest
    @ValueSource(strings = {"h1", "h2", "h3"})
    void shouldRestartAVmWithinNineSeconds(String home) {
        UUID vm = start(TimingPresets.responsive(), home);
        Instant cut = pool.run(Duration.ofSeconds(5)).now();
        pool.play("power-off " + home).runUntil(() -> pool.bootsOf(vm) == 2);
        Duration failover = Duration.between(cut, pool.now());
        assertTrue(failover.toMillis() < 9_000, failover::toString);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "freeze h2 for 4.5",
                "cut-network h2 for 5",
                "hang-storage h2 for 21",
                "hang-all-storage for 120",
                "mute-switch for 60"
            })
    void shouldSurviveWhatTheManualStates(String fault) {
        UUID vm = start(TimingPresets.responsive(), "h2");
        pool.play(fault).run(Duration.ofSeconds(150));
        assertNobodyWasReset(vm);
    }

    private void assertNobodyWasReset(UUID vm) {
        assertEquals(1, pool.bootsOf(vm));
        assertEquals(0, pool.hosts().stream().mapToInt(TestHost::fences).sum());
    }

    private CommandResult take(String timings) {
        return pool.await(pool.member("h1").operations().setPool("timings", timings));
    }

    private void assertRefused(String timings) {
        CommandResult result = take(timings);
        assertEquals(CommandResult.Status.REFUSED, result.status());
        assertTrue(result.sentence().contains("Host h3 last ran a release before 0.8.0"), result::sentence);
    }

    @Test
    void shouldBeRefusedUntilTheLastHostIsUpgraded() {
        UUID vm = start(TimingPresets.balanced(), "h2");
        pool.play("older-release h3 for 120", "1 reset h3").run(Duration.ofSeconds(90));
        assertRefused("responsive");
        assertRefused("fast");

        pool.play("power-off h3 for 60").run(Duration.ofSeconds(40));
        assertRefused("responsive");

        pool.run(Duration.ofSeconds(90));
        take("responsive").orThrow();
        assertEquals(
                TimingPresets.responsive().watchdogTimeoutNanos(),
                pool.member("h1").config().timings().watchdogTimeoutNanos());
        assertEquals(1, pool.bootsOf(vm));
    }

    @Test
    void shouldLetAMixedPoolTakeTimingsThatAnOlderReleaseUnderstands() {
        start(TimingPresets.balanced(), "h2");
        pool.play("older-release h3 for 900", "1 reset h3").run(Duration.ofSeconds(90));
        pool.play("power-off h3").run(Duration.ofSeconds(40));
        assertRefused("responsive");
        take("patient").orThrow();
    }
}
