package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.MaintenancePlan;
import dev.liveset.member.MaintenancePlan.Action;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import dev.liveset.sim.faults.SimAction;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a maintenance says beforehand, what it may cost a guest, and why its waits fail. Each host has 64 GiB. */
@Tag("slow")
class MaintenancePlanTest extends PoolFixture {
    private static final String BACKUP = "a backup is running";
    private static final String DEVICE = "it has a host device";
    private static final String HOST_KEY = "Host key verification failed";

    private final Set<String> busy = new HashSet<>();
    private final Set<String> devices = new HashSet<>();
    private final Map<Integer, String> arrivals = new HashMap<>();
    private final Map<Integer, String> starts = new HashMap<>();
    private boolean migratesLive = true;
    private boolean isShadow;
    private int roomFor = 64;

    @Test
    void shouldSayWhatHappensToEachVmAndChangeNothing() {
        begin(3);
        start("web", 4, "h3");
        start("tpm", 4, "h3", "maintenance=restart");
        start("gpu", 4, "h3", "maintenance=stop");
        start("db", 4, "h3");
        devices.addAll(List.of("tpm", "gpu"));
        busy.add("db");
        pass(5);
        long sequence = sequence();

        MaintenancePlan plan = plan("h3");

        assertEquals(List.of(Action.MIGRATE, Action.RESTART, Action.STOP, Action.WAIT), actions(plan));
        assertEquals(Status.DONE, plan.verdict().status());
        assertSays(plan.steps().get(1).why(), DEVICE);
        assertSays(plan.steps().get(3).why(), BACKUP, "migrates to");
        pass(5);
        assertEquals(sequence, sequence());
    }

    @Test
    void shouldGiveEachVmsOwnReasonInThePlanAndInTheRefusal() {
        begin(2);
        allowOvercommit();
        start("pinned", 4, "h2", "hosts=h2");
        start("large", 40, "h2");
        start("filler", 30, "h1");

        CommandResult verdict = plan("h2").verdict();

        assertSays(verdict.sentence(), "pinned: it is allowed on no other host", "h1 lacks 6144 MiB");
        assertEquals(Reason.NO_ROOM, verdict.reason());
        assertEquals(verdict, pool.await(operations().beginMaintenance(host("h2"))));
        assertSays(pool.await(operations().evacuate(host("h2"))).sentence(), "no other host.", "h1 lacks 6144 MiB");
    }

    @Test
    void shouldPlanEachHostOnTheLayoutThatTheEarlierOnesLeave() {
        begin(2);
        start("tpm", 4, "h1", "maintenance=restart");
        start("web", 4, "h1");
        devices.add("tpm");
        pass(5);

        List<MaintenancePlan> plans = pool.await(operations().planMaintenance(List.of(host("h1"), host("h2"))));

        assertEquals(List.of(Action.RESTART, Action.MIGRATE), actions(plans.get(0)));
        assertEquals(List.of(Action.RESTART), actions(plans.get(1)));
        assertThrows(LivesetException.class, () -> operations().planMaintenance(List.of(host("h1"), host("h1"))));
    }

    @Test
    void shouldPlanTheRestOfASeriesWhoseHostIsInMaintenance() {
        begin(2);
        start("web", 40, "h2");
        start("gpu", 4, "h2", "hosts=h2", "maintenance=stop");
        start("db", 10, "h1");
        empty("h2");

        List<MaintenancePlan> plans = pool.await(operations().planMaintenance(List.of(host("h2"), host("h1"))));

        assertEquals(List.of(), actions(plans.get(0)));
        assertEquals(Status.DONE, plans.get(0).verdict().status());
        assertEquals(List.of(Action.MIGRATE), actions(plans.get(1)));
        assertEquals(Status.REFUSED, plan("h1").verdict().status());
    }

