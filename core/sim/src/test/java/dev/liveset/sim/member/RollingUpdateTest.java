package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.VmId;
import dev.liveset.member.HostView;
import dev.liveset.member.Patcher;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.PoolView;
import dev.liveset.member.RollingUpdate;
import dev.liveset.member.UpdateProgress.Stage;
import dev.liveset.member.UpdateResult;
import dev.liveset.member.UpdateResult.Outcome;
import dev.liveset.member.UpdateStatus;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmBusyException;
import dev.liveset.recovery.VmDefinition;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmMove;
import dev.liveset.recovery.VmNotStartedException;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Updates of three hosts. The VMs db and web run on h2. */
@Tag("slow")
class RollingUpdateTest implements Patcher {
    private static final String BACKUP = "a backup is running";
    private static final UUID STRANGER = new UUID(9, 9);

    private final List<String> steps = new ArrayList<>();

    /** What happens once, in a step such as {@code patch h2}. */
    private final Map<String, Runnable> during = new HashMap<>();

    /** What is wrong, such as {@code unfit h1} or {@code immobile db}. */
    private final Set<String> facts = new HashSet<>();

    private Instant backupEnd = Instant.MIN;
    private TestPool pool;
    private UUID db;

    @BeforeEach
    void begin() {
        pool = TestPool.of(3)
                .asShipped()
                .migrateLive(Duration.ofSeconds(3))
                .eachHost((host, member) -> member.vms(new Guests(host), 65_536));
        db = pool.startVm("db", "h2");
        pool.startVm("web", "h2");
    }

    @AfterEach
    void close() {
        pool.close();
    }

    @Test
    void shouldPatchAndRebootEachHostAndShowThatInTheView() {
        during.put("patch h2", () -> assertEquals(status(true, ids("h1"), ids("h2", "h3")), view().update()));

        assertEquals(ids("h1", "h2", "h3"), update().run().orThrow().done());

        assertSteps("patch h1, reboot h1, patch h2, reboot h2, patch h3, reboot h3");
        assertEquals(Optional.empty(), view().update());
        assertEquals("h2", pool.hostOf(db).orElseThrow().name());
        assertEquals(1, pool.bootsOf(db));
    }

    @Test
    void shouldNotBlameAnUpdatedHostForTheErrorsThatAGuestBringsAlong() {
        during.put("patch h1", () -> facts.add("broken db"));

        assertEnds(Outcome.DONE, update().run());
    }

    @Test
    void shouldResumeOnceAGuestWhoseDiskFailsItsMigrationWasRestarted() {
        during.put("patch h1", () -> facts.addAll(List.of("broken db", "immobile db")));
        assertStops(update(), "have not left h2");

        pool.runUntil(() -> pool.bootsOf(db) == 2, Duration.ofMinutes(3));
        facts.remove("immobile db");

        assertEnds(Outcome.DONE, update().run());
    }

    @Test
    void shouldDoNoNeedlessWorkAndLeaveAHostInMaintenanceAlone() throws Exception {
        facts.addAll(List.of("current h1", "stays-up h2"));
        pool.member("h1").enterMaintenance(id("h3")).join();

        assertHas(update().plan().remarks().toString(), "h1 is skipped", "h3 is left alone");
        assertEnds(Outcome.DONE, update().run(), "left out the hosts in maintenance: h3");

        assertSteps("patch h2");
        assertTrue(view().host("h3").orElseThrow().isInMaintenance());
    }

    @Test
    void shouldResumeAtTheFailedHostEvenIfThatHasNothingLeftToInstall() {
        UpdateResult stopped = failAtH2();
        assertHas(stopped.sentence(), "The mirror is down.", "h2, which is in maintenance, and has not been rebooted.");
        assertEquals(ids("h2", "h3"), stopped.left());
        assertTrue(stopped.leavesMaintenance());
        assertThrows(LivesetException.class, stopped::orThrow);
        assertEquals(status(false, ids("h1"), ids("h2", "h3")), view().update());

        facts.add("current h2");
        update().run().orThrow();

        assertSteps("patch h2, reboot h2, patch h3, reboot h3");
    }

