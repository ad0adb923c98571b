package dev.liveset.io;

import static dev.liveset.io.HostProcesses.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.contract.WatchdogContract;
import dev.liveset.io.machine.Libc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class KeeperWatchdogTest extends WatchdogContract {
    private static final long SHORT_NANOS = 300_000_000L;
    private static final long LONG_NANOS = 600_000_000_000L;
    private static final int SIGSTOP = 19;

    @TempDir
    Path directory;

    private HostProcesses host;
    private Path evidence;

    @BeforeEach
    void startHost() throws Exception {
        host = HostProcesses.start(directory);
        evidence = directory.resolve("evidence");
    }

    @AfterEach
    void stopHost() {
        host.close();
    }

    private KeeperWatchdog keeper() {
        return KeeperWatchdog.start(KeeperConfig.guarding(host.group()).withEvidence(evidence));
    }

    @Override
    protected KeeperWatchdog open() {
        return KeeperWatchdog.start(KeeperConfig.guarding(host.group()), directory.resolve("keeper"));
    }

    @Override
    protected boolean hasFired() {
        return !host.isLeaderAlive();
    }

    @Override
    protected boolean supportsTakeUp() {
        return true;
    }

    @Override
    protected Duration timeout() {
        return Duration.ofSeconds(6);
    }

    /** The process of the only keeper that this test started. */
    private ProcessHandle keeperProcess() {
        return ProcessHandle.current()
                .children()
                .filter(child -> child.info().commandLine().orElse("").contains(KeeperMain.class.getName()))
                .filter(child -> child.info().commandLine().orElse("").contains(evidence.toString()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void shouldKillTheWholeGroupWhenItIsNotFed() throws Exception {
        try (KeeperWatchdog keeper = keeper()) {
            assertEquals(SHORT_NANOS, keeper.arm(SHORT_NANOS));
            assertTrue(keeper.guaranteesAllVms());
            long armedAt = System.nanoTime();
            eventually("the group is killed", host::isGone);
            assertTrue(System.nanoTime() - armedAt < 20_000_000_000L);
            eventually("the keeper says why", () -> Files.exists(evidence) && read().endsWith(System.lineSeparator()));
            assertEquals("killed process group " + host.group().id() + ": not fed in time", read().strip());
        }
    }

    @Test
    void shouldBlameTheProcessGroupOnlyIfItDoesNotExist() throws Exception {
        KeeperConfig missing = KeeperConfig.guarding(new ProcessGroup(Integer.MAX_VALUE));
        String ofGroup = assertThrows(LivesetException.class, () -> KeeperWatchdog.start(missing))
                .getMessage();
        assertTrue(ofGroup.endsWith("process group " + Integer.MAX_VALUE + " does not exist."), ofGroup);

        // This process has loaded JNA already, so only the keeper fails to unpack it.
        String before = System.setProperty("jna.tmpdir", "/proc/no-such-directory");
        try {
            String ofJna = assertThrows(LivesetException.class, this::keeper).getMessage();
            assertTrue(ofJna.contains("jna.tmpdir") && !ofJna.contains("process group"), ofJna);
        } finally {
            System.getProperties().compute("jna.tmpdir", (name, value) -> before);
        }
    }

    @Test
    void shouldPassADryRunUntilTheKeeperHasEnded() throws Exception {
        try (KeeperWatchdog keeper = keeper()) {
            keeper.checkTimeout(1);
            assertThrows(LivesetException.class, () -> keeper.checkTimeout(0));
            ProcessHandle process = keeperProcess();
            process.destroyForcibly();
            eventually("the keeper has ended", () -> !process.isAlive());
            assertThrows(LivesetException.class, () -> keeper.checkTimeout(SHORT_NANOS));
            assertFalse(host.isGone());
        }
    }

    @Test
    void shouldLeaveTheHostAloneAfterADisarm() throws Exception {
        KeeperWatchdog keeper = keeper();
        ProcessHandle process = keeperProcess();
        keeper.arm(LONG_NANOS);
        keeper.disarm();
        keeper.close();
        eventually("the keeper ends", () -> !process.isAlive());
        assertFalse(host.isGone());
        assertFalse(Files.exists(evidence));
    }

    @Test
    void shouldTakeALostConnectionForNotBeingFed() throws Exception {
        KeeperWatchdog keeper = keeper();
        keeper.arm(SHORT_NANOS);
        keeper.close();
        eventually("the group is killed", host::isGone);
        eventually("the keeper says why", () -> Files.exists(evidence) && read().endsWith(System.lineSeparator()));
        assertTrue(read().contains("host lost"), this::read);
    }

    @Test
    void shouldKillEarlierWhenAFeedBringsTheDeadlineNearer() throws Exception {
        try (KeeperWatchdog keeper = keeper()) {
            keeper.arm(LONG_NANOS);
            keeper.feed(System.nanoTime() + SHORT_NANOS);
            eventually("the group is killed", host::isGone);
        }
    }

    @Test
    void shouldKillSoonAfterTheLastFeedAndNotBelieveAnother() throws Exception {
        try (KeeperWatchdog keeper = keeper()) {
            keeper.arm(LONG_NANOS);
            long wished = System.nanoTime() + SHORT_NANOS;
            long latest = keeper.feedLast(wished);
            assertEquals(wished + keeper.granularityNanos(), latest);
            keeper.feed(System.nanoTime() + LONG_NANOS);
            assertEquals(latest, keeper.feedLast(System.nanoTime() + LONG_NANOS));
            eventually("the group is killed", host::isGone);
            assertTrue(System.nanoTime() - wished >= 0);
        }
    }

    @Test
    void shouldNotKillLaterForTheLastFeedThanItWasEverTold() throws Exception {
        try (KeeperWatchdog keeper = keeper()) {
            long before = System.nanoTime();
            keeper.arm(2_000_000_000L);
            long latest = keeper.feedLast(before + LONG_NANOS);
            assertTrue(latest <= System.nanoTime() + 2_000_000_000L + keeper.granularityNanos());
            keeper.disarm();
        }
    }

    @Test
    void shouldTellNothingOfTheLastFeedWhenTheKeeperIsGone() throws Exception {
        try (KeeperWatchdog keeper = keeper()) {
            keeper.arm(LONG_NANOS);
            ProcessHandle process = keeperProcess();
            process.destroyForcibly();
            eventually("the keeper is dead", () -> !process.isAlive());
            assertEquals(Long.MAX_VALUE, keeper.feedLast(System.nanoTime() + SHORT_NANOS));
        }
    }

    @Test
    void shouldKillAtOnceOnRequest() throws Exception {
        try (KeeperWatchdog keeper = keeper()) {
            keeper.arm(LONG_NANOS);
            keeper.reset("evicted");
            eventually("the group is killed", host::isGone);
        }
    }

    @Test
    void shouldIgnorePoliteSignals() throws Exception {
        try (KeeperWatchdog keeper = keeper()) {
            int process = (int) keeperProcess().pid();
            keeper.arm(LONG_NANOS);
            for (int signal : new int[] {Libc.SIGHUP, Libc.SIGINT, Libc.SIGTERM}) {
                assertEquals(0, Libc.kill(process, signal));
            }
            keeper.arm(LONG_NANOS); // Answered, so it has outlived them.
            assertEquals(process, Libc.getpgid(process));
            keeper.feed(System.nanoTime() + SHORT_NANOS);
            eventually("the group is killed", host::isGone);
        }
    }

    @Test
    void shouldTellTheHostThatItsKeeperIsGone() throws Exception {
        try (KeeperWatchdog keeper = keeper()) {
            keeper.arm(LONG_NANOS);
            ProcessHandle process = keeperProcess();
            process.destroyForcibly();
            eventually("the keeper is dead", () -> !process.isAlive());
            LivesetException e = assertThrows(LivesetException.class, () -> {
                keeper.feed(System.nanoTime() + LONG_NANOS);
                keeper.feed(System.nanoTime() + LONG_NANOS);
            });
            assertEquals(Code.WATCHDOG_ERROR, e.code());
        }
    }

    @Test
    void shouldTellTheHostThatItsKeeperDoesNotAnswerAndNeverBlockIt() throws Exception {
        try (KeeperWatchdog keeper = keeper()) {
            keeper.arm(SHORT_NANOS);
            keeper.feed(System.nanoTime() + LONG_NANOS);
            ProcessHandle process = keeperProcess();
            Libc.kill((int) process.pid(), SIGSTOP);
            eventually("the silence is noticed", () -> {
                try {
                    keeper.feed(System.nanoTime() + LONG_NANOS);
                    return false;
                } catch (LivesetException e) {
                    return e.getMessage().contains("not answer");
                }
            });
            process.destroyForcibly();
        }
    }

    /** The group of the first process stands for its VMs, which run on; that of the second is the new process. */
    @Test
    void shouldBeTakenUpByALaterProcessAndGuardBoth() throws Exception {
        Path note = directory.resolve("keeper");
        KeeperConfig config = KeeperConfig.guarding(host.group()).withEvidence(evidence);
        KeeperWatchdog first = KeeperWatchdog.start(config, note);
        first.arm(LONG_NANOS);
        first.close();
        assertFalse(KeeperWatchdog.isOver(note));
        Path other = Files.createDirectory(directory.resolve("other"));
        try (HostProcesses later = HostProcesses.start(other);
                KeeperWatchdog next = KeeperWatchdog.start(KeeperConfig.guarding(later.group()), note)) {
            assertTrue(next.takeUp());
            assertFalse(host.isGone());
            assertFalse(later.isGone());
            next.feed(System.nanoTime() + SHORT_NANOS);
            eventually("both groups are killed", () -> host.isGone() && later.isGone());
            eventually("nothing is left", () -> KeeperWatchdog.isOver(note));
        }
    }

    @Test
    void shouldNoticeWhenProcessesThatOutlivedTheirKeeperHaveGone() throws Exception {
        Path note = directory.resolve("keeper");
        try (KeeperWatchdog first =
                KeeperWatchdog.start(KeeperConfig.guarding(host.group()).withEvidence(evidence), note)) {
            first.arm(LONG_NANOS);
            ProcessHandle process = keeperProcess();
            process.destroyForcibly();
            eventually("the keeper has ended", () -> !process.isAlive());
        }
        try (HostProcesses later = HostProcesses.start(Files.createDirectory(directory.resolve("other")));
                KeeperWatchdog next = KeeperWatchdog.start(KeeperConfig.guarding(later.group()), note)) {
            assertFalse(next.arePredecessorsOver());
            host.close();
            eventually("the first host's processes are gone", next::arePredecessorsOver);
            assertFalse(KeeperWatchdog.isOver(note), "the new keeper runs");
        }
    }

    @Test
    void shouldStartAnotherKeeperWhereTheFormerOneWasNotArmed() throws Exception {
        Path note = directory.resolve("keeper");
        KeeperConfig config = KeeperConfig.guarding(host.group()).withEvidence(evidence);
        KeeperWatchdog first = KeeperWatchdog.start(config, note);
        first.arm(LONG_NANOS);
        first.disarm();
        first.close();
        try (KeeperWatchdog next = KeeperWatchdog.start(config, note)) {
            assertFalse(next.takeUp());
            assertEquals(SHORT_NANOS, next.arm(SHORT_NANOS));
            eventually("the group is killed", host::isGone);
        }
    }

    @Test
    void shouldRefuseVmsOutOfItsReachUnlessTheOperatorAcceptsThem() {
        LivesetException e = assertThrows(
                LivesetException.class, () -> new KeeperConfig(host.group(), true, false, Optional.empty()));
        assertEquals(Code.INVALID_CONFIG, e.code());
        assertTrue(e.getMessage().contains("acceptVmsOutsideGroup"), e::getMessage);
        try (KeeperWatchdog keeper =
                KeeperWatchdog.start(new KeeperConfig(host.group(), true, true, Optional.empty()))) {
            assertFalse(keeper.guaranteesAllVms());
        }
    }

    @Test
    void shouldRefuseAGroupThatDoesNotExistOrIsNobodysOwn() throws Exception {
        host.close();
        eventually("the host is gone", host::isGone);
        LivesetException e = assertThrows(LivesetException.class, this::keeper);
        assertEquals(Code.WATCHDOG_ERROR, e.code());
        assertThrows(LivesetException.class, () -> new ProcessGroup(1));
        assertThrows(LivesetException.class, () -> new ProcessGroup(0));
    }

    private String read() {
        try {
            return Files.readString(evidence);
        } catch (java.io.IOException e) {
            return "";
        }
    }

    /** VMs of libvirt are children of its own service. */
    @Test
    void shouldKillVmsThatAServiceOfTheirOwnRuns() throws Exception {
        Path group = Stream.of("/sys/fs/cgroup", "/sys/fs/cgroup/pids", "/sys/fs/cgroup/unified")
                .map(Path::of)
                .filter(root -> Files.isWritable(root.resolve("cgroup.procs")))
                .findFirst()
                .map(root ->
                        root.resolve("liveset-test-" + ProcessHandle.current().pid()))
                .orElse(null);
        assumeTrue(group != null, "no control groups can be made here");
        Files.createDirectory(group);
        Process vm = new ProcessBuilder("setsid", "-w", "sleep", "600").start();
        try {
            Files.writeString(group.resolve("cgroup.procs"), Long.toString(vm.pid()));
            KeeperConfig config = KeeperConfig.guarding(host.group()).withEvidence(evidence);
            try (KeeperWatchdog blind = KeeperWatchdog.start(config)) {
                assertFalse(blind.reachesOtherProcesses(), "then the host counts as not armed");
            }
            try (KeeperWatchdog keeper = KeeperWatchdog.start(config.withVmsIn(new ControlGroup(group)))) {
                assertTrue(keeper.reachesOtherProcesses());
                keeper.arm(SHORT_NANOS);
                assertTrue(vm.waitFor(20, TimeUnit.SECONDS), "it is not fed");
                eventually("the host is killed too", () -> !host.group().exists());
            }
        } finally {
            vm.destroyForcibly().waitFor();
            eventually("its group is empty", () -> group.toFile().delete() || !Files.exists(group));
        }
    }

    @Test
    void shouldRefuseAControlGroupThatIsNone() {
        LivesetException refused = assertThrows(LivesetException.class, () -> new ControlGroup(directory));
        assertEquals(Code.INVALID_CONFIG, refused.code());
        assertThrows(LivesetException.class, () -> new ControlGroup(Path.of("/sys/fs/cgroup")));
    }
}