    @Test
    void shouldPlanAgainstAChosenTargetUnlessToldNotTo() {
        begin(2);
        start("db", 4, "h2");
        done(operations().tolerate(1));

        assertEquals(Reason.BREAKS_FAILOVER_PLAN, plan("h2").verdict().reason());
        assertEquals(
                Status.DONE,
                pool.await(operations().planMaintenance(List.of(host("h2")), MaintenanceOptions.NONE.withAnyway(true)))
                        .get(0)
                        .verdict()
                        .status());
    }

    @ParameterizedTest
    @CsvSource({"true, restart", "true, stop", "false, migrate", "false, stop"})
    void shouldNotShutAPausedGuestDownUntilItIsResumed(boolean isLive, String setting) {
        migratesLive = isLive;
        begin(2);
        start("db", 4, "h2", "maintenance=" + setting);
        devices.add("db");
        pool.play("pause-vm 1");
        pass(5);
        assertEquals(List.of(Action.IN_THE_WAY), actions(plan("h2")));

        CommandResult result = tryToEmpty("h2");
        pass(120);

        assertSays(result.sentence(), "it is paused");
        assertEquals(List.of("h2", 1), List.of(at("db"), pool.bootsOf(vms.get("db"))));
        pool.play("pause-vm 1");
        pass(3);
        empty("h2");
    }

    @ParameterizedTest
    @CsvSource({"true, restart", "true, stop", "false, migrate", "false, stop"})
    void shouldNotShutAVmDownDuringItsJob(boolean isLive, String setting) {
        migratesLive = isLive;
        begin(2);
        start("db", 4, "h2", "maintenance=" + setting);
        devices.add("db");
        busy.add("db");
        pass(5);
        var out = pool.member("h2").enterMaintenance();

        pass(120);

        assertFalse(out.isDone());
        assertEquals(List.of("h2", 1), List.of(at("db"), pool.bootsOf(vms.get("db"))));
        assertSays(whyNotMoved("db").message(), BACKUP);
        busy.clear();
        pool.runUntil(out::isDone, Duration.ofSeconds(20));
    }

    @ParameterizedTest
    @CsvSource({"stop, lacks something", "migrate, allowed on no other host"})
    void shouldNeitherStopNorAdviseToStopAVmThatCouldNotStartAgain(String setting, String words) {
        begin(2);
        start("db", 4, "h2", "hosts=h2", "maintenance=" + setting);
        starts.put(1, "its ISO is gone");
        pass(5);

        CommandResult refusal = tryToEmpty("h2");

        assertEquals(refusal, plan("h2").verdict());
        assertSays(refusal.sentence(), words);
        assertFalse(refusal.sentence().contains("maintenance="), refusal::sentence);
        starts.clear();
        done(operations().setVm(vms.get("db"), Map.of("maintenance", "stop")));
        pass(5);
        empty("h2");
    }

    /** XenServer's users disable a host before they evacuate it. */
    @Test
    void shouldEmptyACordonedHostAndSayWhatItsVmWaitsFor() {
        begin(2);
        start("gpu", 4, "h2", "hosts=h2");
        done(operations().cordon(host("h2")));
        assertSays(tryToEmpty("h2").sentence(), "back and uncordoned, set maintenance=stop");
        done(operations().setVm(vms.get("gpu"), Map.of("maintenance", "stop")));
        assertSays(plan("h2").steps().get(0).why(), "uncordoned");

        empty("h2");

        done(operations().endMaintenance(host("h2")));
        assertSays(pool.await(operations().awaitReturn(host("h2"))).sentence(), "gpu", "Uncordon");
        done(operations().uncordon(host("h2")));
        done(operations().awaitReturn(host("h2")));
        assertEquals("h2", at("gpu"));
    }

