package dev.liveset.io;

import static dev.liveset.io.HostProcesses.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.contract.WatchdogContract;
import dev.liveset.io.machine.LinuxWatchdogDevice;
import dev.liveset.io.machine.LinuxWatchdogOpener;
import dev.liveset.io.machine.SimulatedWatchdogDriver;
import dev.liveset.io.machine.WatchdogDevice;
import dev.liveset.io.probe.WatchdogFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HardwareWatchdogTest extends WatchdogContract {
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = 1_000_000L;

    @TempDir
    Path directory;

    private final SimulatedWatchdogDriver driver = new SimulatedWatchdogDriver();
    private Path resetTrigger;
    private final HardwareWatchdogConfig trusted = HardwareWatchdogConfig.at(Path.of("/dev/watchdog"))
            .accepting(WatchdogDoubt.UNDRILLED, WatchdogDoubt.ROUNDED);
    private HardwareWatchdog watchdog;
    private int reboots;

    @BeforeEach
    void createTrigger() throws IOException {
        resetTrigger = Files.createFile(directory.resolve("trigger"));
        watchdog = watchdog(trusted);
    }

    private HardwareWatchdog watchdog(HardwareWatchdogConfig config) {
        return new HardwareWatchdog(config, driver, resetTrigger, driver::clock, () -> reboots++);
    }

    @Override
    protected HardwareWatchdog open() {
        return watchdog(trusted);
    }

    @Override
    protected boolean hasFired() throws IOException {
        return driver.running && driver.firesInSeconds() <= 0 || Files.size(resetTrigger) > 0;
    }

    @Override
    protected boolean supportsTakeUp() {
        return true;
    }

    @Override
    protected Duration timeout() {
        return Duration.ofSeconds(20);
    }

    @Override
    protected Duration detectionDelay() {
        return Duration.ZERO;
    }

    @Override
    protected long nanoTime() {
        return driver.nowNanos;
    }

    @Override
    protected void pass(long nanos) {
        driver.nowNanos += nanos;
    }

    /** A deadline this far from now. */
    private long in(long nanos) {
        return driver.nowNanos + nanos;
    }

    @Test
    void shouldNotStartTheTimerBeforeItIsArmed() {
        assertFalse(driver.running);
        assertEquals(20 * SECOND, watchdog.arm(20 * SECOND));
        assertTrue(driver.running);
        assertEquals(20, driver.firesInSeconds());
        assertTrue(watchdog.guaranteesAllVms());
    }

    @Test
    void shouldTakeTheNextShorterWholeSecond() {
        assertEquals(20 * SECOND, watchdog.arm(20 * SECOND + 900_000_000L));
        watchdog.feed(in(19 * SECOND + 999_999_999L));
        assertEquals(19, driver.firesInSeconds());
    }

    @Test
    void shouldNeverRunLongerThanAskedWhenTheDriverRoundsUp() {
        driver.stepSeconds = 8;
        assertEquals(16 * SECOND, watchdog.arm(20 * SECOND));
        watchdog.feed(in(15 * SECOND));
        assertEquals(8, driver.firesInSeconds());
        watchdog.feed(in(20 * SECOND));
        assertEquals(16, driver.firesInSeconds());
    }

    @Test
    void shouldRefuseADeviceWhoseOnlyTimeoutIsTooLongAndStopItAgain() {
        driver.settable = false;
        LivesetException e = assertThrows(LivesetException.class, () -> watchdog.arm(20 * SECOND));
        assertEquals(Code.WATCHDOG_ERROR, e.code());
        assertTrue(e.getMessage().contains("longer watchdog timeouts"), e::getMessage);
        assertFalse(driver.running);
        assertFalse(driver.open);
    }

    @Test
    void shouldServeAFixedTimeoutThatIsShortEnough() {
        driver.settable = false;
        driver.timeoutSeconds = 15;
        assertEquals(15 * SECOND, watchdog.arm(20 * SECOND));
        driver.nowNanos += 5 * SECOND;
        watchdog.feed(in(14 * SECOND)); // Feeding would give it 15: the timer is left as it is.
        assertEquals(10, driver.firesInSeconds());
        watchdog.feed(in(16 * SECOND));
        assertEquals(15, driver.firesInSeconds());
    }

    @Test
    void shouldBringTheResetNearerButNeverFurtherAwayWhenTheLimitIsShorterThanTheDeviceCan() {
        watchdog.arm(20 * SECOND);
        watchdog.feed(in(SECOND / 2));
        assertEquals(5, driver.firesInSeconds());
        driver.nowNanos += 3 * SECOND;
        watchdog.feed(in(SECOND));
        assertEquals(2, driver.firesInSeconds());
    }

    @Test
    void shouldTakeUpTheTimerOfAFormerProcessWithoutFeedingIt() {
        watchdog.arm(20 * SECOND);
        driver.nowNanos += 5 * SECOND;
        driver.killFeeder();
        driver.nowNanos += 3 * SECOND;
        assertEquals(12, driver.firesInSeconds());
        HardwareWatchdog next = watchdog(trusted);
        assertTrue(next.takeUp());
        assertEquals(12, driver.firesInSeconds(), "nothing was fed");
        assertTrue(driver.isHeld());
        next.feed(in(18 * SECOND + 1));
        assertEquals(18, driver.firesInSeconds());
        driver.nowNanos += 2 * SECOND;
        next.feed(in(18 * SECOND));
        assertEquals(18, driver.firesInSeconds());
        next.disarm();
        assertFalse(driver.running);
    }

    @Test
    void shouldNotTakeUpWhatNobodyLeft() {
        assertFalse(watchdog.takeUp());
        assertFalse(driver.running);
        watchdog.arm(20 * SECOND);
        assertFalse(watchdog.takeUp(), "it has its own");
        driver.killHolder();
        driver.killFeeder();
        double left = driver.firesInSeconds();
        assertFalse(watchdog(trusted).takeUp(), "nothing holds the file, so the kernel has fed the timer once more");
        assertEquals(left, driver.firesInSeconds());
    }

    @Test
    void shouldChangeNothingWhenADamagedDrillRecordKeepsItFromTakingUp() throws IOException {
        watchdog.arm(20 * SECOND);
        driver.killFeeder();
        Path record = Files.writeString(directory.resolve("drill"), "no record");
        HardwareWatchdog next = watchdog(new HardwareWatchdogConfig(
                trusted.device(), Optional.of(record), trusted.accepted(), trusted.pretimeout()));
        assertFalse(next.takeUp());
        Files.delete(record);
        assertTrue(next.takeUp());
    }

    @Test
    void shouldLetATimerThatWasTakenUpEndWhenTheHostIsFencedAtOnce() {
        watchdog.arm(20 * SECOND);
        driver.killFeeder();
        HardwareWatchdog next = watchdog(trusted);
        assertTrue(next.takeUp());
        assertEquals(in(21 * SECOND), next.feedLast(in(SECOND)));
        next.feed(in(20 * SECOND));
        driver.nowNanos += SECOND;
        next.reset("fenced");
        assertEquals(19, driver.firesInSeconds());
    }

    @Test
    void shouldSetTheDeadlineAgainAfterAPauseInTheMiddleOfAFeed() {
        watchdog.arm(20 * SECOND);
        driver.nowNanos += SECOND;
        driver.pauseNanos = 4 * SECOND;
        watchdog.feed(in(20 * SECOND + 1));
        assertEquals(16, driver.firesInSeconds());
    }

    @Test
    void shouldLeaveTheTimerAloneWhenTheDeadlineIsOver() {
        watchdog.arm(20 * SECOND);
        long deadline = in(10 * SECOND);
        driver.nowNanos += 17 * SECOND;
        watchdog.feed(deadline);
        assertEquals(3, driver.firesInSeconds());
    }

    @Test
    void shouldResetAtOnceWhenAPauseMadeAFeedTooLateToBeTakenBack() throws IOException {
        watchdog.arm(20 * SECOND);
        driver.nowNanos += 2 * SECOND;
        long deadline = in(19 * SECOND);
        driver.pauseNanos = 17 * SECOND;
        watchdog.feed(deadline);
        assertEquals("b", Files.readString(resetTrigger));
        assertEquals(5, driver.firesInSeconds());
    }

    @Test
    @Tag("slow")
    void shouldNeverFireAfterTheLatestDeadlineWhereverThePausesFall() throws IOException {
        Random random = new Random(42);
        for (int life = 0; life < 2_000; life++) {
            driver.running = false;
            HardwareWatchdog anew = watchdog(trusted);
            Files.writeString(resetTrigger, "");
            anew.arm(20 * SECOND);
            long latest = driver.nowNanos + 20 * SECOND;
            boolean reset = false;
            for (int feed = 0; feed < 20 && !reset && driver.firesInSeconds() > 0; feed++) {
                latest = Math.max(latest, in(random.nextInt(12) * SECOND + random.nextInt(1_000_000_000)));
                long asked = random.nextInt(5) == 0 ? latest - random.nextInt(8) * SECOND : latest;
                driver.nowNanos += random.nextInt(3) * SECOND + random.nextInt(1_000_000_000);
                driver.pauseNanos = random.nextInt(3) == 0 ? random.nextInt(15) * SECOND : 0;
                anew.feed(asked);
                reset = Files.size(resetTrigger) > 0;
                long firesAt = driver.nowNanos + (long) (driver.firesInSeconds() * SECOND);
                assertTrue(reset || firesAt <= latest, "life " + life + ", feed " + feed);
            }
            if (!reset && driver.firesInSeconds() > 0) {
                driver.pauseNanos = random.nextInt(3) == 0 ? random.nextInt(15) * SECOND : 0;
                long told = anew.feedLast(in(random.nextInt(12) * SECOND + random.nextInt(1_000_000_000)));
                long firesAt = driver.nowNanos + (long) (driver.firesInSeconds() * SECOND);
                assertTrue(Files.size(resetTrigger) > 0 || firesAt <= latest, "life " + life + ", last feed");
                assertTrue(firesAt <= told, "life " + life + ", told of the last feed");
            }
            driver.killHolder();
        }
    }

    @Test
    void shouldRefuseAFixedTimeoutThatLeavesNoRoomForFeeding() {
        driver.settable = false;
        driver.timeoutSeconds = 20;
        assertThrows(LivesetException.class, () -> watchdog.arm(20 * SECOND));
        assertFalse(driver.running);
    }

    @Test
    void shouldNotBeFedByTheDeathOfTheProcessThatFeedsIt() {
        watchdog.arm(20 * SECOND);
        driver.nowNanos += 18 * SECOND;
        driver.killFeeder();
        assertEquals(2, driver.firesInSeconds());
        assertEquals(SECOND, watchdog.granularityNanos());
    }

    @Test
    void shouldStopWithItsHolderAndStartWithAnother() {
        driver.disableWorks = false; // Then the last close stops it, so the holder must be gone before.
        for (int cycle = 1; cycle <= 3; cycle++) {
            assertEquals(20 * SECOND, watchdog.arm(20 * SECOND));
            assertTrue(driver.isHeld());
            watchdog.disarm();
            assertFalse(driver.running);
            assertFalse(driver.isHeld());
            assertEquals(cycle, driver.started.get());
        }
    }

    @Test
    void shouldKeepItsHolderWhenItCannotBeStopped() {
        driver.nowayout = true;
        watchdog.arm(20 * SECOND);
        assertThrows(LivesetException.class, watchdog::disarm);
        assertTrue(driver.isHeld());
        assertEquals(1, driver.started.get());
    }

    @Test
    @Tag("slow")
    void shouldReplaceAHolderThatWasKilledAndTellIt() {
        watchdog.arm(20 * SECOND);
        assertEquals(List.of(WatchdogDoubt.UNDRILLED), doubts());
        driver.killHolder();
        eventually("another is started", () -> driver.started.get() == 2);
        assertTrue(driver.isHeld());
        assertEquals(List.of(WatchdogDoubt.UNDRILLED, WatchdogDoubt.HOLDER_KILLED), doubts());
        watchdog.disarm();
    }

    @Test
    @Tag("slow")
    void shouldFireInTimeWhenItsHolderWasKilledAndCannotBeReplaced() {
        watchdog.arm(20 * SECOND);
        driver.holders = false;
        driver.killHolder();
        eventually("it is told", () -> doubts().contains(WatchdogDoubt.NO_HOLDER));
        driver.nowNanos += SECOND;
        long limit = in(20 * SECOND);
        watchdog.feed(limit);
        assertEquals(10, driver.firesInSeconds());
        driver.nowNanos += 9 * SECOND;
        driver.killFeeder();
        assertTrue(in((long) (driver.firesInSeconds() * SECOND)) <= limit);
        assertEquals(SECOND, watchdog.granularityNanos());
    }

    @Test
    void shouldCountTheTimeoutOnceMoreWhereTheFileIsClosedWithThisProcess() {
        driver.holders = false;
        watchdog.arm(20 * SECOND);
        assertEquals(21 * SECOND, watchdog.granularityNanos());
        assertEquals(List.of(WatchdogDoubt.UNDRILLED, WatchdogDoubt.NO_HOLDER), doubts());
        long latest = in(20 * SECOND) + watchdog.granularityNanos();
        driver.nowNanos += 19 * SECOND;
        driver.killFeeder();
        assertTrue(in((long) (driver.firesInSeconds() * SECOND)) <= latest);
    }

    @Test
    @Tag("slow")
    void shouldGoOnTellingOfTheLongerWaitWhenAHolderComesOnlyLater() {
        driver.holders = false;
        watchdog.arm(20 * SECOND);
        driver.holders = true;
        eventually("a holder is started", driver::isHeld);
        assertEquals(21 * SECOND, watchdog.granularityNanos());
        assertEquals(List.of(WatchdogDoubt.UNDRILLED, WatchdogDoubt.NO_HOLDER), doubts());
        watchdog.disarm();
    }

    @Test
    void shouldNotRelyOnAHolderThatMayDieWithThisProcess() {
        driver.weakness = "it lives in the same container";
        watchdog.arm(20 * SECOND);
        assertEquals(21 * SECOND, watchdog.granularityNanos());
        assertTrue(watchdog.findings().get(1).sentence().endsWith("the same container"));
    }

    private List<WatchdogDoubt> doubts() {
        return watchdog.findings().stream().map(WatchdogFinding::doubt).toList();
    }

    @Test
    void shouldNotBringTheResetNearerThanItMustWhenItIsFedAgain() {
        watchdog.arm(20 * SECOND);
        long limit = in(6 * SECOND + MILLI);
        watchdog.feed(limit);
        assertEquals(6, driver.firesInSeconds());
        driver.nowNanos += 2 * MILLI;
        watchdog.feed(limit); // Five whole seconds from now would end earlier.
        assertEquals(5.998, driver.firesInSeconds());
        driver.nowNanos += SECOND;
        watchdog.feed(limit + SECOND);
        assertEquals(5, driver.firesInSeconds());
    }

    @Test
    void shouldNotTakeTheNextShorterStepWhileTheTimerEndsLater() {
        driver.stepSeconds = 10;
        watchdog.arm(20 * SECOND);
        driver.nowNanos += SECOND;
        watchdog.feed(in(19 * SECOND + SECOND / 2));
        assertEquals(19, driver.firesInSeconds());
        driver.nowNanos += 11 * SECOND;
        watchdog.feed(in(19 * SECOND));
        assertEquals(10, driver.firesInSeconds());
    }

    @Test
    void shouldFireSoonAfterTheLastFeedAndNotBeFedAgain() {
        watchdog.arm(20 * SECOND);
        long wished = in(2 * SECOND + SECOND / 2);
        assertEquals(in(3 * SECOND) + SECOND, watchdog.feedLast(wished));
        assertEquals(3, driver.firesInSeconds());
        driver.nowNanos += SECOND;
        watchdog.feed(in(20 * SECOND));
        assertEquals(2, driver.firesInSeconds());
        assertEquals(in(2 * SECOND) + SECOND, watchdog.feedLast(in(10 * SECOND)));
        assertEquals(2, driver.firesInSeconds());
        watchdog.disarm();
        watchdog.arm(20 * SECOND);
        driver.nowNanos += SECOND;
        watchdog.feed(in(20 * SECOND));
        assertEquals(20, driver.firesInSeconds());
    }

    @Test
    void shouldTakeTheShortestThatTheDeviceHasForTheLastFeed() {
        driver.shortestSeconds = 3;
        watchdog.arm(20 * SECOND);
        assertEquals(in(3 * SECOND) + SECOND, watchdog.feedLast(in(SECOND)));
        assertEquals(3, driver.firesInSeconds());
    }

    @Test
    void shouldNotFireLaterForTheLastFeedThanItWasEverTold() throws IOException {
        watchdog.arm(20 * SECOND);
        driver.nowNanos += 18 * SECOND;
        assertEquals(in(2 * SECOND) + SECOND, watchdog.feedLast(in(3_000_000_000L * SECOND)));
        assertEquals(2, driver.firesInSeconds());
        assertEquals("", Files.readString(resetTrigger));
    }

    @Test
    void shouldTellOfTheLastFeedThatTheEndOfThisProcessMayFeedItOnceMore() {
        driver.holders = false;
        watchdog.arm(20 * SECOND);
        long latest = watchdog.feedLast(in(3 * SECOND));
        driver.nowNanos += 2 * SECOND;
        driver.killFeeder();
        assertEquals(3, driver.firesInSeconds());
        assertTrue(in(3 * SECOND) <= latest);
        assertTrue(latest < in(6 * SECOND), "a whole timeout is counted");
    }

    @Test
    void shouldStopByTheMagicCloseWhereTheDriverKnowsNoOtherWay() {
        driver.disableWorks = false;
        watchdog.arm(20 * SECOND);
        watchdog.disarm();
        assertFalse(driver.running);
    }

    @Test
    void shouldSayThatItCannotBeDisarmedAndGoOnBeingFed() {
        driver.nowayout = true;
        watchdog.arm(20 * SECOND);
        LivesetException e = assertThrows(LivesetException.class, watchdog::disarm);
        assertTrue(e.getMessage().contains("nowayout"), e::getMessage);
        assertTrue(driver.open);
        driver.nowNanos += 5 * SECOND;
        watchdog.feed(in(20 * SECOND));
        assertEquals(20, driver.firesInSeconds());
    }

    @Test
    void shouldSayThatAMachineWillBeResetWhenItsTimerFailsAndDoesNotStop() {
        driver.nowayout = true;
        driver.settable = false;
        LivesetException e = assertThrows(LivesetException.class, () -> watchdog.arm(20 * SECOND));
        assertTrue(e.getMessage().contains("will be reset"), e::getMessage);
    }

    @Test
    void shouldNoticeADriverThatChangesItsMind() {
        watchdog.arm(20 * SECOND);
        driver.stepSeconds = 7;
        assertThrows(LivesetException.class, () -> watchdog.feed(in(18 * SECOND)));
    }

    @Test
    void shouldAskTheKernelForAResetAndShortenTheTimer() throws IOException {
        watchdog.arm(20 * SECOND);
        watchdog.reset("lost the statefile");
        assertEquals("b", Files.readString(resetTrigger));
        assertEquals(5, driver.firesInSeconds());
        assertTrue(driver.running);
    }

    @Test
    void shouldTellWhetherItCausedTheLastReset() {
        assertThrows(IllegalStateException.class, watchdog::causedLastReset);
        watchdog.arm(20 * SECOND);
        assertFalse(watchdog.causedLastReset());
        driver.bootStatus = WatchdogDevice.CARDRESET | 1;
        assertTrue(watchdog.causedLastReset());
    }

    @Test
    void shouldLeaveAWatchdogAloneThatSomebodyElseUses() {
        driver.busy = true;
        assertThrows(LivesetException.class, () -> watchdog.arm(20 * SECOND));
        assertFalse(driver.running);
        assertThrows(IllegalStateException.class, () -> watchdog.feed(in(20 * SECOND)));
    }

    @Test
    void shouldTellWhatIsNoWatchdog() {
        LivesetException wrong =
                assertThrows(LivesetException.class, () -> LinuxWatchdogDevice.open(Path.of("/dev/null")));
        assertTrue(wrong.getMessage().contains("is not a watchdog"), wrong::getMessage);
        LivesetException missing =
                assertThrows(LivesetException.class, () -> LinuxWatchdogDevice.open(directory.resolve("watchdog")));
        assertTrue(missing.getMessage().contains("does not exist"), missing::getMessage);
    }

    @Test
    void shouldReadWhatTheSystemTellsAboutADeviceWithoutOpeningIt() throws IOException {
        Path attributes = Files.createDirectories(directory.resolve("class/watchdog0"));
        LinuxWatchdogOpener opener = new LinuxWatchdogOpener(Path.of("/dev/watchdog"), directory.resolve("class"));
        assertFalse(opener.nowayout());
        assertFalse(opener.provenStopped());
        Files.writeString(attributes.resolve("nowayout"), "1\n");
        Files.writeString(attributes.resolve("state"), "inactive\n");
        assertTrue(opener.nowayout());
        assertTrue(opener.provenStopped());
    }
}
