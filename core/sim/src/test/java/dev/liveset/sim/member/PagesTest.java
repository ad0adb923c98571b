package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.TimingPresets;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Code;
import dev.liveset.sim.TestHost;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Planned work that goes as ordered pages nobody, and everything else does. */
@Tag("slow")
class PagesTest extends ShippedPool {
    private List<Code> planned() {
        return view().problems().stream()
                .filter(Problem::isPlanned)
                .map(Problem::code)
                .toList();
    }

    private void beginHalfFull() {
        begin(3);
        for (int number = 0; number < 6; number++) {
            start("vm" + number, 16, "h" + (1 + number % 3));
        }
    }

    private void maintain(String host) {
        done(operations().beginMaintenance(id(host), MaintenanceOptions.NONE.withAnyway(true)));
        done(operations().awaitMaintenance(id(host)));
    }

    private void bringBack(String host) {
        done(operations().endMaintenance(id(host)));
        done(operations().awaitReturn(id(host)));
    }

    @Test
    void shouldListWhatAMaintenanceLeavesUnprotectedAndPageOnlyAfterAnHour() {
        begin(2);
        start("db", 4, "h2");
        maintain("h2");
        pass(59 * 60);
        assertEquals(List.of(), pages());
        assertTrue(planned().contains(Code.OVERCOMMITTED), view().problems()::toString);
        assertEquals(1, gauge("liveset_planned_hosts_out"));
        assertEquals(1, gauge("liveset_planned_shortfall"));

        pass(90);
        assertEquals(List.of(Code.HOST_OVERDUE, Code.OVERCOMMITTED), pages());
        assertEquals(0, gauge("liveset_planned_hosts_out"));
        assertEquals(0, gauge("liveset_planned_shortfall"));

        bringBack("h2");
        pass(20);
        assertEquals(List.of(), pool.journal().openProblems());
    }

    @Test
    void shouldPageAtOnceForAMissedTargetThatSomeoneHasChosen() {
        beginHalfFull();
        done(operations().tolerate(1));
        maintain("h3");
        pass(20);

        assertEquals(List.of(Code.OVERCOMMITTED), pages());
        assertEquals(0, gauge("liveset_planned_shortfall"));
    }

    @Test
    void shouldPageForAShortfallThatWouldOutlastTheMaintenance() {
        begin(3);
        allowOvercommit();
        maintain("h3");
        start("a", 40, "h1", "hosts=h1,h2");
        pass(20);
        assertEquals(List.of(), pages());

        start("b", 40, "h2", "hosts=h1,h2");
        pass(20);
        assertEquals(List.of(Code.OVERCOMMITTED), pages());
    }

    @Test
    void shouldPageForAShortfallThatARunningMigrationDoesNotCause() {
        begin(2);
        allowOvercommit();
        start("small", 1, "h1");
        start("a", 40, "h1");
        pool.play("migration-time 120000");
        done(operations().migrate(vms.get("small"), id("h2")).written());
        pass(20);
        assertEquals(List.of(), pages());

        start("b", 40, "h2");
        pass(20);
        assertEquals("h1", pool.hostOf(vms.get("small")).orElseThrow().name());
        assertEquals(List.of(Code.OVERCOMMITTED), pages());
    }

    @Test
    void shouldPageNobodyForAShortfallThatEndsWithAMigration() {
        begin(2);
        start("a", 30, "h1");
        start("b", 30, "h2");
        pool.play("migration-time 60000");
        done(operations().migrate(vms.get("a"), id("h2")).done());
        pass(20);

        assertEquals(List.of(), pages());
    }

    @Test
    void shouldSayWhatBringsAVmBackToAHostThatIsOut() {
        begin(2);
        start("db", 4, "h2");
        maintain("h2");
        assertEquals("End the maintenance of h2 when its work is done.", adviceForMove("db"));

        pool.play("power-off h2");
        done(operations().endMaintenance(id("h2")));
        pass(5);
        assertEquals("If h2 does not come back by itself, check that machine.", adviceForMove("db"));
    }