    @Test
    void shouldKeepTheNoteOfAJobOnAFullStatefile() {
        roomFor = 15;
        begin(2);
        start("gpu", 4, "h2", "hosts=h2", "maintenance=stop");
        for (int number = 2; number <= roomFor; number++) {
            done(operations().add(SimAction.vm(number).uuid(), "vm" + number, 64, Map.of()));
        }
        busy.add("gpu");
        pass(5);
        assertEquals(List.of(Action.WAIT), actions(plan("h2")));
        var out = pool.member("h2").enterMaintenance();
        pass(60);
        assertEquals("h2", at("gpu"));

        busy.clear();

        pool.runUntil(out::isDone, Duration.ofSeconds(20));
        assertEquals("", at("gpu"));
    }

    @Test
    void shouldKeepAVmRunningThatLosesItsWayBackWhileOthersLeave() {
        begin(2);
        start("gpu", 4, "h2", "hosts=h2", "maintenance=stop");
        start("web", 4, "h2");
        pool.play("migration-time 20000");
        done(operations().beginMaintenance(host("h2")));
        starts.put(1, "its ISO is gone");

        CommandResult stuck = pool.await(operations().awaitMaintenance(host("h2")));

        assertSays(stuck.sentence(), whyNotMoved("gpu").message(), "could not start again");
        assertEquals("h2", at("gpu"));
    }

    @Test
    void shouldNameABackupAtOnceAndRaiseAnAlertAfterFifteenMinutesUnderAnyMaster() {
        begin(3);
        start("db", 4, "h3");
        busy.add("db");
        done(operations().beginMaintenance(host("h3")));
        var out = pool.member("h2").operations().awaitMaintenance(host("h3"));
        pass(10);
        assertSays(problem(Problem.Code.HOST_DRAIN_WAITS).orElseThrow().message(), BACKUP);

        pass(400);
        pool.play("reboot h1");
        pass(470);
        assertEquals(List.of(), alerts(Problem.Code.HOST_DRAIN_OVERDUE));
        pass(40);

        assertSays(alerts(Problem.Code.HOST_DRAIN_OVERDUE).get(0).message(), "db", BACKUP);
        assertSays(pool.await(out).sentence(), whyNotMoved("db").message());
        busy.clear();
        done(operations().awaitMaintenance(host("h3")));
        pass(20);
        assertEquals(List.of(), alerts(Problem.Code.HOST_DRAIN_OVERDUE));
    }

    @Test
    void shouldRaiseNoAlertWhileVmsKeepLeaving() {
        begin(2);
        done(operations().setPool("moves-at-once", "1"));
        Stream.of("a", "b", "c", "d").forEach(name -> start(name, 4, "h2"));
        pool.play("migration-time 270000");
        done(operations().beginMaintenance(host("h2")));

        pass(1000);

        assertEquals(Optional.empty(), problem(Problem.Code.HOST_DRAIN_OVERDUE));
        assertEquals(1, pool.host("h2").runningVms().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"retry", "accept", "stop"})
    void shouldFailTheWaitAndKeepTheProblemUntilSomeoneActs(String action) {
        begin(3);
        start("db", 4, "h3", "hosts=h2,h3");
        empty("h3");
        arrivals.put(2, HOST_KEY);
        done(operations().endMaintenance(host("h3")));

        CommandResult back = pool.await(operations().awaitReturn(host("h3")));

        assertEquals(Status.UNKNOWN, back.status());
        assertSays(back.sentence(), whyNotMoved("db").message(), HOST_KEY);
        arrivals.clear();
        pool.play("reboot h1");
        pass(action.equals("retry") ? 3700 : 120);
        assertEquals(1, alerts(Problem.Code.VM_RETURN_GIVEN_UP).size());
        assertSays(pool.await(operations().awaitReturn(host("h3"))).sentence(), "given up");

        done(
                switch (action) {
                    case "retry" -> operations().endMaintenance(host("h3"));
                    case "accept" ->
                        operations().migrate(vms.get("db"), host("h2")).done();
                    default -> operations().stop(vms.get("db")).done();
                });
        done(operations().awaitReturn(host("h3")));
        pass(20);
        assertEquals(Map.of("retry", "h3", "accept", "h2", "stop", "").get(action), at("db"));
        assertEquals(List.of(), alerts(Problem.Code.VM_RETURN_GIVEN_UP));
    }

