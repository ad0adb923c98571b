package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.Reason;
import dev.liveset.TimingPresets;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.member.Setting;
import dev.liveset.member.support.MemberAccess;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command answers as soon as the pool knows, and says why. */
class CommandAnswersTest extends SmallPool {
    private CommandResult within(int seconds, CompletableFuture<CommandResult> call) {
        pool.runUntil(call::isDone, Duration.ofSeconds(seconds));
        return call.join();
    }

    private void fill() {
        run(db(6000), "h3");
        run(VmSpec.builder(new UUID(8, 1), "a").memoryMib(6000), "h1");
        run(VmSpec.builder(new UUID(8, 2), "b").memoryMib(6000), "h2");
        done(operations().add(WEB, "web", 7000, Map.of()));
    }

    @Test
    void shouldProtectANewVmAndLeaveAKnownOneAlone() {
        VmSpec spec = db(1024).prefer(Set.of(HostId.of(id("h3")), HostId.of(id("h1"))), false)
                .build();
        done(operations().protect(spec));
        pool.runUntil(() -> pool.hostOf(DB).isPresent());
        assertEquals(spec, view("h2").vm(DB).orElseThrow().spec());

        done(operations().stop(DB).done());
        done(operations().update(DB, vm -> vm.memoryMib(2048).name("db2")));
        assertEquals(CommandResult.OK, done(pool.member("h3").operations().protect(spec)));
        pass(5);

        assertEquals("", hostOf(DB));
        assertEquals(
                spec.toBuilder().memoryMib(2048).name("db2").build(),
                view("h3").vm(DB).orElseThrow().spec());
    }

    @Test
    void shouldKeepAConcurrentUpdateAndSendOneThatUndoesAnother() {
        run(db(1024), "h3");
        List.of(
                        pool.member("h3").operations().update(DB, vm -> vm.order(3)),
                        operations().update(DB, vm -> vm.memoryMib(2048)),
                        operations().update(DB, vm -> vm.memoryMib(1024)))
                .forEach(this::done);
        pass(2);

        assertEquals(db(1024).order(3).build(), view("h1").vm(DB).orElseThrow().spec());
    }

    @Test
    void shouldRemoveAVmAgainWithoutAChange() {
        pool.await(operations().protect(db(1024).build())).orThrow();
        pool.await(operations().stop(DB).done()).orThrow();
        for (String host : List.of("h1", "h2", "h1")) {
            pool.await(pool.member(host).operations().remove(DB)).orThrow();
        }
        assertEquals(List.of(), view("h2").vms());
        assertEquals(
                1,
                pool.member("h1").journal().history().stream()
                        .filter(event -> event.message().contains("remove")
                                && event.message().startsWith("Command"))
                        .count());
    }

    @Test
    void shouldGiveAReasonForEachRefusal() {
        fill();
        assertEquals(
                Reason.NO_SUCH_VM,
                pool.await(operations().update(new UUID(9, 9), vm -> vm.order(1)))
                        .reason());
        assertEquals(
                Reason.NO_SUCH_VM,
                pool.await(operations().restart(new UUID(9, 9)).done()).reason());
        assertEquals(
                Reason.NO_SUCH_HOST,
                assertThrows(LivesetException.class, () -> operations().cordon(new UUID(9, 9)))
                        .reason());
        assertEquals(Reason.WRONG_STATE, pool.await(operations().remove(DB)).reason());
        assertEquals(
                Reason.NO_ROOM,
                pool.await(operations().migrate(DB, id("h1")).done()).reason());
        assertEquals(Reason.NO_ROOM, pool.await(operations().evacuate(id("h3"))).reason());
        CommandResult refusal = pool.await(operations().beginMaintenance(id("h3")));
        assertEquals(
                Reason.BREAKS_FAILOVER_PLAN,
                assertThrows(LivesetException.class, refusal::orThrow).reason());
    }

