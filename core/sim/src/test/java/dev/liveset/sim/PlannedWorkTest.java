package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.TimingPresets;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.OnMaintenance;
import dev.liveset.recovery.VmBusyException;
import dev.liveset.recovery.VmMove;
import dev.liveset.runtime.VmOrder;
import dev.liveset.sim.faults.SimAction;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Maintenance, reboots and migrations on the shipped defaults. Each host has 64 GiB. */
@Tag("slow")
class PlannedWorkTest extends PoolFixture {
    private final Set<String> unmovable = new HashSet<>();
    private final Set<String> busy = new HashSet<>();

    @Test
    void shouldOnlyWarnAboutATargetThatNobodyHasChosen() {
        beginHalfFull();

        CommandResult result = pool.await(
                        pool.member("h2").operations().enterMaintenance(host("h3"), MaintenanceOptions.NONE))
                .orThrow();

        assertTrue(result.sentence().startsWith("Until h3 is back, the pool is unprotected"), result::sentence);
    }

    @ParameterizedTest
    @ValueSource(strings = {"h1", "h2"})
    void shouldOverrideAChosenTargetForOneMaintenanceOnly(String asked) {
        beginHalfFull();
        PoolOperations operations = pool.member(asked).operations();
        done(operations.tolerate(1));
        assertTrue(
                pool.await(operations.beginMaintenance(host("h3"))).sentence().contains("maintenance anyway"));

        done(operations.beginMaintenance(host("h3"), MaintenanceOptions.NONE.withAnyway(true)));
        done(operations.awaitMaintenance(host("h3")));
        bringBack("h3");

        assertEquals(
                Reason.BREAKS_FAILOVER_PLAN,
                pool.await(operations.beginMaintenance(host("h3"))).reason());
    }

    @Test
    void shouldNameEveryVmInTheWayAndStopThemOnceTheyAllowIt() {
        begin(2);
        IntStream.range(0, 9).forEach(number -> start("pinned" + number, 1, "h2", "hosts=h2"));
        String refusal = pool.await(operations().beginMaintenance(host("h2"))).sentence();
        assertTrue(refusal.contains(String.join(", ", vms.keySet())) && refusal.contains("maintenance=stop"), refusal);

        vms.values().forEach(vm -> done(operations().update(vm, spec -> spec.onMaintenance(OnMaintenance.STOP))));
        assertEquals(Set.of(), pool.await(pool.member("h2").enterMaintenance()));
        done(operations().poolOff());
        done(operations().poolOn());
        assertEquals(
                Problem.Code.VM_WAITS_FOR_HOST,
                view().vm("pinned0")
                        .flatMap(VmView::whyNotRunning)
                        .orElseThrow()
                        .code());

        bringBack("h2");
        assertEquals(9, pool.host("h2").runningVms().size());
    }

    @Test
    void shouldStopNothingWhileAnotherVmBlocksTheMaintenance() {
        begin(3);
        start("gpu", 4, "h3", "maintenance=stop");
        start("tpm", 4, "h3");
        unmovable.addAll(vms.keySet());
        done(operations().beginMaintenance(host("h3")));
        CommandResult stuck = pool.await(operations().awaitMaintenance(host("h3")));
        assertTrue(
                stuck.sentence().contains("tpm") && stuck.sentence().contains("maintenance=restart"), stuck::sentence);
        assertEquals("h3", at("gpu"));

        done(operations().setVm(vms.get("tpm"), Map.of("maintenance", "restart")));
        pool.await(pool.member("h3").enterMaintenance());
        pass(60);
        assertEquals("", at("gpu"));
        assertTrue(told("tpm").contains("tpm was shut down on h3 and restarted on h"), told("tpm"));

        done(operations().start(vms.get("gpu")).done());
    }

