package dev.liveset.io.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.liveset.PoolConfig.Policy;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.io.HardwareWatchdogConfig;
import dev.liveset.io.WatchdogDoubt;
import dev.liveset.io.machine.SimulatedWatchdogDriver;
import dev.liveset.io.machine.WatchdogExamination;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class PresetChoiceTest {
    private final SimulatedWatchdogDriver driver = new SimulatedWatchdogDriver();

    private List<WatchdogFinding> examine(Timings timings) {
        HardwareWatchdogConfig config =
                HardwareWatchdogConfig.at(Path.of("device")).accepting(WatchdogDoubt.ROUNDED);
        return new WatchdogExamination(config, driver)
                .examine(Duration.ofNanos(timings.watchdogTimeoutNanos()))
                .findings();
    }

    private PresetChoice choose(Policy policy, boolean isOnEtcd, int pathFailoverSeconds) {
        return PresetChoice.of(
                policy,
                isOnEtcd,
                timings -> timings.proof().storageStall().nanos() >= pathFailoverSeconds * 1_000_000_000L,
                this::examine);
    }

    @Test
    void shouldChooseResponsiveForTheUsualMultipathAndWatchdog() {
        assertEquals(new PresetChoice("responsive", ""), choose(Policy.XENSERVER, false, 15));
        assertFalse(driver.running);
        assertEquals(
                TimingPresets.balanced().proof().storageStall(),
                TimingPresets.responsive().proof().storageStall());
    }

    @Test
    void shouldKeepBalancedForStorageThatStallsWithAHost() {
        assertEquals("balanced", choose(Policy.MAJORITY, false, 0).preset());
        assertEquals("balanced", choose(Policy.XENSERVER, true, 0).preset());
    }

    @Test
    void shouldChoosePatientForASlowPathFailoverUnderEitherPolicy() {
        assertEquals("patient", choose(Policy.XENSERVER, false, 30).preset());
        assertEquals("patient", choose(Policy.MAJORITY, false, 30).preset());
    }

    @Test
    void shouldKeepBalancedForAWatchdogThatLacksTheTimeout() {
        PresetChoice expected = new PresetChoice("balanced", "the watchdog cannot be set to 6 s");
        driver.stepSeconds = 4;
        assertEquals(expected, choose(Policy.XENSERVER, false, 0));

        driver.stepSeconds = 1;
        driver.shortestSeconds = 10;
        assertEquals(expected, choose(Policy.XENSERVER, false, 0));
    }

    @Test
    void shouldKeepBalancedForAWatchdogThatCannotBeTested() {
        driver.nowayout = true;
        assertEquals("balanced", choose(Policy.XENSERVER, false, 0).preset());
        assertFalse(driver.running);
    }
}
