package dev.liveset.io;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.fencing.rules.KeptWatchdog;
import dev.liveset.io.machine.SimulatedWatchdogDriver;
import dev.liveset.io.machine.WatchdogExamination;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a hardware watchdog promises for timeouts other than the one that it was drilled or armed with. */
class WatchdogTimeoutsTest {
    private static final long SECOND = 1_000_000_000L;

    @TempDir
    Path directory;

    private SimulatedWatchdogDriver driver = new SimulatedWatchdogDriver();

    /** iTCO on q35 counts in steps of 0.6 s, and resets when its timer ends the second time. */
    private static long itcoMillis(int seconds) {
        return 2 * 600L * (seconds * 10 / 6);
    }

    /** Writes the record in the words of release 0.1.0. */
    private HardwareWatchdogConfig drilled(int seconds, long lastSeenMillis) throws IOException {
        Path record = Files.writeString(
                directory.resolve("drill"),
                "liveset-fire-drill 1\nstate PASSED\ndriver simulated\ntimeout-s " + seconds + "\ndelay-ms "
                        + lastSeenMillis + "\nboot " + new UUID(0, 1) + "\ndetail reset\n");
        return HardwareWatchdogConfig.at(Path.of("device")).provenBy(record);
    }

    private HardwareWatchdogConfig itco(int seconds) throws IOException {
        return drilled(seconds, itcoMillis(seconds) - 50).accepting(WatchdogDoubt.DRILL_LATE);
    }

    private HardwareWatchdog watchdog(HardwareWatchdogConfig config) {
        return new HardwareWatchdog(config, driver, directory.resolve("trigger"), driver::clock, () -> {});
    }

    private static long publishedMillis(HardwareWatchdog watchdog, int seconds) {
        return (watchdog.arm(seconds * SECOND) + watchdog.granularityNanos()) / 1_000_000;
    }

    @Test
    void shouldCoverAWatchdogThatTakesTwiceItsTimeoutWhateverTheDrillsTimeout() throws IOException {
        for (int drill = 2; drill <= 20; drill++) {
            HardwareWatchdog watchdog = watchdog(itco(drill));
            for (int pool : new int[] {3, drill - 1, drill, drill + 1, 16, 30, 85}) {
                assertTrue(publishedMillis(watchdog, pool) >= itcoMillis(pool), drill + " s for " + pool + " s");
                watchdog.disarm();
            }
        }
    }

    @Test
    void shouldCoverASlowTimerThatPassedItsDrillAsPunctual() throws IOException {
        assertTrue(publishedMillis(watchdog(drilled(10, 10_850)), 85) >= 85 * 1_090);
    }

    @Test
    void shouldAddNothingForAPunctualWatchdog() throws IOException {
        assertEquals(86_000, publishedMillis(watchdog(drilled(10, 9_980)), 85));
    }

    @Test
    void shouldCountTheLatenessTwiceWithoutAHolder() throws IOException {
        driver.holders = false;
        assertTrue(publishedMillis(watchdog(itco(10)), 16) >= 2 * itcoMillis(16));
    }

    @Test
    void shouldResumeARunningWatchdogWithTheLatenessOfThePoolsTimeout() throws IOException {
        HardwareWatchdog next = successorOfAStarvingHost();
        assertTrue(next.takeUp(30 * SECOND));
        assertTrue(30_000 + next.granularityNanos() / 1_000_000 >= itcoMillis(30));
        next.feed(driver.nowNanos + 30 * SECOND);
        assertEquals(30, driver.timeoutSeconds);
    }

    @Test
    void shouldUseThePoolsNewTimeoutOnAHandleThatStaysOpen() throws IOException {
        HardwareWatchdog device = watchdog(itco(10));
        KeptWatchdog kept = new KeptWatchdog(() -> device);
        kept.lend().arm(10 * SECOND);
        kept.close();

        assertTrue(kept.lend().takeUp(30 * SECOND));
        kept.feed(driver.nowNanos + 30 * SECOND);

        assertEquals(30, driver.timeoutSeconds);
        assertTrue(30_000 + kept.granularityNanos() / 1_000_000 >= itcoMillis(30));
    }

    @Test
    void shouldKeepThePublishedLatenessWhenResumedWithoutThePoolsTimeout() throws IOException {
        HardwareWatchdog next = successorOfAStarvingHost();
        assertTrue(next.takeUp());
        long publishedMillis = 30_000 + next.granularityNanos() / 1_000_000;
        for (int i = 0; i < 3; i++, driver.nowNanos += SECOND) {
            next.feed(driver.nowNanos + 30 * SECOND);
            assertEquals(19, driver.firesInSeconds());
            assertTrue(itcoMillis(driver.timeoutSeconds) <= publishedMillis);
        }
    }