    @Test
    void shouldKeepTheSettingInAnExportAndRejectAnUnknownValue() {
        begin(2);
        start("tpm", 4, "h2", "maintenance=restart");
        String export = pool.await(operations().export());
        done(operations().setVm(vms.get("tpm"), Map.of("maintenance", "migrate")));
        done(operations().setPool("return-vms", "no"));
        assertNotEquals(export, pool.await(operations().export()));

        done(operations().restore(export.lines().toList()));

        assertEquals(export, pool.await(operations().export()));
        assertTrue(assertThrows(
                        LivesetException.class, () -> operations().setVm(vms.get("tpm"), Map.of("maintenance", "yes")))
                .getMessage()
                .contains("migrate or restart or stop"));
    }

    @Test
    void shouldWaitForABackupAlthoughTheHostAllowsColdMoves() {
        begin(2);
        start("db", 4, "h2");
        done(operations().setHost(host("h2"), Map.of("cold-moves", "yes")));
        busy.add("db");
        var out = pool.member("h2").enterMaintenance();
        pass(300);
        assertFalse(out.isDone());

        busy.clear();
        pool.await(out);
        pool.play("expect-vm 1 h1", "expect-starts 1 1");
    }

    @Test
    void shouldGiveTheRoomToProtectedVmsWhenAHostReboots() {
        begin(2);
        allowOvercommit();
        IntStream.range(0, 6).forEach(number -> start("prod" + number, 4, "h2"));
        IntStream.range(0, 2).forEach(number -> start("test" + number, 4, "h2", "protection=none"));
        start("big", 40, "h1");

        pool.play("migration-time 10000", "call-time 10000", "switch-off h2");
        pass(20);
        done(operations().add(SimAction.vm(99).uuid(), "new", 4096, Map.of()));
        done(operations().start(SimAction.vm(99).uuid(), host("h1")).written());
        pass(100);

        IntStream.rangeClosed(1, 6).forEach(vm -> pool.play("expect-vm " + vm + " h1", "expect-starts " + vm + " 1"));
    }

