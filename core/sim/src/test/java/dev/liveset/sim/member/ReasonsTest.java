package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.codec.PoolKeys;
import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.MemberState;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Code;
import dev.liveset.member.VmView;
import dev.liveset.sim.TestHost;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A stated reason has evidence, and gives way to a better one. */
@Tag("slow")
class ReasonsTest extends ShippedPool {
    private Problem why(String vm) {
        return view().vm(vms.get(vm)).flatMap(VmView::whyNotRunning).orElseThrow();
    }

    private List<Problem> listed(Code code) {
        return view().problems().stream()
                .filter(problem -> problem.code() == code)
                .toList();
    }

    @Test
    void shouldNeverBlameOneHostsPathForAnOutageOfTheWholeStorage() {
        begin(3);
        start("db", 4, "h2");
        for (int round = 0; round < 5; round++) {
            pass(41);
            pool.play("fail-all-storage for 60");
            pass(35);
            String master = view().master().orElseThrow().name();
            assertEquals(
                    List.of(Code.POOL_LOST_STATEFILE),
                    pool.member(master).journal().openProblems().stream()
                            .filter(problem -> problem.alertName().equals("HA_STATEFILE_LOST"))
                            .map(Problem::code)
                            .toList());
            pass(25);
        }

        List<Problem> early = alerts(JournalEvent.Type.PROBLEM_RAISED).stream()
                .filter(problem -> problem.code() == Code.HOST_LOST_STATEFILE)
                .toList();
        assertFalse(early.isEmpty(), "no alert came before the hosts had agreed");
        early.forEach(problem -> assertTrue(problem.message().contains("not known yet"), problem::toString));
    }

    @Test
    void shouldBlameOneHostsPathOnceTheOthersAreKnownToHaveTheStatefile() {
        begin(3).start().allowExtraResets();
        pass(30);
        pool.play("fail-storage h1 for 20");
        pass(18);

        Problem lost = listed(Code.HOST_LOST_STATEFILE).get(0);
        assertTrue(lost.advice().startsWith("It kept working on h2, h3, so check h1's path"), lost::toString);
    }

    @Test
    void shouldReplaceTheAlertOfAVmWhoseReasonChangesWithoutCallingItResolved() {
        begin(2);
        allowOvercommit();
        start("db", 40, "h2");
        start("other", 40, "h1");
        pool.play("power-off h2");
        pass(60);
        pool.play("lock-vm-disk 1 for 200");
        done(operations().stop(vms.get("other")).done());
        pass(40);

        List<Problem> raised = alerts(JournalEvent.Type.PROBLEM_RAISED).stream()
                .filter(problem -> problem.subject().equals("db"))
                .toList();
        assertEquals(
                List.of(Code.VM_NO_ROOM, Code.VM_DISK_LOCKED),
                raised.stream().map(Problem::code).toList());
        assertEquals(raised.get(0).since(), raised.get(1).since());
        assertTrue(alerts(JournalEvent.Type.PROBLEM_ENDED).stream()
                .noneMatch(problem -> problem.vm().isPresent()));
        assertTrue(why("db").advice().contains("NFS"), why("db")::toString);
    }

    @Test
    void shouldQuoteTheHypervisorOnALockAndBlameNoDeadHostIfNoneHasFailed() {
        begin(2);
        UUID vm = add("db", 4);
        pool.play("lock-vm-disk 1 for 30");
        var started = operations().start(vm).done();
        pass(20);

        Problem why = why("db");
        assertEquals(Code.VM_DISK_LOCKED, why.code());
        assertTrue(why.message().endsWith("Its hypervisor says: a disk is locked: simulated lease."), why::toString);
        String said = why + " " + pool.journal().history(vm);
        assertFalse(said.contains("NFS") || said.contains("fail"), said);

        done(started);
        pass(5);
        assertEquals(List.of(), view().problems());
    }