    @Test
    void shouldFailTheWaitIfAStoppedVmDoesNotStartAgain() {
        begin(2);
        start("gpu", 4, "h2", "hosts=h2", "maintenance=stop", "protection=none");
        empty("h2");
        starts.put(1, "its device is gone");
        done(operations().endMaintenance(host("h2")));

        CommandResult back = pool.await(operations().awaitReturn(host("h2")));

        assertEquals(Status.UNKNOWN, back.status());
        assertSays(back.sentence(), "gpu", "its device is gone");
    }

    @Test
    void shouldCountAMigratingVmAsRunningThroughout() {
        begin(2);
        start("db", 4, "h2");
        pool.play("migration-time 3000");
        Set<VmView.State> seen = new HashSet<>();
        done(operations().beginMaintenance(host("h2")));

        for (int look = 0; look < 200; look++) {
            seen.add(view().vm("db").orElseThrow().state());
            pool.run(Duration.ofMillis(40));
        }

        assertEquals("h1", at("db"));
        assertEquals(Set.of(VmView.State.RUNNING, VmView.State.MIGRATING), seen);
    }

    @Test
    void shouldPlanForAPoolThatGivesVmsToHostsWithoutAWatchdog() {
        isShadow = true;
        begin(2);
        start("db", 4, "h2");

        assertEquals(List.of(Action.MIGRATE), actions(plan("h2")));
        empty("h2");
    }

    private static void assertSays(String text, String... parts) {
        Stream.of(parts).forEach(part -> assertTrue(text.contains(part), () -> "'" + part + "' is not in: " + text));
    }

    private void begin(int hosts) {
        InspectingHypervisor.Troubles troubles = new InspectingHypervisor.Troubles() {
            @Override
            public VmMobility mobility(VmRecord vm) {
                return new VmMobility(
                        busy.contains(vm.name()) ? BACKUP : "", devices.contains(vm.name()) ? DEVICE : "");
            }

            @Override
            public String againstArrivals(int host) {
                return arrivals.getOrDefault(host, "");
            }

            @Override
            public String againstStarts(int host) {
                return starts.getOrDefault(host, "");
            }

            @Override
            public boolean hasLiveMigration() {
                return migratesLive;
            }
        };
        pool = TestPool.of(hosts)
                .asShipped()
                .roomFor(roomFor)
                .eachHost((host, member) ->
                        (isShadow ? member.shadow() : member).vms(new InspectingHypervisor(host, troubles), 65_536));
    }

    private MaintenancePlan plan(String host) {
        return pool.await(pool.member("h1").operations().planMaintenance(host(host)));
    }

    private static List<Action> actions(MaintenancePlan plan) {
        return plan.steps().stream().map(MaintenancePlan.Step::action).toList();
    }

    private CommandResult tryToEmpty(String host) {
        CommandResult begun = pool.await(operations().beginMaintenance(host(host)));
        return begun.status() == Status.DONE ? pool.await(operations().awaitMaintenance(host(host))) : begun;
    }

    private void empty(String host) {
        tryToEmpty(host).orThrow();
    }

    private Problem whyNotMoved(String vm) {
        return view().vm(vm).flatMap(VmView::whyNotMoved).orElseThrow();
    }

    private Optional<Problem> problem(Problem.Code code) {
        return view().problems().stream().filter(one -> one.code() == code).findFirst();
    }

    private List<Problem> alerts(Problem.Code code) {
        return pool.member("h1").journal().openProblems().stream()
                .filter(one -> one.code() == code && one.isAlert())
                .toList();
    }

    private long sequence() {
        return MemberAccess.of(pool.member("h1")).status().orElseThrow().table().sequence();
    }
}
