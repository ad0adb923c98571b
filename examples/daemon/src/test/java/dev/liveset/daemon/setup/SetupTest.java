package dev.liveset.daemon.setup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.MeasuredTimes;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.daemon.support.TestPool;
import dev.liveset.io.Finding;
import dev.liveset.member.FailoverTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class SetupTest {
    @TempDir
    Path root;

    private Path write(String name, String text) throws IOException {
        Files.createDirectories(root.resolve(name).getParent());
        return Files.writeString(root.resolve(name), text);
    }

    @Test
    void shouldKeepSomeMemoryForTheHost() {
        assertEquals(512, ThisMachine.memoryForVmsMib(1024));
        assertEquals(14 * 1024, ThisMachine.memoryForVmsMib(16 * 1024));
        assertEquals(240 * 1024, ThisMachine.memoryForVmsMib(256 * 1024));
    }

    @Test
    void shouldTellAProblemInAReportByItsLevelAlone() {
        Finding unfinished = new Finding(Finding.Level.UNKNOWN, "The VM x\n  PROBLEM  y", "PROBLEM  z");

        assertFalse(Checkup.hasProblem(Checkup.report("alpha", List.of(unfinished))));
        assertTrue(Checkup.hasProblem(Checkup.report("alpha", List.of(unfinished, Finding.problem("HA is off.", "")))));
    }

    @Test
    void shouldGiveTheCommandForOtherTimings() {
        MeasuredTimes slow = MeasuredTimes.parse("times", List.of("statefile-latency 80 1000"));
        assertEquals(
                Finding.Level.WARNING,
                Checkup.advice("balanced", slow, TimingPresets.fast()).level());
        assertEquals(
                "", Checkup.advice("balanced", slow, TimingPresets.balanced()).fix());
        assertTrue(Checkup.advice("balanced", slow, TimingPresets.patient())
                .fix()
                .endsWith("liveset ha timings balanced"));
    }

    @Test
    void shouldAdviseAQuickHostToUseResponsiveTimings() {
        MeasuredTimes quick = MeasuredTimes.parse(
                "times", List.of("statefile-latency 5 1000", "pause 5 1000", "heartbeat-lateness 5 1000"));
        Timings current = TimingPresets.balanced();
        String preset = FailoverTime.of(TestPool.POOL.withTimings(current))
                .fastestPreset(quick, timings -> Checkup.suitsDaemon(timings, current))
                .orElseThrow();
        assertTrue(Checkup.advice(preset, quick, current).fix().endsWith("liveset ha timings responsive"));
    }

    @Test
    void shouldAdviseBalancedTimingsAfterAChangeToEtcdOrTheMajorityPolicy() {
        PoolConfig created = TestPool.POOL.withTimings(TimingPresets.responsive());
        PoolConfig majority = created.withPolicy(PoolConfig.Policy.MAJORITY);
        assertEquals(Optional.empty(), Checkup.stallWarning(created, false));
        assertTrue(Checkup.stallWarning(created, true).orElseThrow().fix().endsWith("ha timings balanced"));
        assertTrue(Checkup.stallWarning(majority, false).orElseThrow().fix().endsWith("ha timings balanced"));
        assertEquals(Optional.empty(), Checkup.stallWarning(majority.withTimings(TimingPresets.balanced()), true));
    }

    @Test
    void shouldCarryTheSharedSettingsButNotTheKeyInAToken() throws IOException {
        Path config = root.resolve("liveset.conf");
        Settings.write(root.resolve("key"), "ab".repeat(32));
        Files.writeString(
                config,
                new Settings()
                        .set("statefile", "disk")
                        .set("host.Küche 1", "x")
                        .set("domains", "/srv/a\\b")
                        .set("memory", "1 GiB")
                        .set("key-file", root.resolve("key").toString())
                        .text());

        Settings own = Settings.read(config);
        String printed = new TokenOptions().instructions(JoinToken.shared(own, config), own.keys(), 1);
        String text = printed.split("liveset pool join - <<< ", -1)[1];
        JoinToken token = JoinToken.parse(text.substring(0, 30) + "\n " + text.substring(30));

        assertFalse(token.invitation().text().contains("ab".repeat(32)));
        assertEquals(
                List.of("statefile", "host.Küche 1", "domains"),
                List.copyOf(token.shared().entries().keySet()));
        assertEquals(root.resolve("disk"), token.shared().path("statefile").orElseThrow());
        assertEquals(Path.of("/srv/a\\b"), token.shared().domains());
        assertThrows(LivesetException.class, () -> JoinToken.parse(text.substring(0, text.length() - 3)));
    }

    @Test
    void shouldPrintTheDrillForAWatchdogThatHasNone() throws IOException {
        Settings settings = new Settings()
                .set("watchdog-device", write("watchdog", "").toString())
                .set("watchdog-proof", root.resolve("drill").toString());
        Finding finding = WatchdogCheck.of(settings, TimingPresets.balanced(), root);
        assertEquals(Finding.Level.PROBLEM, finding.level());
        assertTrue(finding.fix().endsWith("--timeout 16 --reset-this-machine"), finding::fix);
    }

    @Test
    void shouldReportACheckThatHangsAsUnknownAndIgnoreItsLateResult() throws Exception {
        CountDownLatch storage = new CountDownLatch(1);
        CountDownLatch done = new CountDownLatch(1);
        Check check = Check.start("the statefile", Duration.ZERO, findings -> {
            storage.await();
            findings.add(Finding.ok("The statefile is readable."));
            done.countDown();
        });
        check.await();
        storage.countDown();
        done.await();
        assertEquals(
                List.of(Finding.Level.UNKNOWN),
                check.await().stream().map(Finding::level).toList());
    }
}