    @Test
    @Tag("release")
    void shouldSkipNoHostForAnUpdateWithAnotherName() {
        failAtH2();

        update().named("other").run().orThrow();

        assertSteps("patch h2, reboot h2, patch h1, reboot h1, patch h3, reboot h3");
    }

    @Test
    void shouldRefuseASecondUpdateHoweverLongAPatchTakes() {
        during.put("patch h1", () -> {
            pool.run(Duration.ofMinutes(7));
            assertRefused(update().hosts(ids("h3")), "Another update is under way, at h1.");
        });

        update().hosts(ids("h1")).run().orThrow();

        assertSteps("patch h1, reboot h1");
    }

    @Test
    void shouldResumeAnUpdateThatHasDiedWithItsHost() {
        during.put("patch h2", () -> {
            pool.play("power-off h3").run(Duration.ofSeconds(1));
            throw new ThreadDied();
        });
        assertThrows(ThreadDied.class, RollingUpdate.of(pool.member("h3"), this).withoutReboot()::run);
        pool.play("power-on h3").run(Duration.ofMinutes(2));
        assertRefused(update(), "Another update is under way");

        pool.run(Duration.ofMinutes(4));
        update().withoutReboot().run().orThrow();

        assertSteps("patch h1, patch h2, patch h2, patch h3");
    }