    private String adviceForMove(String vm) {
        return view().vm(vms.get(vm)).orElseThrow().whyNotMoved().orElseThrow().advice();
    }

    @Test
    void shouldPageAtOnceForAFailureDuringAMaintenance() {
        begin(4);
        start("db", 4, "h3");
        maintain("h4");
        pool.play("power-off h3");
        pass(50);

        assertTrue(pages().contains(Code.HOST_FAILED), pages()::toString);
        assertEquals(1, gauge("liveset_planned_hosts_out"));
    }

    @Test
    void shouldPageForAHostThatDiesWhileItIsEmptiedUntilThatIsConfirmed() {
        begin(3);
        start("db", 4, "h3");
        pool.play("migration-time 60000");
        done(operations().beginMaintenance(id("h3")));
        pass(5);
        pool.play("power-off h3");
        pass(60);
        assertTrue(pages().contains(Code.HOST_FAILED), pages()::toString);

        done(operations().confirmOff(id("h3")));
        pass(20);
        assertEquals(List.of(), pool.journal().openProblems());
    }

    @Test
    void shouldPageNobodyForASuspensionOrAReboot() {
        beginHalfFull();
        pool.await(pool.member("h3").suspend());
        pass(120);
        assertTrue(planned().contains(Code.HOST_SUSPENDED), view().problems()::toString);
        assertEquals(2, gauge("liveset_planned_vms_waiting"));
        pool.play("power-on h3");
        pass(30);
        pool.play("switch-off h2");
        pass(180);
        pool.play("power-on h2");
        pass(90);

        assertEquals(List.of(), pages());
    }

    @Test
    void shouldPageNobodyWhileStartGroupsTakeTheirTurnsAfterPoolOn() {
        begin(2);
        start("db", 4, "h1", "delay=90s");
        start("app", 4, "h2", "order=1");
        done(operations().poolOff());
        pass(20);
        var on = operations().poolOn();
        pass(70);
        assertEquals(List.of(Code.VM_WAITING), planned());
        assertTrue(view().problems().get(0).message().contains("db have a start delay"), view().problems()::toString);
        assertEquals(1, gauge("liveset_planned_vms_waiting"));

        done(on);
        pass(40);
        assertTrue(pool.hostOf(vms.get("app")).isPresent());
        assertEquals(List.of(), pages());
    }

    @Test
    void shouldPageForAStartThatFailsAfterPoolOn() {
        begin(2);
        start("db", 4, "h1");
        done(operations().poolOff());
        pass(10);
        pool.play("refuse-vm 1 h1 for 100", "refuse-vm 1 h2 for 100");
        var unused = operations().poolOn();
        pass(45);

        assertEquals(List.of(Code.VM_START_FAILING), pages());
    }

    @Test
    void shouldWaitForTheRebootOfAPinnedVmsHostButNotForEver() {
        begin(2);
        start("gpu", 4, "h2", "hosts=h2");
        pool.play("switch-off h2");
        pass(10 * 60);
        assertFalse(pool.hostOf(vms.get("gpu")).isPresent());
        assertEquals(List.of(), pages());

        pool.run(Duration.ofMinutes(8));
        assertEquals(List.of(Code.VM_NEEDS_ABSENT_HOST), pages());
    }

    @ParameterizedTest
    @CsvSource({"h1, 1", "h3, 1", "h3, 20", "h3, 60"})
    void shouldPageOnceForAHostThatFailsHoweverSoonItIsBack(String host, int seconds) {
        begin(3);
        start("db", 4, host);
        pool.play("power-off " + host + " for " + seconds);
        pass(200);

        assertEquals(1, Collections.frequency(pages(), Code.HOST_FAILED), pages()::toString);
        assertEquals(List.of(), pool.journal().openProblems());
    }

    @Test
    void shouldPageOnceForABlackoutAndNotAtAllIfThePoolWasOff() {
        begin(3);
        start("db", 4, "h2");
        done(operations().poolOff());
        pass(20);
        pool.play("power-off-together all for 30");
        pass(150);
        assertEquals(List.of(), pages());

        done(operations().poolOn());
        pass(20);
        pool.play("power-off-together all for 30");
        pass(150);
        assertEquals(List.of(Code.POOL_WAS_DOWN), pages());
    }