    @Test
    void shouldUseTheWholeTimeoutAgainAfterALateFirstFeed() throws IOException {
        long poolNanos = 6_500_000_000L;
        watchdog(drilled(20, 19_980)).arm(poolNanos);
        driver.killFeeder();
        HardwareWatchdog next = watchdog(drilled(20, 19_980));
        assertTrue(next.takeUp(poolNanos));

        for (int seconds : new int[] {2, 5, 6, 4, 6}) {
            next.feed(driver.nowNanos + seconds * SECOND + SECOND / 4);
            assertEquals(seconds, driver.firesInSeconds());
        }
    }

    @Test
    void shouldUseTheWholeNewTimeoutOnAHandleThatStaysOpen() throws IOException {
        HardwareWatchdog device = watchdog(drilled(20, 19_980));
        device.arm(6 * SECOND);
        assertFalse(device.takeUp(16 * SECOND));

        device.feed(driver.nowNanos + 9 * SECOND);
        device.feed(driver.nowNanos + 16 * SECOND);

        assertEquals(16, driver.firesInSeconds());
    }

    private HardwareWatchdog successorOfAStarvingHost() throws IOException {
        HardwareWatchdog former = watchdog(itco(10));
        former.arm(30 * SECOND);
        former.feed(driver.nowNanos + 8 * SECOND);
        driver.killFeeder();
        return watchdog(itco(10));
    }

    @Test
    void shouldShowTheLatenessAtThePoolsTimeoutInTheProof() throws IOException {
        String report = new WatchdogExamination(itco(10), driver)
                .examine(Duration.ofSeconds(16))
                .report();
        assertTrue(report.contains("with a timeout of 16 s it may fire 16.32 s late"), report);
    }

    @Test
    void shouldNeitherStartNorFeedTheTimerInADryRun() throws IOException {
        HardwareWatchdog watchdog = watchdog(drilled(10, 10_000));
        watchdog.checkTimeout(16 * SECOND);
        assertFalse(driver.running);
        watchdog.arm(16 * SECOND);
        driver.nowNanos += 5 * SECOND;
        watchdog.checkTimeout(85 * SECOND);
        watchdog.checkTimeout(3 * SECOND);
        assertThrows(LivesetException.class, () -> watchdog.checkTimeout(SECOND / 2));
        assertEquals(11, driver.firesInSeconds());
    }

    @Test
    void shouldRefuseInADryRunWhatTheDrillNoLongerProves() throws IOException {
        HardwareWatchdog watchdog = watchdog(drilled(10, 10_000));
        watchdog.arm(16 * SECOND);
        Files.delete(directory.resolve("drill"));
        String refusal = assertThrows(LivesetException.class, () -> watchdog.checkTimeout(16 * SECOND))
                .getMessage();
        assertTrue(refusal.contains("UNDRILLED"), refusal);
    }

    @Test
    void shouldAnswerInADryRunAsArmingDoesForADriverWithLimits() throws IOException {
        HardwareWatchdogConfig strict = drilled(10, 10_000);
        for (HardwareWatchdogConfig config :
                new HardwareWatchdogConfig[] {strict, strict.accepting(WatchdogDoubt.ROUNDED)}) {
            for (int seconds : new int[] {1, 2, 3, 12, 16, 17, 60}) {
                driver = new SimulatedWatchdogDriver();
                driver.publishesLimits = true;
                driver.shortestSeconds = 3;
                driver.longestSeconds = 16;
                HardwareWatchdog watchdog = watchdog(config);
                watchdog.arm(16 * SECOND);
                long nanos = seconds * SECOND;
                boolean predicted = succeeds(() -> watchdog.checkTimeout(nanos));
                watchdog.disarm();
                assertEquals(succeeds(() -> watchdog.arm(nanos)), predicted, seconds + " s");
            }
        }
    }

    @Test
    void shouldRefuseInADryRunWhatARoundingOrFixedTimerCannotCount() throws IOException {
        driver.stepSeconds = 8;
        HardwareWatchdog rounding = watchdog(drilled(8, 8_000));
        rounding.arm(32 * SECOND);
        assertTrue(succeeds(() -> rounding.checkTimeout(16 * SECOND)));
        assertFalse(succeeds(() -> rounding.checkTimeout(20 * SECOND)));
        assertFalse(succeeds(() -> rounding.checkTimeout(3 * SECOND)));
        assertFalse(succeeds(() -> rounding.checkTimeout(85 * SECOND)));

        driver = new SimulatedWatchdogDriver();
        driver.settable = false;
        HardwareWatchdog fixed = watchdog(drilled(60, 60_000).accepting(WatchdogDoubt.ROUNDED));
        fixed.arm(85 * SECOND);
        assertTrue(succeeds(() -> fixed.checkTimeout(80 * SECOND)));
        assertFalse(succeeds(() -> fixed.checkTimeout(60 * SECOND)));
    }

    private static boolean succeeds(Runnable call) {
        try {
            call.run();
            return true;
        } catch (LivesetException e) {
            return false;
        }
    }
}
