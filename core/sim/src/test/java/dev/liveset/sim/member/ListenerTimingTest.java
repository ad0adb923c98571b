package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.Journal;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.JournalListener;
import dev.liveset.member.Member;
import dev.liveset.member.PoolView;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.runtime.VmOrder;
import dev.liveset.sim.TestHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An event is true when it arrives, and arrives once: the view agrees with it, and the pool takes the next command. */
@Tag("slow")
class ListenerTimingTest extends ShippedPool {
    private final Map<String, Integer> seen = new TreeMap<>();

    /** Takes a view at each event of a listener and of a follower on each host, and counts what those views say. */
    private void look(BiFunction<JournalEvent, PoolView, Object> says, List<JournalEvent.Type> types) {
        for (TestHost host : pool.hosts()) {
            Member member = host.member();
            JournalListener listener = event -> {
                if (types.contains(event.type())) {
                    var unused = member.view()
                            .thenAccept(
                                    view -> seen.merge(event.type() + " " + says.apply(event, view), 1, Integer::sum));
                }
            };
            member.journal().addListener(listener);
            member.journal().follow(member.journal().cursor(), (events, cursor) -> events.forEach(listener::onEvent));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 h1", "900 h1", "900 h2", "900 h3"})
    void shouldShowTheResultOfAnEventInTheViewOfEveryHost(String latency) {
        begin(3);
        start("db", 4, "h2");
        pass(5);
        UUID db = vms.get("db");
        look(
                (event, view) -> view.vm(db).orElseThrow().state(),
                List.of(JournalEvent.Type.VM_MIGRATED, JournalEvent.Type.VM_STARTED, JournalEvent.Type.VM_STOPPED));
        pool.play("storage-latency " + latency);

        for (int round = 0; round < 3; round++) {
            Duration pause = Duration.ofMillis(45_000 + 337 * round);
            done(operations().migrate(db, id("h" + (1 + (round + 2) % 3))).written());
            pool.run(pause);
            done(operations().stop(db).written());
            pool.run(pause);
            done(operations().start(db, id("h" + (1 + (round + 2) % 3))).written());
            pool.run(pause);
        }

        assertEquals(Map.of("VM_MIGRATED RUNNING", 18, "VM_STARTED RUNNING", 18, "VM_STOPPED STOPPED", 18), seen);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 h1", "900 h2", "900 h3"})
    void shouldShowTheEndOfAGuestThatNobodyHasOrdered(String latency) {
        begin(3);
        start("db", 4, "h2");
        pass(5);
        look(
                (event, view) -> view.vm(vms.get("db")).orElseThrow().state() == VmView.State.RUNNING,
                List.of(JournalEvent.Type.VM_STOPPED));

        pool.play("let-vm-halt 1").play("storage-latency " + latency);
        pass(20);
        pool.play("halt-vm 1");
        pass(40);

        assertEquals(Map.of("VM_STOPPED false", 6), seen);
    }

    @Test
    void shouldGiveANewReaderTheEventsThatItsFirstViewDoesNotShow() {
        begin(3);
        start("db", 4, "h2");
        pass(5);
        pool.play("storage-latency 900 h3");
        Journal journal = pool.member("h3").journal();
        Predicate<JournalEvent> isMove = event -> event.type() == JournalEvent.Type.VM_MIGRATED;
        done(operations().migrate(vms.get("db"), id("h1")).written());
        pool.runUntil(() -> journal.history().stream().anyMatch(isMove));
        assertTrue(journal.after(0).stream().noneMatch(isMove), "the event waits for the view");

        List<JournalEvent> heard = new ArrayList<>();
        journal.addListener(heard::add);
        journal.follow(journal.cursor(), (events, cursor) -> heard.addAll(events));
        pass(20);

        assertEquals(2, heard.stream().filter(isMove).count());
    }

    @Test
    void shouldShowAFailoverInTheViewOfAHostWithSlowStorage() {
        begin(4);
        start("db", 4, "h1");
        pass(5);
        look(
                (event, view) -> switch (event.type()) {
                    case HOST_FAILED -> view.host(id("h1")).orElseThrow().isLive();
                    case MASTER_CHANGED -> view.master().map(host -> host.id()).equals(event.host());
                    default -> view.vm(vms.get("db")).orElseThrow().state();
                },
                List.of(
                        JournalEvent.Type.HOST_FAILED,
                        JournalEvent.Type.MASTER_CHANGED,
                        JournalEvent.Type.VM_RESTARTED));

        pool.play("storage-latency 900 h4").play("power-off h1");
        pass(90);

        assertEquals(Map.of("HOST_FAILED false", 6, "MASTER_CHANGED true", 6, "VM_RESTARTED RUNNING", 6), seen);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 h1", "900 h1", "900 h2", "900 h3"})
    void shouldTakeTheNextCommandFromAFollower(String latency) {
        begin(3);
        start("db", 4, "h2");
        pass(5);
        UUID db = vms.get("db");
        Member member = pool.member("h2");
        Queue<Supplier<VmOrder>> orders = new ArrayDeque<>(List.of(
                () -> member.operations().migrate(db, id("h1")),
                () -> member.operations().migrate(db, id("h2")),
                () -> member.operations().stop(db),
                () -> member.operations().start(db, id("h3")),
                () -> member.operations().migrate(db, id("h2")),
                () -> member.operations().migrate(db, id("h3"))));
        List<String> results = new ArrayList<>();
        member.journal()
                .follow(
                        member.journal().cursor(),
                        (events, cursor) -> events.forEach(event -> {
                            if (event instanceof JournalEvent.VmEvent && !orders.isEmpty()) {
                                var unused = orders.remove()
                                        .get()
                                        .written()
                                        .thenAccept(one -> results.add(one.status() + one.sentence()));
                            }
                        }));
        pool.play("storage-latency " + latency);

        done(operations().migrate(db, id("h3")).written());
        pass(240);

        assertEquals(Collections.nCopies(6, "DONE"), results);
    }

    @Test
    void shouldPassOnAMigrationByAnotherToolOnceThePoolHasTakenTheVmOver() {
        begin(3);
        start("db", 4, "h2");
        pass(5);
        look(
                (event, view) -> view.vm(vms.get("db"))
                        .orElseThrow()
                        .host()
                        .orElseThrow()
                        .name(),
                List.of(JournalEvent.Type.VM_MIGRATED));

        pool.play("move-by-hand 1 h3");
        pass(12);

        assertEquals(Map.of("VM_MIGRATED h3", 6), seen);
    }

    @ParameterizedTest
    @EnumSource(names = {"HOST_FAILED", "VM_LOST", "VM_RESTARTED", "PROBLEM_RAISED"})
    void shouldGiveAnEventOnceAlthoughTheMasterDiesAsItIsRead(JournalEvent.Type type) {
        begin(4);
        start("db", 4, "h4");
        pass(5);
        String master = view().master().orElseThrow().name();
        List<JournalEvent> copy = new ArrayList<>();
        List<String> cursors = new ArrayList<>();
        Supplier<List<JournalEvent>> matching = () -> copy.stream()
                .filter(event -> event.type() == type && !event.hostName().equals(master))
                .filter(event ->
                        event.message().contains("h4 ") && !event.message().contains("stopped responding on")
                                || event.type() == JournalEvent.Type.HOST_FAILED)
                .toList();
        pool.member(master).journal().follow("", (events, cursor) -> {
            copy.addAll(events);
            cursors.add(cursor);
            if (!matching.get().isEmpty()) {
                pool.play("power-off " + master);
            }
        });
        done(operations().setHost(id(master), Map.of("cordoned", "yes")));

        pool.play("power-off h4").runUntil(() -> !matching.get().isEmpty());
        List<JournalEvent> first = matching.get();
        pool.member("h3").journal().follow(cursors.get(cursors.size() - 1), (events, cursor) -> copy.addAll(events));
        pass(90);

        assertEquals(first, matching.get());
        assertTrue(pool.member("h3").journal().history().containsAll(first));
    }

    @ParameterizedTest
    @ValueSource(strings = {"power-off", "cut-network"})
    void shouldKeepTheIdOfAChangeWhenAFormerMasterReturnsWithItsOwnRecord(String fault) {
        begin(5);
        start("db", 4, "h5");
        pass(5);
        String master = view().master().orElseThrow().name();
        List<JournalEvent> copy = new ArrayList<>();
        List<JournalEvent> heard = new ArrayList<>();
        pool.member("h3").journal().follow("", (events, cursor) -> copy.addAll(events));
        pool.member("h4").journal().addListener(heard::add, Runnable::run, 0);
        Predicate<JournalEvent> isLoss = event -> event.type() == JournalEvent.Type.VM_LOST;
        pool.play("power-off h5")
                .runUntil(() -> pool.member(master).journal().history().stream().anyMatch(isLoss));

        pool.play(fault + " " + master + " for 60");
        pass(150);

        Journal former = pool.member(master).journal();
        List<JournalEvent> anew = new ArrayList<>();
        former.follow("", (events, cursor) -> anew.addAll(events));
        pass(1);
        JournalEvent loss = former.history().stream().filter(isLoss).findFirst().orElseThrow();
        assertEquals(Optional.of(id(master)), loss.recordedBy(), "the first record has come back");
        assertEquals(former.history(), anew);
        assertEquals(former.history(), pool.member("h3").journal().history());
        assertEquals(Set.copyOf(anew), Set.copyOf(copy));
        assertEquals(anew.size(), copy.size());
        assertEquals(List.of(loss), heard.stream().filter(isLoss).toList());
        assertTrue(heard.stream().noneMatch(event -> event.type() == JournalEvent.Type.GAP), heard::toString);
    }

    /** The master passes on the others' entries, so it alone tells a destination that the source has recorded a migration. */
    @ParameterizedTest
    @ValueSource(ints = {500, 1_900})
    void shouldGiveAMigrationOneIdAlthoughItEndsWhileTheMasterIsDead(int millis) {
        begin(4);
        start("db", 4, "h2");
        pass(5);
        List<String> ids = idsOnSurvivors(JournalEvent.Type.VM_MIGRATED);

        done(operations().migrate(vms.get("db"), id("h3")).written());
        pool.run(Duration.ofMillis(millis)).play("power-off h1 for 40");
        pass(90);

        assertEquals(Collections.nCopies(6, idInHistory(JournalEvent.Type.VM_MIGRATED)), ids);
    }

    /** The source reports the migration, but fails before its manifest has it. Only its removal then ends the migration. */
    @Test
    void shouldShowAMigrationWhoseSourceFailsOnSlowStorage() {
        migrateOnSlowStorageUntil("cut-network h2");
        look((event, view) -> view.vm(vms.get("db")).orElseThrow().state(), List.of(JournalEvent.Type.VM_MIGRATED));
        pass(70);

        assertEquals(Set.of("VM_MIGRATED RUNNING"), seen.keySet());
    }

    @ParameterizedTest
    @ValueSource(strings = {"cut-all-links", "power-off h3"})
    void shouldHoldNoEventForGoodBehindAMigration(String fault) {
        migrateOnSlowStorageUntil("cut-network h2");
        pass(8);
        pool.play(fault);
        Journal journal = pool.member("h1").journal();
        List<JournalEvent> recorded = journal.history();
        assertFalse(journal.after(0).containsAll(recorded));

        pool.runUntil(() -> journal.after(0).containsAll(recorded));
    }

    private void migrateOnSlowStorageUntil(String fault) {
        begin(4).allowExtraResets().start().slowBoots(Duration.ofMinutes(5));
        start("db", 4, "h2");
        pass(3);
        pool.play("storage-latency 600 all");
        pool.await(
                pool.member("h3").operations().migrate(vms.get("db"), id("h3")).written());
        Journal master = pool.member("h1").journal();
        pool.runUntil(() -> master.history().stream().anyMatch(event -> event.type() == JournalEvent.Type.VM_MIGRATED))
                .play(fault);
    }

    /** The source's entry never comes, so the destination must keep its own report for longer than the master is silent. */
    @ParameterizedTest
    @ValueSource(strings = {"h1", "h2"})
    void shouldNotReportAVmLostThatHadLeftItsHostWhenTheMasterDied(String source) {
        begin(5);
        start("db", 4, source);
        pass(5);
        UUID db = vms.get("db");
        done(operations().migrate(db, id("h3")).written());
        pool.runUntil(() -> pool.host("h3").runningVms().contains(db));
        Stream.of("h1", source).distinct().forEach(host -> pool.play("power-off " + host));
        pass(90);

        assertEquals("", idInHistory(JournalEvent.Type.VM_LOST));
        assertNotEquals("", idInHistory(JournalEvent.Type.VM_MIGRATED));
    }

    @Test
    void shouldGiveARestartOneIdAlthoughTheMasterThatHasRecordedItIsCutOff() {
        begin(5);
        start("db", 4, "h5");
        done(operations().cordon(id("h1")));
        pass(5);
        List<String> ids = idsOnSurvivors(JournalEvent.Type.VM_RESTARTED);

        pool.play("power-off h5").runUntil(() -> pool.hostOf(vms.get("db")).isEmpty());
        pool.runUntil(() -> pool.hostOf(vms.get("db")).isPresent()).play("cut-network h1 for 40");
        pass(120);

        assertEquals(Collections.nCopies(6, idInHistory(JournalEvent.Type.VM_RESTARTED)), ids);
    }

    /** Collects the ids that a listener and a follower get on h2 to h4. */
    private List<String> idsOnSurvivors(JournalEvent.Type type) {
        List<String> ids = new ArrayList<>();
        JournalListener listener = event -> {
            if (event.type() == type) {
                ids.add(event.id());
            }
        };
        for (String host : List.of("h2", "h3", "h4")) {
            Journal journal = pool.member(host).journal();
            journal.addListener(listener);
            journal.follow(journal.cursor(), (events, cursor) -> events.forEach(listener::onEvent));
        }
        return ids;
    }

    private String idInHistory(JournalEvent.Type type) {
        return pool.member("h4").journal().history().stream()
                .filter(event -> event.type() == type)
                .map(JournalEvent::id)
                .collect(Collectors.joining(" "));
    }

    @Test
    void shouldNotWaitForACopyOfTheAlertThatTheNetworkIsDown() {
        begin(3).start();
        pass(10);
        Journal journal = pool.member(view().master().orElseThrow().name()).journal();
        List<JournalEvent> heard = new ArrayList<>();
        journal.addListener(heard::add);
        Predicate<JournalEvent> isAlert = event -> event instanceof JournalEvent.ProblemEvent raised
                && raised.problem().code() == Problem.Code.POOL_LOST_NETWORK;

        pool.play("cut-all-links").runUntil(() -> journal.history().stream().anyMatch(isAlert));
        pass(1);

        assertTrue(heard.stream().anyMatch(isAlert), heard::toString);
    }
}