    @Test
    void shouldStopBeforeTheRebootOnceThePoolHasForgottenIt() {
        during.put("patch h1", () -> {
            try {
                RollingUpdate.forget(pool.client());
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        });

        assertStops(update(), "told to forget");

        assertSteps("patch h1");
        assertEquals(Optional.empty(), view().update());
    }

    @Test
    void shouldNotRebootAHostThatIsBackInUse() {
        during.put(
                "patch h2", () -> operations().endMaintenance(id("h2")).join().orThrow());

        assertStops(
                update().hosts(ids("h2")), "was ended during its turn", "is back in use, and has not been rebooted");

        assertSteps("patch h2");
    }

    @Test
    void shouldNotBringBackAHostThatHasNotRebooted() {
        facts.add("stuck h1");

        assertStops(update(), "h1 has not shut down within 30 minutes");

        assertTrue(view().host("h1").orElseThrow().isInMaintenance());
    }

    @Test
    void shouldStopAndNotResumeUntilAnEmptyHostPassesItsStartChecksAgain() {
        during.put("patch h1", () -> facts.add("unfit h1"));

        assertStops(update(), "h1 fails the start check of db, web");
        assertStops(update(), "h1 fails the start check of db, web");
        facts.clear();
        update().run().orThrow();

        assertSteps("patch h1, reboot h1, patch h2, reboot h2, patch h3, reboot h3");
    }

    @Test
    void shouldPatchNoFurtherHostOnceAnUpdatedOneRefusesAMigration() {
        during.put("patch h1", () -> facts.add("closed h1"));

        assertStops(update(), "h1 has refused the migration of", "h2, which has not been updated");

        assertSteps("patch h1, reboot h1");
    }

    @Test
    void shouldAcceptAHostThatHasFailedItsStartChecksBefore() {
        facts.add("unfit h1");
        pool.run(Duration.ofSeconds(5));

        assertEquals(Outcome.DONE, update().hosts(ids("h1")).run().outcome());
    }

    @ParameterizedTest
    @ValueSource(strings = {"lose-host h1", "reset h1"})
    void shouldRebootNoFurtherHostOnceOneHasFailed(String fault) {
        during.put("patch h2", () -> pool.play(fault).run(Duration.ofMinutes(2)));

        assertStops(update(), ": h1. Find out why");

        assertSteps("patch h1, reboot h1, patch h2");
    }

    @Test
    void shouldResumeWithAWarningAlthoughAnUnprotectedVmWasLostOnAnotherHost() {
        operations().setVm(db, Map.of("protection", "none")).join().orThrow();
        during.put(
                "patch h2",
                () -> pool.play("reset " + pool.hostOf(db).orElseThrow().name()).run(Duration.ofMinutes(2)));
        assertStops(update().hosts(ids("h2")), "have restarted");
        List<String> details = new ArrayList<>();

        update().hosts(ids("h2"))
                .onProgress(news -> details.add(news.detail()))
                .run()
                .orThrow();

        assertHas(details.toString(), "VM db is down", "Start it.");
    }

    @Test
    void shouldResumeWithAWarningAlthoughOtherVmsHaveFilledTheHost() {
        operations().admissionControl(false).join().orThrow();
        during.put("patch h2", () -> {
            operations()
                    .add(STRANGER, "big", 65_536, Map.of("hosts", "h2"))
                    .join()
                    .orThrow();
            operations().start(STRANGER).written().join().orThrow();
        });
        assertStops(update().hosts(ids("h2")), "not back: db, web", "Move other VMs off h2.");
        List<String> details = new ArrayList<>();

        update().hosts(ids("h2"))
                .onProgress(news -> details.add(news.detail()))
                .run()
                .orThrow();

        assertHas(details.toString(), "not back: db, web");
    }

    @Test
    void shouldNotPatchAHostThatHasFailedWhileItWasEmptied() {
        backupEnd = Instant.MAX;
        RollingUpdate update = update().hosts(ids("h2")).onProgress(news -> {
            if (news.detail().contains(BACKUP) && facts.add("failed")) {
                backupEnd = Instant.MIN;
                pool.play("reset h2");
            }
        });

        assertStops(update, "has not been patched");
    }

    @Test
    void shouldGiveBackAnUnpatchedHostIfAnotherFailsWhileItIsEmptied() {
        backupEnd = Instant.MAX;
        RollingUpdate update = update().onProgress(news -> {
            if (news.detail().contains(BACKUP)) {
                pool.play("lose-host h3");
            }
        });

        assertStops(update, "no longer online: h3", "h2, which has not been updated");

        assertFalse(view().host("h2").orElseThrow().isInMaintenance());
        assertRefused(update(), "h3 is not online");
    }

    @Test
    void shouldGiveBackAnUnpatchedHostIfTheMasterFailsJustBeforeThePatch() {
        String master = view().master().orElseThrow().name();
        String other = master.equals("h2") ? "h3" : "h2";
        during.put("emptied " + other, () -> pool.play("lose-host " + master));

        assertStops(update().hosts(ids(other)), "no longer online: " + master, "which has not been updated");

        assertSteps("");
        assertFalse(view().host(other).orElseThrow().isInMaintenance());
    }

    @ParameterizedTest
    @ValueSource(strings = {"EMPTYING", "RETURNING"})
    void shouldOutwaitALongBackup(Stage stage) {
        update().hosts(ids("h2"))
                .onProgress(news -> {
                    if (news.stage() == stage && news.detail().isEmpty()) {
                        backupEnd = pool.now().plus(Duration.ofMinutes(32));
                    }
                })
                .run()
                .orThrow();

        assertTrue(pool.now().isAfter(backupEnd));
        assertEquals("h2", pool.hostOf(db).orElseThrow().name());
    }

    @Test
    @Tag("release")
    void shouldNotOutwaitABackupWhileAnotherVmCannotLeave() {
        backupEnd = Instant.MAX;
        facts.add("immobile web");

        assertStops(update().hosts(ids("h2")), "Host key verification failed", "has not been patched");
    }

    @Test
    @Tag("release")
    void shouldNotWaitForAShutdownThatFails() {
        operations().setVm(db, Map.of("maintenance", "restart")).join().orThrow();
        facts.addAll(List.of("immobile db", "unstoppable h2"));

        assertStops(update().hosts(ids("h2")), "the device is busy");
    }

    @Test
    void shouldCutThePowerOfAGuestOnlyIfForced() {
        pin();
        facts.add("deaf");
        assertStops(update().hosts(ids("h2")), "db", "has not been patched");
        assertEquals("h2", pool.hostOf(db).orElseThrow().name());

        update().hosts(ids("h2")).force().run().orThrow();

        assertEquals(2, pool.bootsOf(db));
    }

    @Test
    void shouldPlanToStopAPausedGuestOnlyIfForced() {
        pin();
        facts.add("paused");
        pool.run(Duration.ofSeconds(5));
        assertRefused(update().hosts(ids("h2")), "paused");

        update().hosts(ids("h2")).force().run().orThrow();

        assertEquals(2, pool.bootsOf(db));
    }

    @Test
    void shouldNotOutwaitAReturnThatWasGivenUp() {
        during.put("patch h2", () -> facts.add("immobile db"));

        assertStops(update().hosts(ids("h2")), "given up", "its return is not confirmed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"best-effort", "none"})
    @Tag("release")
    void shouldNotWaitForAVmThatHadEndedAndIsNotRestarted(String protection) {
        operations().setVm(db, Map.of("protection", protection)).join().orThrow();
        pool.host("h2").crashVm(db);
        pool.run(Duration.ofSeconds(10));

        assertEquals(Outcome.DONE, update().hosts(ids("h2")).run().outcome());
    }

    @Test
    @Tag("release")
    void shouldRefuseAtAnyMomentWhileAVmFailsToStart() throws Exception {
        pin();
        facts.add("unstartable db");
        pool.host("h2").crashVm(db);
        pool.run(Duration.ofSeconds(45));

        for (int second = 0; second < 120; second++) {
            pool.run(Duration.ofSeconds(1));
            assertRefused(update(), "fail to start, and the return of a host would wait for them: db");
        }
        assertEquals(List.of(), update().hosts(ids("h1")).plan().refusals());
    }

    @Test
    @Tag("release")
    void shouldResumeAlthoughAVmIsDownUntilItsHostIsBack() {
        pin();
        failAtH2();

        update().run().orThrow();

        assertEquals("h2", pool.hostOf(db).orElseThrow().name());
    }

    @Test
    void shouldNameEverythingThatIsInTheWay() {
        operations().setVm(db, Map.of("hosts", "h2")).join().orThrow();
        operations().cordon(id("h2")).join().orThrow();
        facts.add("unreachable h3");

        assertRefused(update(), "h2 cannot go into maintenance", "h2 is cordoned", "h3 cannot be checked: No route.");
        assertRefused(update().hosts(List.of(db)), "The pool has no host");
        assertSteps("");
    }

    @Test
    void shouldTakeDownAGuestOutsideThePoolOnlyIfThatIsAllowed() throws Exception {
        facts.add("stranger h1");
        pool.run(Duration.ofSeconds(5));

        assertRefused(update(), "h1 would take down guests outside the pool: " + STRANGER);
        assertEquals(List.of(), update().withoutReboot().plan().refusals());
        update().hosts(ids("h1")).stopOtherGuests().run().orThrow();

        assertSteps("patch h1, reboot h1");
    }

    @Test
    void shouldNotRebootUnderAGuestThatHasStartedDuringTheMaintenance() {
        during.put("patch h1", () -> facts.add("guest h1"));

        assertStops(update(), "guests outside the pool: scratch");
        facts.clear();
        update().hosts(ids("h1")).run().orThrow();

        assertSteps("patch h1, patch h1, reboot h1");
    }

    @Test
    void shouldEndWithTheRebootOfTheMembersOwnHost() {
        UpdateResult result = RollingUpdate.of(pool.member("h1"), this).run();

        assertEquals(Outcome.OWN_HOST_REBOOTS, result.outcome(), result::sentence);
        assertSteps("patch h2, reboot h2, patch h3, reboot h3, patch h1, reboot h1");
        pool.run(Duration.ofMinutes(1));
        assertEquals(status(true, ids("h2", "h3"), ids("h1")), view().update());
        assertRefused(update(), "update only that host from there");
        pool.member("h1").rejoin().join();
        assertEnds(Outcome.DONE, RollingUpdate.finish(pool.member("h1")), "done on h1");
        assertEquals(Optional.empty(), view().update());
        assertEnds(Outcome.DONE, RollingUpdate.finish(pool.member("h1")), "knows of no update");
    }

    @Test
    void shouldCheckTheMembersOwnHostAfterItsReboot() {
        during.put("patch h1", () -> facts.add("unfit h1"));
        RollingUpdate.of(pool.member("h1"), this).hosts(ids("h1", "h3")).run().orThrow();
        pool.run(Duration.ofMinutes(1));
        pool.member("h1").rejoin().join();

        assertEnds(Outcome.STOPPED, RollingUpdate.finish(pool.member("h1")), "h1 fails the start check of db, web");

        assertEquals(status(false, ids("h3"), ids("h1")), view().update());
        facts.clear();
        update().hosts(ids("h1", "h3")).run().orThrow();
        assertSteps("patch h3, reboot h3, patch h1, reboot h1");
    }

    @Test
    void shouldRefuseAnUpdateIfAnotherHasBegunSinceItsPlan() {
        RollingUpdate first = update().hosts(ids("h3"));
        RollingUpdate second =
                update().hosts(ids("h1")).onPlan(plan -> first.run().orThrow());

        assertRefused(second, "Another update has taken over");

        assertSteps("patch h3, reboot h3");
    }

    @Test
    void shouldRebootTheHostsThatAStoppedUpdateHasOnlyPatched() {
        during.put("patch h2", () -> Thread.currentThread().interrupt());
        assertStops(update().withoutReboot(), "interrupted");
        assertTrue(Thread.interrupted());

        update().hosts(ids("h1", "h2")).run().orThrow();

        assertSteps("patch h1, patch h2, patch h2, reboot h2, patch h1, reboot h1");
    }

    @Test
    void shouldResumeOnTheMembersOwnHostWhileThatIsInMaintenance() {
        during.put("patch h2", () -> Thread.currentThread().interrupt());
        RollingUpdate update = RollingUpdate.of(pool.member("h2"), this).withoutReboot();
        assertStops(update, "The update was interrupted.");
        assertTrue(Thread.interrupted());
        assertRefused(update, "h2 is in maintenance, and does not see the pool");

        update.hosts(ids("h2")).run().orThrow();

        assertEquals("h2", pool.hostOf(db).orElseThrow().name());
        assertEquals(Optional.empty(), view().update());
    }

    private UpdateResult failAtH2() {
        during.put("patch h2", () -> {
            throw new IllegalStateException("The mirror is down");
        });
        UpdateResult result = update().run();
        assertSteps("patch h1, reboot h1, patch h2");
        steps.clear();
        return result;
    }

    private void pin() {
        operations()
                .setVm(db, Map.of("hosts", "h2", "maintenance", "stop"))
                .join()
                .orThrow();
    }

    private RollingUpdate update() {
        return RollingUpdate.of(pool.client().as("the test"), this);
    }

    private PoolOperations operations() {
        return pool.client().operations();
    }

    private PoolView view() {
        return pool.client().view().join();
    }

    private UUID id(String host) {
        return pool.host(host).id();
    }

    private List<UUID> ids(String... hosts) {
        return Stream.of(hosts).map(this::id).toList();
    }

    private static Optional<UpdateStatus> status(boolean isRunning, List<UUID> done, List<UUID> left) {
        return Optional.of(new UpdateStatus(isRunning, done, left));
    }

    private void assertSteps(String expected) {
        assertEquals(expected, String.join(", ", steps));
    }

    private static void assertRefused(RollingUpdate update, String... parts) {
        assertEnds(Outcome.REFUSED, update.run(), parts);
    }

    private static void assertStops(RollingUpdate update, String... parts) {
        assertEnds(Outcome.STOPPED, update.run(), parts);
    }

    private static void assertEnds(Outcome outcome, UpdateResult result, String... parts) {
        assertEquals(outcome, result.outcome(), result::sentence);
        assertHas(result.sentence(), parts);
    }

    private static void assertHas(String text, String... parts) {
        List.of(parts).forEach(part -> assertTrue(text.contains(part), () -> part + " is not in: " + text));
    }

    @Override
    public void patch(HostView host) {
        steps.add("patch " + host.name());
        Optional.ofNullable(during.remove("patch " + host.name())).ifPresent(Runnable::run);
    }

    @Override
    public void reboot(HostView host) {
        steps.add("reboot " + host.name());
        if (!facts.contains("stuck " + host.name())) {
            pool.play("20 reset " + host.name());
        }
    }

    @Override
    public String bootId(HostView host) throws IOException {
        if (facts.contains("unreachable " + host.name())) {
            throw new IOException("No route");
        } else if (during.containsKey("emptied " + host.name()) && host.isInMaintenance()) {
            during.remove("emptied " + host.name()).run();
        }
        return "boot " + pool.host(host.id()).boots();
    }

    @Override
    public boolean needsPatch(HostView host) {
        return !facts.contains("current " + host.name());
    }

    @Override
    public boolean needsReboot(HostView host) {
        return !facts.contains("stays-up " + host.name());
    }

    @Override
    public Map<UUID, String> runningGuests(HostView host) {
        return facts.contains("guest " + host.name()) ? Map.of(new UUID(9, 8), "scratch") : Map.of();
    }

    private static final class ThreadDied extends Error {
        private static final long serialVersionUID = 1;
    }

    private final class Guests implements Hypervisor {
        private final TestHost host;

        Guests(TestHost host) {
            this.host = host;
        }

        private boolean isBusy(VmRecord vm) {
            return vm.name().equals("db") && pool.now().isBefore(backupEnd);
        }

        @Override
        public Set<VmId> running() throws Exception {
            Set<VmId> running = new HashSet<>(host.hypervisor().running());
            if (facts.contains("stranger " + host.name())) {
                running.add(VmId.of(STRANGER));
            }
            return running;
        }

        @Override
        public Collection<VmSight> look() throws Exception {
            VmState state = facts.contains("paused") ? VmState.PAUSED : VmState.RUNNING;
            return running().stream()
                    .map(vm -> new VmSight(vm, state, "", 0, diskError(vm)))
                    .toList();
        }

        private VmSight.DiskError diskError(VmId vm) {
            return facts.contains("broken db") && vm.uuid().equals(db)
                    ? VmSight.DiskError.LOST
                    : VmSight.DiskError.NONE;
        }

        @Override
        public void start(VmRecord vm, Permit permit) throws Exception {
            if (facts.contains("unstartable " + vm.name())) {
                throw new VmNotStartedException("its image is gone");
            }
            host.hypervisor().start(vm, permit);
            facts.remove("broken " + vm.name());
        }

        @Override
        public void stop(VmId vm, Permit permit) throws Exception {
            if (facts.contains("unstoppable " + host.name())) {
                throw new IOException("the device is busy");
            }
            host.hypervisor().stop(vm, permit);
        }

        @Override
        public boolean shutDown(VmStop order, Duration timeout) throws Exception {
            return !facts.contains("deaf") && Hypervisor.super.shutDown(order, timeout);
        }

        @Override
        public void checkDisks(VmRecord vm) {}

        @Override
        public boolean movesRunningVms() {
            return true;
        }

        @Override
        public Optional<VmDefinition> inspect(VmRecord vm) {
            return Optional.of(new VmDefinition("", 0, facts.contains("unfit " + host.name()) ? "QEMU fails" : ""));
        }

        @Override
        public Optional<VmMobility> inspectMove(VmRecord vm) {
            return Optional.of(new VmMobility(isBusy(vm) ? BACKUP : "", ""));
        }

        @Override
        public void move(VmMove order) throws IOException {
            if (isBusy(order.vm())) {
                throw new VmBusyException(BACKUP);
            } else if (facts.contains("immobile " + order.vm().name())
                    || facts.contains("closed h" + (order.vm().move().host() + 1))) {
                throw new IOException("Host key verification failed");
            }
        }
    }
}