    @Test
    void shouldLetAFailoverTakeTheRoomOfMovesThatWait() {
        begin(3);
        start("db", 40, "h3");
        IntStream.range(0, 12).forEach(number -> start("test" + number, 4, "h2", "protection=none", "hosts=h1,h2"));
        pool.play("migration-time 30000");
        done(operations().beginMaintenance(host("h2")));

        pool.play("power-off h3").runUntil(() -> at("db").equals("h1"), Duration.ofSeconds(40));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPaceOrderedMigrationsFromOneHostOrToOne(boolean toOne) {
        begin(3);
        IntStream.range(0, 8).forEach(number -> start("vm" + number, 1, toOne ? "h" + (1 + number % 2) : "h3"));
        pool.play("migration-time 5000");
        List<VmOrder> orders = IntStream.range(0, 8)
                .mapToObj(number ->
                        operations().migrate(vms.get("vm" + number), host(toOne ? "h3" : "h" + (1 + number % 2))))
                .toList();

        pass(4);
        assertEquals(
                2,
                pool.log().stream().filter(line -> line.contains(" moves VM ")).count());
        orders.forEach(order -> done(order.done()));
    }

    @Test
    void shouldKeepTheStartOrderForStartsOnAChosenHostAndForColdMoves() {
        pool = TestPool.of(2).asShipped();
        start("db", 1, "h2", "delay=20s");
        done(operations().add(SimAction.vm(2).uuid(), "app", 1024, Map.of("order", "1")));
        done(operations().start(SimAction.vm(2).uuid(), host("h2")).written());
        pool.play("15 expect-no-vm 2", "25 expect-vm 2 h2");

        done(operations().beginMaintenance(host("h2")));
        pool.play("15 expect-vm 1 h1", "15 expect-no-vm 2", "35 expect-vm 2 h1");
        assertTrue(pool.journal().history(SimAction.vm(2).uuid()).stream()
                .noneMatch(event -> event.message().contains("unknown state")));
    }

    @Test
    void shouldKeepTheFirstHomeAndLeaveAVmWhereSomeoneHasMovedIt() {
        begin(4);
        start("wanderer", 4, "h4", "hosts=h2,h3,h4");
        start("chosen", 4, "h4", "hosts=h2,h3,h4");
        pool.await(pool.member("h4").enterMaintenance());
        String refuge = at("wanderer");
        pool.await(pool.member(refuge).enterMaintenance());
        bringBack(refuge);
        done(operations().migrate(vms.get("chosen"), host(refuge)).done());

        bringBack("h4");
        pass(60);

        assertEquals(List.of("h4", refuge), List.of(at("wanderer"), at("chosen")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"setting", "age"})
    void shouldLeaveAVmAwayAndEndItsNote(String cause) {
        begin(2);
        start("db", 40, "h2");
        done(operations().setPool("return-vms", cause.equals("setting") ? "no" : "yes"));
        pool.await(pool.member("h2").enterMaintenance());
        if (cause.equals("age")) {
            allowOvercommit();
            UUID squatter = SimAction.vm(2).uuid();
            done(operations().add(squatter, "squatter", 40 * 1024, Map.of()));
            done(operations().start(squatter).written());
            done(operations().endMaintenance(host("h2")));
            assertTrue(
                    pool.await(operations().awaitReturn(host("h2"))).sentence().contains("not back: db."));
            pass(3600);
            done(operations().stop(squatter).done());
        }

        bringBack("h2");
        pass(60);

        assertEquals("h1", at("db"));
    }

    /** With "small" back on h3, no host would have room for "large" if h1 failed. */
    @Test
    void shouldOnlyWarnOfAVmWhoseReturnWouldBreakTheTarget() {
        begin(3);
        start("large", 50, "h1");
        start("db", 12, "h2");
        start("small", 16, "h3");
        start("device", 4, "h3", "maintenance=restart", "hosts=h2,h3");
        unmovable.add("device");
        pool.await(pool.member("h3").enterMaintenance());
        done(operations().endMaintenance(host("h3")));

        CommandResult back = pool.await(operations().awaitReturn(host("h3"))).orThrow();

        assertTrue(back.sentence().endsWith("if they returned to h3: small."), back::sentence);
        assertEquals("h2", at("small"));

        done(operations().stop(vms.get("device")).done());
        assertEquals(CommandResult.OK, pool.await(operations().awaitReturn(host("h3"))));
        assertEquals("h3", at("small"));
    }

    /** "large" needs nearly all of h3 if h1 fails, so only "tiny" can return. Not every VM's return is checked. */
    @Test
    void shouldFindTheOneVmThatCanReturnAmongMany() {
        begin(3);
        start("large", 62, "h1");
        for (int number = 0; number < 16; number++) {
            start("vm" + number, 3, "h3");
        }
        start("tiny", 1, "h3", "hosts=h2,h3");
        pool.await(pool.member("h3").enterMaintenance());
        start("late", 4, "h2");
        done(operations().endMaintenance(host("h3")));

        done(operations().awaitReturn(host("h3")));

        assertEquals("h3", at("tiny"));
    }

    @Test
    void shouldNotRecordAFailedMoveAsDone() {
        begin(2);
        start("db", 4, "h2");
        unmovable.add("db");

        assertEquals(
                Status.REFUSED,
                pool.await(operations().migrate(vms.get("db"), host("h1")).done())
                        .status());
        pass(5);

        assertFalse(told("db").contains("to h1. Done."), told("db"));
        assertTrue(told("db").contains("to h1. Refused. VM db has not moved"), told("db"));
    }

    @Test
    void shouldRaiseAnAlertForAGuestThatIsBackAtOnceAndEndItWithItsBeginning() {
        begin(2);
        start("db", 4, "h2");
        start("web", 4, "h1");
        pool.play("halt-vm 1", "halt-vm 2");
        pass(70);

        for (UUID vm : vms.values()) {
            List<Problem> told = pool.journal().history(vm).stream()
                    .filter(JournalEvent.ProblemEvent.class::isInstance)
                    .map(event -> ((JournalEvent.ProblemEvent) event).problem())
                    .filter(problem -> problem.isAlert() && problem.code() == Problem.Code.VM_CRASH_RESTARTED)
                    .toList();
            assertEquals(2, told.size());
            assertEquals(told.get(0).since(), told.get(1).since());
        }
    }

    @Test
    void shouldAnswerAtOnceIfAVmIsAddedAndRemovedInOneWrite() {
        begin(2);
        List<CompletableFuture<CommandResult>> answers = new ArrayList<>();
        for (int number = 1; number <= 5; number++) {
            answers.add(operations().add(SimAction.vm(number).uuid(), "vm" + number, 1, Map.of()));
            answers.add(operations().remove(SimAction.vm(number).uuid()));
        }

        pool.runUntil(() -> answers.stream().allMatch(CompletableFuture::isDone), Duration.ofSeconds(5));
    }

    @Test
    void shouldRestartAGuestThatCrashesWhileItsMigrationWaits() {
        orderMigrations(8, 30);
        pool.play("halt-vm 7", "5 expect-vm 7 h3", "5 expect-starts 7 2");
    }

    @Test
    void shouldFailOverVmsWhoseMigrationsWaitedForASuspendedHost() {
        orderMigrations(6, 30);
        pool.await(pool.member("h2").suspend());
        pass(100);
        pool.play("power-off h3").runUntil(() -> !at("vm5").isEmpty(), Duration.ofSeconds(40));
    }

    @Test
    void shouldCarryOutWaitingMigrationsUnderTheNextMaster() {
        orderMigrations(6, 30);
        assertEquals(
                Status.REFUSED,
                pool.await(operations().migrate(vms.get("vm5"), host("h2")).written())
                        .status());
        pool.play("power-off h1").runUntil(() -> pool.host("h2").runningVms().size() == 6, Duration.ofMinutes(3));
        pool.play("expect-starts 6 1");
    }

    @Test
    void shouldLeaveInTimeForARebootAlthoughMigrationsWait() {
        orderMigrations(14, 200);
        var left = pool.member("h3").leaveForReboot();
        pool.runUntil(left::isDone, Duration.ofMinutes(14));
        assertEquals(0, pool.host("h3").runningVms().size());
    }

    @Test
    void shouldKeepTheRoomOfAVmDuringItsBackup() {
        begin(2);
        start("db", 30, "h2");
        start("big", 20, "h1");
        busy.add("db");
        done(operations().beginMaintenance(host("h2")));
        orderNewcomer("h1");
        pass(60);
        busy.clear();
        done(operations().awaitMaintenance(host("h2")));
        assertEquals("h1", at("db"));
    }

    @Test
    void shouldKeepTheRoomOfWaitingMovesUnderTheNextMaster() {
        begin(3);
        IntStream.range(0, 6).forEach(number -> start("prod" + number, 8, "h3", "hosts=h2,h3"));
        pool.play("migration-time 40000", "switch-off h3");
        pass(2);
        orderNewcomer("h2");
        pool.play("15 power-off h1");
        pass(300);
        IntStream.rangeClosed(1, 6).forEach(vm -> pool.play("expect-vm " + vm + " h2", "expect-starts " + vm + " 1"));
    }

    @Test
    void shouldBringAVmBackWhileBackupsHoldUpAnotherHost() {
        begin(4);
        IntStream.range(0, 3).forEach(number -> start("db" + number, 4, "h3", "hosts=h2,h3"));
        busy.addAll(vms.keySet());
        start("web", 4, "h4", "hosts=h1,h4");
        pool.await(pool.member("h4").enterMaintenance());
        done(operations().beginMaintenance(host("h3")));
        pass(30);
        bringBack("h4");
        assertEquals("h4", at("web"));
    }

    @Test
    void shouldRaiseAnAlertIfAVmWaitsForAHostThatDoesNotComeBack() {
        begin(2);
        start("gpu", 4, "h2", "maintenance=stop");
        unmovable.add("gpu");
        pool.play("switch-off h2");
        pass(600);
        assertFalse(told("gpu").contains("Problem:"), told("gpu"));
        pass(400);
        assertTrue(told("gpu").contains("Problem: VM gpu is stopped: it has maintenance=stop"), told("gpu"));
        done(operations().start(vms.get("gpu")).done());
    }

    @ParameterizedTest
    @CsvSource({"protection=best-effort, true", "hosts=h1, false"})
    void shouldResetAHostWithoutItsRegionsOnlyForAVmThatCanRestart(String setting, boolean helps) {
        pool = TestPool.of(4).asShipped().allowExtraResets();
        start("lost", 1, "h1", setting);
        start("bystander", 1, "h4", "protection=none");
        pool.play("fail-regions h4 for 400", "power-off h1");
        pass(120);
        assertEquals(
                List.of(!helps, helps),
                List.of(at("lost").isEmpty(), at("bystander").isEmpty()));
    }

    @ParameterizedTest
    @CsvSource({"none, true", "restart, true", "restart, false"})
    void shouldLeaveAGuestRunningWhoseDestinationDies(String protection, boolean isHaOn) {
        begin(3);
        start("db", 4, "h3", "protection=" + protection);
        done(operations().enableHa(isHaOn));
        pool.play("migration-time 60000");
        pass(10);
        var move = operations().migrate(vms.get("db"), host("h2")).done();
        pass(5);
        pool.play("power-off h2");
        pass(120);

        assertEquals("h3", at("db"));
        assertNotEquals(CommandResult.Status.DONE, pool.await(move).status());
        assertFalse(told("db").contains("went down") || told("db").contains("unexpectedly"), told("db"));
    }

    @Test
    void shouldGiveTheRoomOfWaitingMovesToAFailover() {
        begin(3);
        IntStream.range(0, 12).forEach(number -> start("vm" + number, 4, "h3"));
        List<UUID> moving = List.copyOf(vms.values());
        start("db", 30, "h2");
        pool.play("migration-time 60000");
        moving.forEach(vm -> done(operations().migrate(vm, host("h1")).written()));
        pool.play("power-off h2");

        pass(25);
        assertEquals("h1", at("db"));
        pass(660);
        assertEquals(9, vms.keySet().stream().filter(vm -> at(vm).equals("h1")).count(), "the others do not fit");
    }

    @Test
    void shouldKeepRedirectOrCancelAWaitingMove() {
        orderMigrations(5, 40);
        done(operations().setVm(vms.get("vm2"), Map.of("order", "3")));
        done(operations().migrate(vms.get("vm3"), host("h3")).done());
        done(operations().migrate(vms.get("vm4"), host("h4")).done());
        pass(60);

        assertEquals(List.of("h2", "h3", "h4"), List.of(at("vm2"), at("vm3"), at("vm4")));
    }

    @Test
    void shouldMigrateIfTheStatefileHasNoRoomForANote() {
        begin(3);
        pool.roomFor(15);
        IntStream.range(0, 15).forEach(number -> start("vm" + number, 1, "h3"));
        pool.play("migration-time 5000");

        vms.values().stream()
                .map(vm -> operations().migrate(vm, host("h2")).done())
                .toList()
                .forEach(this::done);

        vms.keySet().forEach(vm -> assertEquals("h2", at(vm)));
    }

    @Test
    void shouldNotCallAMoveDoneWhoseSourceHasDied() {
        orderMigrations(3, 60);
        pool.play("power-off h3");
        pass(60);

        for (String vm : vms.keySet()) {
            assertTrue(told(vm).contains("Host h3 has failed"), told(vm));
            assertFalse(told(vm).contains("to h2. Done"), told(vm));
        }
    }

    @Test
    void shouldSayWhichMovesHaveReachedADestinationThatIsEmptied() {
        orderMigrations(3, 30);
        done(operations().beginMaintenance(host("h2")));
        pass(90);

        assertTrue(told("vm0").contains("to h2. Done"), told("vm0"));
        assertTrue(told("vm2").contains("Host h2 is in maintenance"), told("vm2"));
    }

    @Test
    void shouldStartAVmAtOnceAfterAStuckOneHasFailedToMoveAgain() {
        begin(3);
        start("gpu", 1, "h3");
        unmovable.add("gpu");
        done(operations().beginMaintenance(host("h3")));
        pass(15);
        pool.await(operations().migrate(vms.get("gpu"), host("h2")).done());

        orderNewcomer("h1");
        pass(5);

        assertEquals(2, pool.runningCount());
    }

    @Test
    void shouldCountTheWaitForAHostFromTheEndOfItsMaintenance() {
        begin(3);
        start("gpu", 1, "h3", "maintenance=stop", "hosts=h3");
        done(operations().beginMaintenance(host("h3")));
        done(operations().awaitMaintenance(host("h3")));
        pool.play("power-off h3");
        pass(1000);
        done(operations().endMaintenance(host("h3")));

        pass(60);
        assertFalse(needsAbsentHost());
        pass(900);
        assertTrue(needsAbsentHost());
    }

    @Test
    void shouldKeepTheAlertForAnAbsentHostThroughAReboot() {
        begin(3);
        start("gpu", 1, "h3", "maintenance=stop", "hosts=h3");
        pool.play("switch-off h3");
        pass(1000);
        pool.play("reboot h1");
        pass(150);

        assertTrue(needsAbsentHost());
    }

    @Test
    void shouldPageNobodyForAnOrderedStartThatWaitsForItsGroup() {
        begin(3);
        start("db", 1, "h2", "delay=40s");
        start("web", 1, "h3", "order=1");

        assertFalse(told("web").contains("Problem"), told("web"));
    }

    @Test
    void shouldBringAVmBackToAHostOnWhichItHadFailedEarlier() {
        begin(2);
        pool.play("refuse-vm 1 h1 for 20").play("refuse-vm 1 h2 for 20");
        UUID db = SimAction.vm(1).uuid();
        vms.put("db", db);
        done(operations().add(db, "db", 1024, Map.of()));
        done(operations().start(db).done(Duration.ofMinutes(5)));
        done(operations().migrate(db, host("h2")).done());
        done(operations().beginMaintenance(host("h2")));
        done(operations().awaitMaintenance(host("h2")));

        bringBack("h2");

        assertEquals("h2", at("db"));
    }

    @Test
    void shouldDropAWaitingMoveThatAFailoverHasMadeBreakItsGroup() {
        begin(3);
        start("x", 1, "h1");
        start("y", 1, "h1");
        start("a", 1, "h1", "group=1", "apart=always");
        pool.play("migration-time 60000");
        vms.values().forEach(vm -> done(operations().migrate(vm, host("h2")).written()));
        start("b", 1, "h3", "group=1", "apart=always");

        pool.play("power-off h3");
        pass(240);

        assertEquals(List.of("h1", "h2"), List.of(at("a"), at("b")));
    }

    @ParameterizedTest
    @CsvSource({"migrate", "restart", "stop"})
    void shouldMigrateToAnotherHostIfTheDestinationOfADrainDies(String allowed) {
        begin(3);
        start("db", 1, "h3", "prefer=h2", "maintenance=" + allowed);
        pool.play("migration-time 100000");
        done(operations().beginMaintenance(host("h3")));
        pass(15);

        pool.play("power-off h2");
        done(operations().awaitMaintenance(host("h3")));

        assertEquals("h1", at("db"));
        pool.play("expect-starts 1 1");
    }

    @Test
    void shouldAskForTheLostDestinationOfAVmThatIsGoneFromItsSource() {
        orderMigrations(1, 100);
        pool.play("power-off h2");
        pass(40);
        pool.play("halt-vm 1");
        pass(120);
        assertTrue(told("vm0").contains("may have migrated to h2"), told("vm0"));

        done(operations().confirmOff(host("h2")));

        pool.runUntil(() -> pool.runningCount() == 1);
    }

    @Test
    void shouldLetAWaitingMoveFollowAVmOfItsGroupThatIsLeaving() {
        orderMigrations(2, 20);
        start("a", 1, "h3", "group=1", "apart=always");
        start("b", 1, "h2", "group=1", "apart=always");
        pool.play("migration-time 60000");
        done(operations().migrate(vms.get("b"), host("h4")).written());

        done(operations().migrate(vms.get("a"), host("h2")).done());

        assertEquals(List.of("h2", "h4"), List.of(at("a"), at("b")));
    }

    /** The master's storage becomes slow, so that it is reset just after it has written the migration's last permit. */
    @Test
    void shouldReturnAVmWhoseMigrationHasOutlivedItsMaster() {
        pool = TestPool.of(
                        SimPools.withTimings(3, TimingPresets.balanced()).withPolicy(PoolConfig.Policy.MAJORITY),
                        SimSettings.calm(),
                        1)
                .asShipped()
                .allowExtraResets()
                .eachHost((host, member) -> member.vms(new MigratingHypervisor(host, this::checkMove), 65_536));
        start("db", 4, "h3", "hosts=h2,h3");
        pool.play("migration-time 20000");
        done(operations().beginMaintenance(host("h3")));
        pass(10);
        pool.world().host(0).storage().addLatency(8_000_000_000L);
        pass(70);
        pool.world().host(0).storage().addLatency(-8_000_000_000L);
        pass(120);

        bringBack("h3");

        assertEquals("h3", at("db"));
    }

    /** The pool has stopped the VM itself, so it owes the start until the destination has reported it. */
    @Test
    void shouldFinishAMoveWhoseDestinationDiesAsHaIsTurnedOff() {
        moveByRestart();
        pool.play("slow-calls h3 for 20").runUntil(() -> at("db").equals("h3"));

        loseDestinationAndTurnHaOff();

        assertTrue(Set.of("h1", "h2").contains(at("db")), told("db"));
    }

    @Test
    void shouldLeaveAVmDownWithHaOffOnceItsMoveIsDone() {
        done(moveByRestart().done());

        loseDestinationAndTurnHaOff();

        assertEquals("", at("db"));
    }

    private VmOrder moveByRestart() {
        pool = TestPool.of(3).asShipped();
        start("db", 1, "h2");
        return operations().migrate(vms.get("db"), host("h3"));
    }

    private void loseDestinationAndTurnHaOff() {
        pool.play("power-off h3");
        done(operations().enableHa(false));
        pass(180);
    }

    private boolean needsAbsentHost() {
        return view().problems().stream().anyMatch(problem -> problem.code() == Problem.Code.VM_NEEDS_ABSENT_HOST);
    }

    /** Orders more migrations from h3 to h2 than may run at once. */
    private void orderMigrations(int count, int secondsEach) {
        begin(4);
        IntStream.range(0, count).forEach(number -> start("vm" + number, 1, "h3"));
        pool.play("migration-time " + secondsEach * 1000);
        vms.values().forEach(vm -> done(operations().migrate(vm, host("h2")).written()));
        pass(10);
    }

    private void orderNewcomer(String host) {
        allowOvercommit();
        UUID vm = SimAction.vm(99).uuid();
        done(operations().add(vm, "new", 30 * 1024, Map.of("protection", "none", "hosts", host)));
        done(operations().start(vm).written());
    }

    private void begin(int hosts) {
        pool = TestPool.of(hosts)
                .asShipped()
                .eachHost((host, member) -> member.vms(new MigratingHypervisor(host, this::checkMove), 65_536));
    }

    private void checkMove(VmMove move) throws IOException {
        if (busy.contains(move.vm().name())) {
            throw new VmBusyException("a backup is running");
        } else if (unmovable.contains(move.vm().name())) {
            throw new IOException("it has a host device");
        }
    }

    private void beginHalfFull() {
        begin(3);
        IntStream.range(0, 6).forEach(number -> start("vm" + number, 16, "h" + (1 + number % 3)));
    }

    private void bringBack(String host) {
        done(operations().endMaintenance(host(host)));
        done(operations().awaitReturn(host(host)));
    }

    private String told(String vm) {
        return pool.journal().history(vms.get(vm)).stream()
                .map(JournalEvent::message)
                .collect(Collectors.joining("\n"));
    }
}