    @Test
    void shouldNotSayThatAVmWhichNeverRanWasShutDown() {
        begin(2);
        UUID vm = add("db", 4);
        pass(5);
        assertEquals(
                "VM db is stopped: it has not been told to start.", why("db").message());

        done(operations().start(vm).done());
        pass(5);
        done(operations().stop(vm).done());
        assertTrue(why("db").message().contains("shut down"), why("db")::toString);
    }

    @Test
    void shouldNotAdviseBringingHostsBackWhileAllAreOnline() {
        begin(2);
        allowOvercommit();
        start("a", 40, "h1");
        start("b", 40, "h2");
        pass(5);
        assertTrue(listed(Code.OVERCOMMITTED).get(0).advice().startsWith("Add a host, free some memory"));

        pool.play("power-off h2");
        pass(40);
        assertTrue(listed(Code.OVERCOMMITTED).get(0).advice().startsWith("Bring h2 back"));
    }

    @Test
    void shouldRecordTheLossOfAVmThatWasLeavingForAMaintenance() {
        begin(3);
        start("db", 4, "h2");
        pool.play("migration-time 30000");
        done(operations().beginMaintenance(id("h2")));
        pass(5);
        int before = pool.member("h1").journal().history().size();
        pool.play("lose-host h2");
        pass(60);

        List<JournalEvent.Type> wanted = List.of(
                JournalEvent.Type.HOST_FAILED,
                JournalEvent.Type.VM_LOST,
                JournalEvent.Type.VM_RESTARTED,
                JournalEvent.Type.HOST_MAINTENANCE);
        assertEquals(
                Set.copyOf(wanted),
                pool.member("h1").journal().history().stream()
                        .skip(before)
                        .map(JournalEvent::type)
                        .filter(type -> wanted.contains(type) || type.name().startsWith("VM_"))
                        .collect(Collectors.toSet()));
    }

    @Test
    void shouldRecordTheLossOfAStoppingVmWithTheFailureOfItsHost() {
        begin(3);
        start("db", 4, "h2");
        pool.play("call-time 8000");
        operations().restart(vms.get("db"));
        pass(4);
        pool.play("lose-host h2");
        pool.runUntil(() -> isRecorded(JournalEvent.Type.HOST_FAILED));
        pass(1);

        assertTrue(isRecorded(JournalEvent.Type.VM_LOST), "it would be dropped if the master failed now");
    }

    @Test
    void shouldReportTheFailureOfAHostThatHasJustReturned() {
        begin(3);
        start("db", 4, "h3");
        pool.await(pool.member("h3").suspend());
        pass(40);
        pool.play("power-on h3");
        pool.runUntil(() -> view().host(id("h3")).orElseThrow().isLive());
        pool.play("lose-host h3");
        pass(60);

        assertEquals(HostView.State.OFFLINE, view().host(id("h3")).orElseThrow().state());
        assertTrue(isRecorded(JournalEvent.Type.HOST_FAILED));
        assertTrue(isRecorded(JournalEvent.Type.VM_RESTARTED));
    }

    private boolean isRecorded(JournalEvent.Type type) {
        return pool.member("h1").journal().history().stream().anyMatch(event -> event.type() == type);
    }

    @Test
    void shouldCountAHostAsSoonAsItIsBackAndArmed() {
        begin(3);
        start("a", 40, "h1");
        start("b", 40, "h2");
        pool.await(pool.member("h3").suspend());
        pass(20);
        pool.play("power-on h3");
        int looks = 0;
        for (int tenth = 0; tenth < 200; tenth++) {
            pool.run(Duration.ofMillis(100));
            PoolView view = pool.await(pool.member("h2").view());
            HostView back = view.host(id("h3")).orElseThrow();
            if (back.isLive() && back.armed().orElse(false)) {
                looks++;
                assertEquals(OptionalInt.of(1), view.failuresTolerated());
            }
        }
        assertTrue(looks > 0);
    }