    @Test
    @Tag("slow")
    void shouldChangeToSlowerTimingsWithHaOffAndPageNobody() {
        begin(5).withSeed(5);
        start("db", 4, "h2");
        done(operations().enableHa(false));
        pass(30);

        changeToPatientTimings();

        assertEquals(List.of(), pages());
    }

    @Test
    @Tag("slow")
    void shouldChangeToSlowerTimingsWithHaOffAndAHostInMaintenance() {
        begin(3);
        start("db", 4, "h2");
        pool.await(pool.member("h1").enterMaintenance(id("h3")));
        done(operations().enableHa(false));
        pass(30);

        changeToPatientTimings();

        assertEquals(List.of(), pages());
    }

    private void changeToPatientTimings() {
        var change = pool.member("h1").change(now -> now.withTimings(TimingPresets.patient()));
        pool.runUntil(change::isDone, Duration.ofMinutes(15));
        change.join();
        pass(60);
    }

    @Test
    void shouldPageNobodyAndReportNoCrashForChangesOfThePool() {
        begin(3).spareMachines(1);
        start("db", 4, "h2");
        pool.await(pool.member("h1").change(now -> now.withTimings(TimingPresets.patient())));
        pass(40);
        TestHost added = pool.newMachine();
        pool.await(pool.member("h1").admit(added.id(), added.name()));
        pool.play("power-on " + added.name());
        pass(120);

        assertEquals(List.of(), pages());
        assertEquals(
                List.of(),
                pool.journal().history().stream()
                        .filter(event -> event.type() == JournalEvent.Type.HOST_FAILED
                                || event.message().contains("came back after"))
                        .toList());
    }

    @Test
    void shouldNotTakeAnAlertBackWhenPlannedWorkBegins() {
        beginHalfFull();
        pool.play("power-off h3");
        pass(60);
        assertTrue(pages().contains(Code.OVERCOMMITTED), pages()::toString);
        done(operations().beginMaintenance(id("h3"), MaintenanceOptions.NONE.withAnyway(true)));
        pass(30);

        List<Code> ended = alerts(JournalEvent.Type.PROBLEM_ENDED).stream()
                .map(Problem::code)
                .toList();
        assertTrue(ended.contains(Code.HOST_FAILED) && !ended.contains(Code.OVERCOMMITTED), ended::toString);
    }

    @Test
    void shouldKeepTheAlertForAHostThatDiedWhileItWasEmptiedThroughAnUpgradeOfTheOthers() {
        begin(3);
        start("db", 4, "h3");
        pool.play("migration-time 60000");
        done(operations().beginMaintenance(id("h3")));
        pool.play("5 power-off h3");
        pass(60);
        for (String host : List.of("h2", "h1")) {
            pool.await(pool.member(host).suspend());
            pool.play("3 power-on " + host);
            pass(60);
        }
        assertTrue(hasOpen(Code.HOST_FAILED));

        done(operations().confirmOff(id("h3")));
        pass(20);
        assertFalse(hasOpen(Code.HOST_FAILED));
    }

    private boolean hasOpen(Code code) {
        return pool.journal().openProblems().stream().anyMatch(problem -> problem.code() == code);
    }

    @ParameterizedTest
    @CsvSource({"h3, 1", "h1, 0"})
    void shouldPageForASuspendedHostThatRebootsOnlyIfItHadVms(String hostOfVm, int alerts) {
        begin(3);
        start("db", 4, hostOfVm);
        pass(10);
        pool.await(pool.member("h3").suspend());
        pool.play("20 power-off h3 for 30");
        pass(150);

        assertEquals(Collections.nCopies(alerts, Code.HOST_FAILED), pages());
        assertEquals(
                alerts,
                pool.journal().history().stream()
                        .filter(event -> event.type() == JournalEvent.Type.VM_LOST)
                        .count());
        assertEquals(List.of(), pool.journal().openProblems());
    }
}