    @Test
    void shouldRefuseAStartWithoutRoomUnderAdmissionControl() {
        fill();
        done(operations().admissionControl(true));

        CommandResult start = within(1, operations().start(WEB).done());
        CommandResult protect = within(
                1,
                operations()
                        .protect(VmSpec.builder(new UUID(9, 9), "new")
                                .memoryMib(7000)
                                .build()));

        assertEquals(List.of(Status.REFUSED, Status.REFUSED), List.of(start.status(), protect.status()));
        assertEquals(List.of(Reason.NO_ROOM, Reason.NO_ROOM), List.of(start.reason(), protect.reason()));
        assertFalse(view("h1").vm(WEB).orElseThrow().shouldRun());
        assertEquals(Optional.empty(), view("h1").vm("new"));
        done(operations()
                .protect(VmSpec.builder(new UUID(9, 9), "new").memoryMib(100).build()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLetAStartWaitBehindTheVmsThatWereRunning(boolean isRestart) {
        fill();
        CommandResult start = within(8, operations().start(WEB).done());
        assertEquals(Reason.NO_ROOM, start.reason());
        assertTrue(assertThrows(LivesetException.class, start::orThrow).isOutcomeUnknown());

        if (isRestart) {
            done(operations().restart(DB).done());
        } else {
            pool.play("power-off h3 for 30");
            pass(35);
            pool.runUntil(() -> pool.hostOf(DB).or(() -> pool.hostOf(WEB)).isPresent());
        }

        assertEquals(List.of("h3", ""), List.of(hostOf(DB), hostOf(WEB)));
        done(operations().stop(DB).done());
        pool.runUntil(() -> pool.hostOf(WEB).isPresent());
    }

    @ParameterizedTest
    @CsvSource({"restart, UNKNOWN", "none, REFUSED"})
    void shouldSayWhetherAStartThatFailsIsTriedAgain(String protection, Status status) {
        done(operations().add(DB, "db", 64, Map.of("protection", protection)));
        startsFail = true;

        CommandResult start = within(60, operations().start(DB).done());

        assertEquals(status, start.status());
        assertTrue(start.sentence().contains("no bridge"), start::sentence);
    }

    @ParameterizedTest
    @CsvSource({"true, the CPUs differ", "false, no bridge"})
    void shouldGiveTheHypervisorsReasonForEachFailedMove(boolean isLive, String reason) {
        movesLive = isLive;
        run(db(64), "h3");
        run(VmSpec.builder(WEB, "web").memoryMib(64), "h3");
        startsFailOn = "h1";

        for (int round = 0; round < 2; round++) {
            for (var move : List.of(
                    operations().migrate(DB, id("h1")).done(),
                    operations().migrate(WEB, id("h1")).done())) {
                CommandResult result = within(90, move);
                assertEquals(Status.REFUSED, result.status());
                assertTrue(result.sentence().contains(reason), result::sentence);
            }
        }
    }

    @Test
    void shouldAnswerACommandThatChangesNothingAtOnceAndWithoutAnEvent() {
        run(db(64), "h3");
        done(operations().add(WEB, "web", 64, Map.of()));
        assertEquals(Status.REFUSED, pool.await(operations().remove(DB)).status());
        pass(20);
        Member member = pool.member("h2");
        List<JournalEvent> before = member.journal().history();
        long table = MemberAccess.of(member).status().orElseThrow().table().sequence();

        List.<Supplier<CompletableFuture<CommandResult>>>of(
                        () -> operations().protect(db(64).build()),
                        () -> operations().add(DB, "db", 64, Map.of()),
                        () -> operations().update(DB, vm -> vm.memoryMib(64)),
                        () -> operations().start(DB).done(),
                        () -> operations().stop(WEB).done(),
                        () -> operations().migrate(DB, id("h3")).done(),
                        () -> operations().enableHa(true),
                        () -> operations().tolerate(0),
                        () -> operations().admissionControl(false),
                        () -> operations().uncordon(id("h1")),
                        () -> operations().endMaintenance(id("h1")),
                        () -> operations().evacuate(id("h1")),
                        () -> operations().poolOn(),
                        () -> operations().setPool("policy", "xenserver"),
                        () -> member.eject(new UUID(9, 9)).thenApply(any -> CommandResult.OK),
                        () -> member.rejoin().thenApply(any -> CommandResult.OK))
                .forEach(call -> assertEquals(CommandResult.OK, within(1, call.get())));
        assertEquals(Status.REFUSED, pool.await(operations().remove(DB)).status());
        pass(5);

        assertEquals(before, member.journal().history());
        assertEquals(
                table, MemberAccess.of(member).status().orElseThrow().table().sequence());
    }

    @Test
    void shouldGiveAWarningToTheCallerAndTheJournal() {
        run(db(6000), "h3");
        run(VmSpec.builder(new UUID(8, 1), "a").memoryMib(6000), "h1");
        done(operations().add(WEB, "web", 7000, Map.of()));
        done(operations().tolerate(1));

        for (String host : List.of("h1", "h2", "h3")) {
            CommandResult started =
                    done(pool.member(host).operations().start(WEB).done());
            assertTrue(started.sentence().contains("its target is 1"));
            assertEquals(Optional.of(Reason.BREAKS_FAILOVER_PLAN), started.warning());
            assertEquals(Reason.NONE, started.reason());
            assertEquals(Optional.empty(), done(operations().stop(WEB).done()).warning());
        }
        assertTrue(pool.journal().history(WEB).stream()
                .anyMatch(event -> event instanceof JournalEvent.CommandEvent command
                        && command.result().flatMap(CommandResult::warning).isPresent()));
    }

    @Test
    void shouldNotTakeAReasonFromTheNameOfAVm() {
        run(db(1024).name("Too many commands are under way; wait for their answers first."), "h3");
        for (String host : List.of("h1", "h2", "h3")) {
            assertEquals(
                    Reason.WRONG_STATE,
                    pool.await(pool.member(host).operations().remove(DB)).reason());
        }
    }

    @Test
    void shouldTakeTheUsualSpellingsAndNoneForEverySetting() {
        done(operations().add(DB, "db", 64, Map.of()));
        Map<String, String> defaults = Setting.valuesOf(view("h2").vm(DB).orElseThrow());
        done(operations()
                .setVm(
                        DB,
                        Map.of(
                                "memory",
                                "2048",
                                "protection",
                                "Best_Effort",
                                "delay",
                                "2 minutes",
                                "hosts",
                                "h1",
                                "group",
                                "1",
                                "apart",
                                "ALWAYS",
                                "stays-down",
                                "true",
                                "failback",
                                "on",
                                "shutdown-timeout",
                                "1h",
                                "order",
                                "2")));
        assertEquals(
                db(2048).protection(VmRecord.Protection.BEST_EFFORT)
                        .startDelay(Duration.ofMinutes(2))
                        .allowedHosts(Set.of(HostId.of(id("h1"))))
                        .apartFrom(1, true)
                        .haltedStaysDown(true)
                        .order(2)
                        .attribute(Attribute.FAILBACK, "yes")
                        .attribute(Attribute.SHUTDOWN_TIMEOUT, "60min")
                        .build(),
                view("h2").vm(DB).orElseThrow().spec());

        defaults.keySet().stream()
                .filter(key -> !Set.of("name", "memory").contains(key))
                .forEach(key -> done(operations().setVm(DB, Map.of(key, "none"))));
        done(operations().setVm(DB, Map.of("memory", "64M", "protection", "restart")));
        assertEquals(defaults, Setting.valuesOf(view("h2").vm(DB).orElseThrow()));

        done(operations().setPool("ha", "false"));
        done(operations().setPool("tolerate", "none"));
        assertFalse(view("h2").haEnabled());
    }

    @Test
    void shouldEvacuateAVmToItsPreferredHost() {
        run(db(64), "h1");
        run(VmSpec.builder(WEB, "web").memoryMib(4000), "h3");
        done(operations().update(DB, vm -> vm.prefer(Set.of(HostId.of(id("h3"))), false)));

        done(operations().evacuate(id("h1")));

        assertEquals("h3", hostOf(DB));
    }

    @Test
    void shouldWaitOutItsLimitForAStartThatThePoolKeepsTrying() {
        done(operations().add(DB, "db", 64, Map.of()));
        startsFail = true;
        var start = operations().start(DB).done(Duration.ofMinutes(5));
        pass(20);
        startsFail = false;

        assertEquals(CommandResult.OK, pool.await(start));
    }

    @Test
    void shouldGiveTheReasonAtTheLimitAndAFinalRefusalAtOnce() {
        fill();
        var start = operations().start(WEB).done(Duration.ofSeconds(20));
        pass(19);
        assertFalse(start.isDone());
        assertEquals(Reason.NO_ROOM, within(3, start).reason());

        UUID once = new UUID(9, 9);
        done(operations().add(once, "once", 64, Map.of("protection", "none")));
        startsFail = true;
        assertEquals(
                Status.REFUSED,
                within(60, operations().start(once).done(Duration.ofHours(1))).status());
    }

    @ParameterizedTest
    @ValueSource(strings = {"absent", "cordoned", "kept apart"})
    void shouldRefuseAStartUntilAHostCanTakeIt(String obstacle) {
        done(operations().admissionControl(true));
        Map<String, String> pinned = Map.of("hosts", "h3", "group", "1", "apart", "always");
        done(operations().add(DB, "db", 64, pinned));
        done(operations().add(WEB, "web", 64, pinned));
        switch (obstacle) {
            case "absent" -> pool.play("power-off h3 for 25").run(Duration.ofSeconds(20));
            case "cordoned" -> done(operations().cordon(id("h3")));
            default -> done(operations().start(WEB).done());
        }

        assertEquals(
                Reason.NO_ROOM, pool.await(operations().start(DB).written()).reason());

        done(operations().uncordon(id("h3")));
        done(operations().stop(WEB).done());
        pass(60);
        done(operations().start(DB).done());
        assertEquals("h3", hostOf(DB));
    }

    @Test
    void shouldAdmitEveryStartWhileHaIsOff() {
        fill();
        done(operations().admissionControl(true));
        done(operations().enableHa(false));
        pass(10);

        assertEquals(CommandResult.OK, pool.await(operations().start(WEB).written()));
    }

    @Test
    void shouldHaveATypedCallForEachSettingOfThePool() {
        Map<String, String> before = Setting.valuesOf(view("h1"));

        done(operations().tolerate(2));
        done(operations().admissionControl(before.get("admission-control").equals("no")));
        done(operations().tolerateRack(true));
        done(operations().haltedStayDown(true));
        done(operations().returnVms(before.get("return-vms").equals("no")));
        done(operations().autoRebalance(true));
        done(operations().movesAtOnce(5));
        done(operations().policy(PoolConfig.Policy.MAJORITY));
        done(operations().timings(TimingPresets.balanced()));
        done(operations().enableHa(before.get("ha").equals("no")));
        pass(5);

        Map<String, String> after = Setting.valuesOf(view("h1"));
        Setting.of(Attribute.Scope.POOL)
                .forEach(
                        setting -> assertNotEquals(before.get(setting.key()), after.get(setting.key()), setting.key()));
        assertEquals(
                List.of("auto", "5", "majority"),
                List.of(after.get("rebalance"), after.get("moves-at-once"), after.get("policy")));
        assertThrows(LivesetException.class, () -> operations().movesAtOnce(9));
    }
}