    @Test
    void shouldJudgeThePlaceOfAStartingVmOnlyWhenItRuns() {
        begin(2);
        start("dns1", 4, "h1", "group=1");
        start("dns2", 4, "h2", "group=1");
        pool.play("lock-vm-disk 2 for 60", "lose-host h2");
        for (int look = 0; look < 55; look++) {
            pass(1);
            assertEquals(List.of(), listed(Code.VM_MISPLACED));
        }

        pass(40);
        assertTrue(listed(Code.VM_MISPLACED).get(0).message().endsWith("share h1."));
    }

    @Test
    void shouldJudgeThePlaceOfAMigratingVmOnlyWhenItHasArrived() {
        begin(2);
        start("dns1", 4, "h1", "group=1");
        start("dns2", 4, "h2", "group=1");
        pool.play("migration-time 30000");
        done(operations().beginMaintenance(id("h2")));
        for (int look = 0; look < 25; look++) {
            pass(1);
            assertEquals(List.of(), listed(Code.VM_MISPLACED));
        }

        pass(20);
        assertTrue(listed(Code.VM_MISPLACED).get(0).message().endsWith("share h1."));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldMentionKeysAfterLateStorageOnlyDuringAKeyChange(int keys) {
        begin(2);
        byte[] key = new byte[32];
        if (keys > 0) {
            pool.withKey(keys == 1 ? PoolKeys.of(key) : PoolKeys.of(key, new byte[16]));
        }
        start("db", 4, "h1");
        pool.play("power-off-together all for 30", "fail-all-storage for 90");
        pass(200);

        assertEquals(
                keys == 2,
                pool.journal().history().stream()
                        .anyMatch(event -> event.message().contains(" key")));
    }

    /** Looks from h1 ten times a second. */
    private void assertNeverListed(int seconds, Code... codes) {
        for (int look = 0; look < 10 * seconds; look++) {
            pool.run(Duration.ofMillis(100));
            List<Problem> problems = view().problems();
            assertTrue(problems.stream().noneMatch(one -> List.of(codes).contains(one.code())), problems::toString);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldPromiseNothingBeforeItHasReadTheVms(int hosts) {
        begin(hosts);
        start("db", 4, "h1");
        pool.play("power-off-together all for 30");
        pass(29);
        pool.runUntil(() -> pool.host("h2").isRunning());

        Set<Integer> promised = new TreeSet<>();
        for (int look = 0; look < 3_000; look++) {
            pool.run(Duration.ofMillis(10));
            var unused = pool.member("h2")
                    .view()
                    .thenAccept(view -> view.failuresTolerated().ifPresent(promised::add));
        }

        assertEquals(hosts - 1, Collections.max(promised));
    }

    @Test
    void shouldNotLoseSightOfAVmAtTheEndOfItsMigration() {
        begin(3);
        start("db", 4, "h2");
        for (String to : List.of("h3", "h2", "h1", "h3")) {
            var moved = operations().migrate(vms.get("db"), id(to)).done();
            assertNeverListed(6, Code.VM_STATE_UNKNOWN);
            done(moved);
        }
    }

    @Test
    void shouldNotAskWhetherAHostIsOffWhileItResumes() {
        begin(3);
        start("db", 4, "h2");
        pool.await(pool.member("h2").suspend());
        pass(20);
        pool.play("power-on h2");

        assertNeverListed(8, Code.VM_ON_UNFENCED_HOST, Code.HOST_NOT_FENCED, Code.HOST_UNARMED);
    }

    @Test
    void shouldNotMissAWatchdogThatIsOnlyStoppingOrStarting() {
        begin(3);
        start("db", 4, "h3");
        pool.play("reboot h3");
        assertNeverListed(20, Code.HOST_UNARMED);
        done(operations().enableHa(false));
        pass(10);
        var unused = operations().enableHa(true);
        assertNeverListed(10, Code.HOST_UNARMED);

        done(operations().enableHa(false));
        pass(10);
        pool.play("lose-watchdog h2 for 100");
        unused = operations().enableHa(true);
        pass(40);
        assertTrue(pages().contains(Code.HOST_UNARMED), pages()::toString);
    }

    @Test
    void shouldNotSayThatCordonedHostsLackMemory() {
        begin(2);
        start("db", 4, "h2");
        done(operations().cordon(id("h1")));
        pool.play("power-off h2");
        pass(40);

        String said = pool.journal().history(vms.get("db")).toString();
        assertTrue(said.contains("no host that may run it takes VMs now") && !said.contains("lacks"), said);
    }

    private List<String> crashes() {
        return pool.journal().history().stream()
                .filter(event -> event.message().contains("came back after"))
                .map(JournalEvent::hostName)
                .toList();
    }

    @Test
    void shouldReportAPowerFailureButNoChangeOrUpgradeAsOneWhileHaIsOff() {
        begin(3).spareMachines(1);
        start("db", 4, "h2");
        done(operations().enableHa(false));
        pass(15);
        pool.await(pool.member("h2").handOver());
        pool.play("power-on h2");
        pass(60);
        TestHost added = pool.newMachine();
        var admitted = pool.member("h1").admit(added.id(), added.name());
        pool.play("power-on " + added.name());
        pool.await(admitted);
        pass(120);
        assertEquals(List.of(), crashes());
        assertEquals(List.of(), pages());

        pool.play("power-off h3 for 30");
        pass(90);
        assertEquals(List.of("h3"), crashes());
    }

    @Test
    void shouldBlameTheHostThatIsCutOffOnBothSidesOfItsCable() {
        begin(3);
        pool.play("cut-network h3 for 9");
        Set<String> blamed = new TreeSet<>();
        for (int look = 0; look < 40; look++) {
            pool.run(Duration.ofMillis(200));
            for (TestHost host : pool.hosts()) {
                host.member().view().join().problems().stream()
                        .filter(problem -> problem.code() == Code.HOST_NOT_RESPONDING)
                        .forEach(problem -> blamed.add(host + " blames " + problem.subject()));
            }
        }
        assertEquals(Set.of("h1 blames h3", "h2 blames h3", "h3 blames h3"), blamed);
    }

    @Test
    void shouldNotBlameTheWatchdogOfAHostThatHasRebootedBeforeItsRemoval() {
        begin(3);
        start("pinned", 4, "h2", "hosts=h2");
        done(operations().setPool("timings", "patient"));
        pass(30);
        pool.play("power-off h2 for 65");
        Set<Code> reasons = new TreeSet<>();
        for (int look = 0; look < 120; look++) {
            pass(1);
            pool.member("h1")
                    .view()
                    .join()
                    .vm("pinned")
                    .flatMap(vm -> vm.whyNotRunning())
                    .ifPresent(why -> reasons.add(why.code()));
        }
        assertTrue(
                reasons.contains(Code.VM_WAITING) && !reasons.contains(Code.VM_NEEDS_CLOSED_HOST), reasons::toString);
    }

    @Test
    void shouldShowNoHostAsUnarmedWhileItsWatchdogRuns() {
        begin(3);
        start("db", 4, "h2");
        for (int round = 0; round < 4; round++) {
            pool.run(Duration.ofMillis(15_000 + 70 * round));
            done(operations().enableHa(false));
            for (int look = 0; look < 60; look++) {
                for (HostView host : view().hosts()) {
                    assertTrue(
                            host.armed().orElse(true) || !pool.host(host.id()).isArmed(), host::toString);
                }
                pool.run(Duration.ofMillis(100));
            }
            assertTrue(view().hosts().stream().noneMatch(host -> host.armed().orElse(true)));
            assertTrue(pool.hosts().stream().noneMatch(TestHost::isArmed));
            assertEquals(0, gauge("liveset_armed"));
            done(operations().enableHa(true));
        }
    }

    @ParameterizedTest
    @CsvSource({"group=1, h2, h2", "together=1, h2, h3", "prefer=h1, h2, h2"})
    void shouldStartAVmAtItsHomeAfterPoolOnInsteadOfMigratingItThere(String rule, String first, String second) {
        begin(3);
        start("a", 4, first, rule);
        start("b", 4, second, rule);
        done(operations().poolOff());
        pass(10);
        done(operations().poolOn());
        pass(30);

        assertEquals(
                List.of(first, second),
                vms.values().stream()
                        .map(vm -> pool.hostOf(vm).orElseThrow().name())
                        .toList());
        assertEquals(List.of(), messages(JournalEvent.Type.VM_MIGRATED));
    }

    @Test
    void shouldStartAVmThatFailsBackOnItsPreferredHostAfterPoolOn() {
        begin(3);
        start("a", 4, "h2");
        done(operations().poolOff());
        done(operations().setVm(vms.get("a"), Map.of("prefer", "h3", "failback", "yes")));
        done(operations().poolOn());
        pass(10);

        assertEquals("h3", pool.hostOf(vms.get("a")).orElseThrow().name());
    }

    private List<String> messages(JournalEvent.Type type) {
        return pool.journal().history().stream()
                .filter(event -> event.type() == type)
                .map(JournalEvent::message)
                .toList();
    }

    /** h4 is not the master, and looks only once in each round, so its copy of h2's manifest is older than the start. */
    @Test
    void shouldKnowAVmThatMigratesRightAfterItsStart() {
        begin(4);
        UUID db = add("db", 4);
        for (int round = 0; round < 8; round++) {
            pass(3);
            pool.await(pool.member("h4").view());
            done(operations().start(db, id("h2")).written());
            pool.runUntil(() -> pool.hostOf(db).isPresent());
            var emptied = operations().beginMaintenance(id("h2"), MaintenanceOptions.NONE.withAnyway(true));
            pool.run(Duration.ofMillis(40L * round));

            VmView seen = pool.await(pool.member("h4").view()).vm(db).orElseThrow();
            assertEquals("h2", seen.host().orElseThrow().name(), seen::toString);
            assertNotEquals(VmView.State.UNKNOWN, seen.state());
            done(emptied);
            done(operations().endMaintenance(id("h2")));
            done(operations().awaitReturn(id("h2")));
            done(operations().stop(db).done());
        }
    }

    @Test
    void shouldNotSayThatANewAgentHasLostTheStatefileBeforeItsFirstRead() {
        begin(3);
        start("db", 4, "h2");
        pool.play("slow-storage h1 for 60");
        var changed = operations().setPool("timings", "patient");
        while (!changed.isDone()) {
            PoolView view = view();
            assertEquals(
                    List.of(),
                    view.problems().stream()
                            .filter(problem -> problem.code() == Code.HOST_LOST_STATEFILE)
                            .toList());
            pool.run(Duration.ofMillis(20));
        }
        done(changed);
    }

    @Test
    void shouldSayThatANewAgentHasLostTheStatefileIfItsFirstReadNeverComes() {
        begin(3).start().allowExtraResets();
        pass(30);
        pool.await(pool.member("h1").handOver());
        pool.play("power-on h1")
                .runUntil(() -> pool.host("h1").isRunning() && pool.member("h1").state() == MemberState.ONLINE);
        pool.play("hang-storage h1 for 30");
        pass(12);

        assertEquals(1, listed(Code.HOST_LOST_STATEFILE).size(), view().problems()::toString);
    }

    @ParameterizedTest
    @CsvSource({"h1", "h3"})
    void shouldNotAskWhetherAHostIsOffThatHandsOverWhileHaIsOff(String host) {
        begin(3);
        start("db", 4, host);
        done(operations().enableHa(false));
        pass(10);
        pool.await(pool.member(host).handOver());
        pool.play("5 power-on " + host);
        pass(60);
        assertEquals(List.of(), messages(JournalEvent.Type.VM_NOTICE));

        pool.play("power-off " + host);
        pass(60);
        assertTrue(messages(JournalEvent.Type.VM_NOTICE).get(0).contains("without an armed watchdog"));
    }
}
