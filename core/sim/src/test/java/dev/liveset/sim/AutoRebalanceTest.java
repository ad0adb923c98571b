package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.codec.PoolKeys;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.member.Setting;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmBusyException;
import dev.liveset.recovery.VmMove;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The advice to rebalance, and {@code rebalance=auto}. The pool has three hosts with 64 GiB each. */
@Tag("slow")
class AutoRebalanceTest extends PoolFixture {
    private final Set<String> busy = new HashSet<>();
    private final Set<String> broken = new HashSet<>();

    /** The VM of each migration that was tried. */
    private final List<String> tried = new ArrayList<>();

    @BeforeEach
    void begin() {
        pool = checkingMoves(3);
    }

    @Test
    void shouldOnlyAdviseUnlessItIsTurnedOn() {
        leaveEmpty();
        minutes(12);

        assertEquals(List.of(), tried);
        assertEquals(List.of(), view().problems());
        assertEquals(
                Optional.of("2 migrations would even out the hosts' memory in use from 0-38% to 25%."),
                pool.await(operations().rebalanceAdvice()));

        done(operations().rebalance(pool.await(operations().planRebalance())));
        assertEquals(Optional.empty(), pool.await(operations().rebalanceAdvice()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"given up", "cordoned", "dead"})
    void shouldAdviseAlthoughAVmCannotReturn(String why) {
        pool.close();
        pool = checkingMoves(4);
        done(operations().setPool("return-vms", "yes"));
        start("away", 8, "h4");
        done(operations().beginMaintenance(host("h4")));
        done(operations().awaitMaintenance(host("h4")));
        IntStream.range(0, 2).forEach(number -> start("vm" + number, 4, "h1", "group=1"));
        broken.add("h4");
        done(operations().endMaintenance(host("h4")));
        pool.runUntil(() -> tried.size() == 3 && migrating() == 0, Duration.ofMinutes(2));
        assertEquals(Optional.empty(), pool.await(operations().rebalanceAdvice()), "the return is due");

        if (why.equals("cordoned")) {
            done(operations().setHost(host("h4"), Map.of("cordoned", "yes")));
        } else if (why.equals("dead")) {
            pool.play("power-off h4");
        }
        minutes(why.equals("given up") ? 6 : 2);

        assertTrue(view().vm("away").orElseThrow().whyNotMoved().isPresent());
        assertTrue(pool.await(operations().rebalanceAdvice()).orElseThrow().contains("restore 1 placement rule"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"h1", "h2", "h3"})
    void shouldFillARepairedHostAndThenRest(String host) {
        IntStream.range(0, 6).forEach(number -> start("vm" + number, 8, "h" + (1 + number % 3)));
        turnOn();
        failAndRepair(host);
        minutes(4);
        assertEquals(List.of(), tried);

        pool.every(Duration.ofSeconds(1), () -> assertTrue(migrating() <= 1));
        minutes(3);
        assertEquals(List.of(2, 2, 2), counts());
        assertTrue(told(tried.get(0)).endsWith(host + " to even out the use of memory."), told(tried.get(0)));

        minutes(20);
        assertEquals(2, tried.size());
        assertEquals(8, vms.values().stream().mapToInt(pool::bootsOf).sum());
    }

    @Test
    void shouldRestoreABrokenRule() {
        IntStream.range(0, 6).forEach(number -> start("vm" + number, 4, "h" + (1 + number % 3)));
        done(operations().setVm(vms.get("vm0"), Map.of("group", "1")));
        done(operations().setVm(vms.get("vm3"), Map.of("group", "1")));
        turnOn();
        assertTrue(pool.await(operations().rebalanceAdvice()).orElseThrow().contains("restore 1 placement rule"));

        minutes(8);

        assertEquals(List.of(), view().problems());
        assertTrue(told(tried.get(0)).endsWith("for a placement rule."), told(tried.get(0)));
    }

    @Test
    void shouldRestoreAMissedTarget() {
        done(operations().setPool("admission-control", "no"));
        start("large", 35, "h1");
        IntStream.range(0, 10).forEach(number -> start("vm" + number, 7, "h" + (2 + number % 2)));
        assertEquals(0, view().failuresTolerated().orElseThrow());
        assertEquals(
                Optional.of("1 migration would let the pool tolerate 1 host failure again."),
                pool.await(operations().rebalanceAdvice()));

        turnOn();
        minutes(20);

        assertEquals(1, view().failuresTolerated().orElseThrow());
        assertEquals(1, tried.size());
        assertTrue(told(tried.get(0)).endsWith("to restore the failure target."), told(tried.get(0)));
    }

    @Test
    void shouldLeaveASmallImbalanceAlone() {
        IntStream.range(0, 11).forEach(number -> start("vm" + number, 4, number < 2 ? "h1" : "h" + (1 + number % 3)));
        assertFalse(pool.await(operations().planRebalance()).moves().isEmpty());
        assertFalse(pool.await(operations().planRebalance()).restarts());
        turnOn();
        minutes(12);

        assertEquals(List.of(), tried);
        assertEquals(Optional.empty(), pool.await(operations().rebalanceAdvice()));
    }

    @Test
    void shouldLeaveAloneAVmThatOptsOutOrWasPlaced() {
        start("out", 8, "h1", "stays-put=yes");
        start("placed", 8, "h2");
        turnOn();
        done(operations().migrate(vms.get("placed"), host("h1")).done());
        start("new", 8, "h1");
        tried.clear();
        changeMaster();
        minutes(12);
        assertEquals(List.of(), tried);

        done(operations().update(vms.get("out"), spec -> spec.staysPut(false)));
        minutes(8);
        assertEquals(List.of("out"), tried);
    }

    @Test
    void shouldNotTakeARestartForAPlacement() {
        start("out", 8, "h1", "stays-put=yes");
        start("restarted", 8, "h1");
        turnOn();
        pool.play("call-time 3000");
        done(operations().restart(vms.get("restarted")).done());
        minutes(8);

        assertEquals(List.of("restarted"), tried);
    }

    @Test
    void shouldLeaveAPausedVmAloneUntilItIsResumed() {
        migrateLive(5);
        start("out", 8, "h1", "stays-put=yes");
        start("paused", 8, "h1");
        pool.play("pause-vm 2");
        turnOn();
        minutes(8);
        assertEquals(2, counts().get(0));

        pool.play("pause-vm 2");
        minutes(8);
        assertEquals(1, counts().get(0));
    }

    @Test
    @Tag("release")
    void shouldMoveAPlacedVmAfterADayEvenIfTheMasterChanges() {
        turnOn();
        start("one", 8, "h1");
        start("two", 8, "h1");
        for (int hour = 0; hour < 24; hour += 6) {
            minutes(6 * 60);
            changeMaster();
        }
        assertEquals(List.of(), tried);

        minutes(75);
        assertEquals(1, tried.size());
    }

    @Test
    void shouldTryABusyVmAgainLaterAndOthersMeanwhile() {
        leaveEmpty();
        busy.addAll(vms.keySet());
        turnOn();
        minutes(15);
        assertEquals(6, tried.size());

        busy.clear();
        minutes(30);
        assertEquals(List.of(2, 2, 2), counts());
    }

    @Test
    void shouldStopSendingToAHostThatTakesNoMigrationUntilItHasHadAMaintenance() {
        leaveEmpty();
        broken.add("h3");
        turnOn();
        minutes(8);
        changeMaster();
        minutes(12);
        assertEquals(3, Set.copyOf(tried).size());
        assertEquals(3, tried.size());
        assertEquals(6, vms.values().stream().mapToInt(pool::bootsOf).sum());

        broken.clear();
        done(operations().beginMaintenance(host("h3")));
        done(operations().awaitMaintenance(host("h3")));
        done(operations().endMaintenance(host("h3")));
        minutes(8);
        assertNotEquals(0, counts().get(2));
    }

    @ParameterizedTest
    @ValueSource(strings = {"h1", "h3"})
    void shouldSendNothingToAHostThatHasFailedTwice(String host) {
        IntStream.range(0, 6).forEach(number -> start("vm" + number, 8, "h" + (1 + number % 3)));
        turnOn();
        failAndRepair(host);
        minutes(1);
        failAndRepair(host);
        minutes(15);
        assertEquals(List.of(), tried);

        done(operations().setPool("rebalance", "off"));
        turnOn();
        minutes(8);
        assertEquals(List.of(2, 2, 2), counts());
    }

    @ParameterizedTest
    @ValueSource(strings = {"upgrade", "timings", "leave", "pool off"})
    void shouldNotCountAPlannedRestartAgainstAHost(String work) {
        leaveEmpty();
        turnOn();
        for (int time = 0; time < 2; time++) {
            switch (work) {
                case "upgrade" -> {
                    pool.await(pool.member("h3").handOver());
                    pool.runUntil(() -> !pool.host("h3").isRunning()).play("power-on h3");
                }
                case "leave" -> pool.play("switch-off h3", "30 power-on h3");
                case "timings" -> pool.play("stretch-timings " + (120 + 10 * time));
                default -> {
                    done(operations().poolOff());
                    pool.play("power-off h3", "60 power-on h3").run(Duration.ofSeconds(100));
                    done(operations().poolOn());
                }
            }
            minutes(2);
        }
        minutes(8);

        assertEquals(List.of(2, 2, 2), counts());
    }

    @Test
    void shouldTakeNoVmFromAHostWhoseHypervisorIsSilent() {
        migrateLive(5);
        IntStream.range(0, 6).forEach(number -> start("vm" + number, 4, "h" + (1 + number % 3)));
        done(operations().setVm(vms.get("vm1"), Map.of("prefer", "h3")));
        done(operations().setVm(vms.get("vm2"), Map.of("prefer", "h1")));
        pool.play("hang-calls h2 for 600");
        turnOn();
        minutes(8);
        assertEquals(0, migrating());
        assertEquals("h1", at("vm2"));

        minutes(10);
        assertEquals("h3", at("vm1"));
    }

    @Test
    void shouldTellWhyAVmHasMovedIfANewMasterOrdersItsMoveAgain() {
        migrateLive(20);
        leaveEmpty();
        turnOn();
        pool.runUntil(() -> migrating() == 1, Duration.ofMinutes(7));

        pool.play("6 stretch-timings 120"); // Each agent is replaced as soon as the first migration is over.
        minutes(3);

        assertEquals(
                2,
                vms.keySet().stream()
                        .filter(vm -> told(vm).contains("to even out"))
                        .count());
    }

    @ParameterizedTest
    @ValueSource(ints = {41, 50})
    void shouldNotFillAHostRightAfterALongEvacuation(int seconds) {
        migrateLive(seconds);
        IntStream.range(0, 20)
                .forEach(number ->
                        start("vm" + number, number < 16 ? 1 : 8, number < 16 ? "h3" : "h" + (1 + number % 2)));
        turnOn();

        done(operations().evacuate(host("h3")));

        assertEquals(0, counts().get(2));
        minutes(3);
        assertEquals(0, counts().get(2));
    }

    @Test
    void shouldYieldToVmsThatWaitForTheirTurnToStart() {
        start("db0", 8, "h1", "order=1", "delay=10min");
        start("db1", 8, "h1", "order=1");
        minutes(10);
        start("web0", 16, "h2", "order=2");
        start("web1", 16, "h3", "order=2");
        turnOn();
        done(operations().poolOff());
        done(operations().poolOn());
        minutes(20);

        assertEquals(List.of(), tried);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cut-network h4 for 60", "power-off h4", "cut-all-links for 60"})
    void shouldBeginNoMigrationWhileAHostIsSilent(String fault) {
        pool.close();
        pool = checkingMoves(4).allowExtraResets();
        leaveEmpty();
        turnOn();
        pool.run(Duration.ofSeconds(293));

        pool.play(fault);
        minutes(1);
        assertEquals(List.of(), tried);

        minutes(9);
        assertFalse(pool.host("h3").runningVms().isEmpty());
    }

    @Test
    void shouldSuspendARoundWhenTheMasterDies() {
        IntStream.range(0, 12).forEach(number -> start("vm" + number, 2, "h1"));
        if (view().master().orElseThrow().name().equals("h1")) {
            changeMaster();
        }
        turnOn();
        pool.runUntil(() -> tried.size() == 1 && migrating() == 0, Duration.ofMinutes(7));

        pool.play("power-off " + view().master().orElseThrow().name());
        minutes(4);
        assertEquals(1, tried.size());

        minutes(5);
        assertEquals(List.of(0, 6, 6), counts().stream().sorted().toList());
    }

    @Test
    void shouldNotCountABlackoutAgainstTheHosts() {
        leaveEmpty();
        turnOn();
        for (int blackout = 0; blackout < 2; blackout++) {
            pool.play("power-off-together all for 20");
            minutes(3);
        }
        minutes(8);

        assertEquals(List.of(2, 2, 2), counts());
    }

    @Test
    void shouldFinishARoundUnderANewMaster() {
        IntStream.range(0, 12).forEach(number -> start("vm" + number, 2, "h" + (1 + number % 2)));
        turnOn();
        pool.runUntil(() -> migrating() == 1, Duration.ofMinutes(7));

        changeMaster();
        minutes(3);

        assertEquals(List.of(4, 4, 4), counts());
        assertEquals(4, tried.size());
    }

    /** The VM "roving" leaves h1 for the balance, and a second round would gather its group there. */
    @Test
    void shouldSendAVmBackOnlyAfterSomethingElseHasChanged() {
        pool.close();
        pool = checkingMoves(4);
        start("roving", 16, "h1", "together=1");
        start("a", 8, "h1", "group=1");
        start("b", 4, "h1", "prefer=h2");
        start("c", 4, "h1", "together=1", "prefer=h1");
        start("d", 4, "h2", "prefer=h3");
        start("e", 16, "h2");
        start("f", 4, "h2", "together=1", "group=1");
        start("g", 16, "h2", "prefer=h1");
        start("h", 8, "h3");
        start("i", 4, "h4");
        start("j", 8, "h4");
        start("k", 4, "h4", "group=1", "prefer=h2");
        start("l", 8, "h4");
        start("m", 4, "h4");
        turnOn();
        minutes(14);
        changeMaster();
        minutes(8);
        assertEquals(1, Collections.frequency(tried, "roving"), tried.toString());
        assertNotEquals("h1", at("roving"));

        done(operations().setVm(vms.get("roving"), Map.of("prefer", "h1")));
        minutes(8);
        assertEquals("h1", at("roving"));
    }

    @Test
    void shouldLetAKeyChangeThroughAndThenGoOn() {
        pool.close();
        pool = TestPool.of(3).asShipped().withKey(key(1)).migrateLive(Duration.ofSeconds(150));
        leaveEmpty();
        turnOn();
        pool.runUntil(() -> migrating() == 1, Duration.ofMinutes(7));

        pool.changeKey(key(2));

        assertFalse(pool.await(operations().export()).contains("pause"));
        minutes(4);
        assertEquals(1, counts().get(2));
        assertEquals(0, migrating());
        minutes(5);
        assertEquals(List.of(2, 2, 2), counts());
    }

    @Test
    void shouldCountAPauseFromTheEndOfALongMigration() {
        migrateLive(21 * 60);
        leaveEmpty();
        turnOn();
        pool.runUntil(() -> migrating() == 1, Duration.ofMinutes(7));

        CompletableFuture<CommandResult> paused = operations().pauseRebalancing();
        pool.runUntil(paused::isDone, Duration.ofMinutes(22));

        done(paused);
        pool.run(Duration.ofSeconds(298));
        assertEquals(1, counts().get(2));
        assertEquals(0, migrating());
        minutes(2);
        assertEquals(1, migrating());
    }

    @Test
    void shouldStoreNoPauseWhileTheSettingIsOff() {
        leaveEmpty();
        long sequence = MemberAccess.of(member()).host().status().table().sequence();

        done(operations().pauseRebalancing());

        assertEquals(sequence, MemberAccess.of(member()).host().status().table().sequence());
    }

    @Test
    void shouldRestWhileHaIsOff() {
        leaveEmpty();
        done(operations().setPool("ha", "no"));
        turnOn();
        minutes(12);
        assertEquals(List.of(), tried);

        done(operations().setPool("ha", "yes"));
        minutes(8);
        assertEquals(List.of(2, 2, 2), counts());
    }

    @Test
    void shouldLeaveAMaintenanceAndItsReturnsToThemselves() {
        IntStream.range(0, 6).forEach(number -> start("vm" + number, 8, "h" + (1 + number % 3)));
        turnOn();
        done(operations().beginMaintenance(host("h3")));
        minutes(10);
        done(operations().endMaintenance(host("h3")));
        done(operations().awaitReturn(host("h3")));
        minutes(10);

        assertEquals(
                List.of("vm2", "vm2", "vm5", "vm5"), tried.stream().sorted().toList());
        assertFalse(told("vm2").contains("even out"));
    }

    @ParameterizedTest
    @CsvSource({"auto, auto", "yes, auto", "ON, auto", "off, off", "no, off", "none, off"})
    void shouldTakeTheUsualSpellings(String written, String value) {
        turnOn();
        done(operations().setPool("rebalance", written));

        assertEquals(value, Setting.valuesOf(view()).get("rebalance"));
        assertTrue(assertThrows(LivesetException.class, () -> operations().setPool("rebalance", "often"))
                .getMessage()
                .contains("auto or off"));
    }

    @Test
    void shouldKeepTheSettingsButNoNoteInAnExport() {
        start("out", 8, "h1", "stays-put=true");
        turnOn();
        start("placed", 8, "h1");
        String export = pool.await(operations().export());
        done(operations().setVm(vms.get("out"), Map.of("stays-put", "none")));
        done(operations().setPool("rebalance", "off"));

        done(operations().restore(export.lines().toList()));

        assertEquals(export, pool.await(operations().export()));
        assertTrue(view().vm("out").orElseThrow().spec().staysPut());
        assertTrue(export.contains("stays-put=yes") && export.contains("rebalance=auto"), export);
        assertFalse(export.contains("left-alone") || export.contains("failing"), export);
    }

    private TestPool checkingMoves(int hosts) {
        return TestPool.of(hosts)
                .asShipped()
                .eachHost((host, member) -> member.vms(new MigratingHypervisor(host, this::checkMove), 65_536));
    }

    private static PoolKeys key(int digit) {
        return PoolKeys.parse(Integer.toString(digit).repeat(64));
    }

    private void checkMove(VmMove move) throws IOException {
        tried.add(move.vm().name());
        if (busy.contains(move.vm().name())) {
            throw new VmBusyException("a backup is running");
        } else if (broken.contains(move.to().name())) {
            throw new IOException("the connection was refused");
        }
    }

    private void migrateLive(int seconds) {
        pool.close();
        pool = TestPool.of(3).asShipped().migrateLive(Duration.ofSeconds(seconds));
    }

    /** Puts three VMs each on h1 and h2. */
    private void leaveEmpty() {
        IntStream.range(0, 6).forEach(number -> start("vm" + number, 8, "h" + (1 + number % 2)));
    }

    private void changeMaster() {
        String master = view().master().orElseThrow().name();
        done(MemberAccess.of(pool.member(master)).host().requests().yieldMaster(Duration.ofSeconds(10)));
        pool.run(Duration.ofSeconds(15));
        assertNotEquals(master, view().master().orElseThrow().name());
    }

    private void turnOn() {
        done(operations().setPool("rebalance", "auto"));
    }

    private void failAndRepair(String host) {
        pool.play("power-off " + host);
        minutes(2);
        pool.play("power-on " + host).runUntil(() -> isOnline(pool.host(host)));
    }

    private List<Integer> counts() {
        return pool.hosts().stream().map(host -> host.runningVms().size()).toList();
    }

    private long migrating() {
        return MemberAccess.of(member()).host().status().table().vms().stream()
                .filter(vm -> vm.move() != null)
                .count();
    }

    /** Returns the journal's sentence about the VM's last migration. */
    private String told(String vm) {
        return member().journal().history(vms.get(vm)).stream()
                .filter(event -> event.type() == JournalEvent.Type.VM_MIGRATED)
                .map(JournalEvent::message)
                .reduce("", (earlier, later) -> later);
    }

    private static boolean isOnline(TestHost host) {
        return host.isRunning() && host.member().state() == MemberState.ONLINE;
    }

    @Override
    Member member() {
        return pool.start().hosts().stream()
                .filter(AutoRebalanceTest::isOnline)
                .findFirst()
                .orElseThrow()
                .member();
    }

    private void minutes(int minutes) {
        pool.run(Duration.ofMinutes(minutes));
    }
}
