package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.TimingPresets;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.Problem;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.sim.checkers.JournalJudge;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The journal has every run of a VM, and the judge of the matrix notices if it does not. */
@Tag("slow")
class RecordedRunsTest {
    private TestPool pool = TestPool.of(3);
    private JournalJudge judge;

    @AfterEach
    void close() {
        pool.close();
    }

    private UUID begin(String host) {
        judge = new JournalJudge(pool.world(), pool.journal().history());
        pool.world()
                .showTo(Stream.concat(pool.world().checkers().stream(), Stream.of(judge))
                        .toList());
        pass(3);
        return pool.startVm("db", host);
    }

    private void pass(int seconds) {
        pool.run(Duration.ofSeconds(seconds));
    }

    private List<String> runs(UUID vm) {
        assertEquals(List.of(), judge.faults(pool.journal().history()));
        return pool.journal().history(vm).stream()
                .filter(event -> event.type().name().matches("VM_(?!ADDED|NOTICE).*"))
                .map(event -> event.type().name().substring("VM_".length()) + " " + event.hostName())
                .toList();
    }

    @Test
    void shouldRecordRunsThatAreOverBeforeTheMasterLooks() {
        UUID vm = begin("h3");
        PoolOperations operations = pool.member("h1").operations();
        List<String> expected = new ArrayList<>(List.of("STARTED h3"));
        String last = "h3";
        for (String host : List.of("h1", "h2", "h2", "h3", "h1", "h1")) {
            pool.await(operations.stop(vm).done()).orThrow();
            pool.await(operations.start(vm, pool.host(host).id()).done()).orThrow();
            expected.addAll(List.of("STOPPED " + last, "STARTED " + host));
            last = host;
        }
        pass(12);

        assertEquals(expected, runs(vm));
    }

    @Test
    void shouldGiveTheListenersOfAllHostsOneIdForEachEvent() {
        Set<JournalEvent> heard = new HashSet<>();
        pool.migrateLive(Duration.ofSeconds(1)).eachHost((host, member) -> member.journalListener(heard::add));
        UUID vm = begin("h3");
        PoolOperations operations = pool.member("h1").operations();
        for (String host : List.of("h1", "h2", "h3", "h2", "h1", "h3")) {
            pool.await(operations.migrate(vm, pool.host(host).id()).done()).orThrow();
            pool.await(operations.restart(vm).done()).orThrow();
        }
        pass(12);

        assertEquals(1 + 6 * 3, runs(vm).size());
        assertEquals(Set.copyOf(pool.journal().history()), heard);
    }

    @Test
    @SuppressWarnings("deprecation") // The released listener must not get the reports either.
    void shouldRecordACrashRightAfterTheStartAndTellNoListener() {
        List<PoolEvent> heard = new ArrayList<>();
        pool.eachHost((host, member) ->
                member.customize(agent -> HostBuilder.of(agent).observer(heard::add)));
        UUID vm = begin("h3");
        pool.play("halt-vm 1");
        pass(20);

        assertEquals(List.of("STARTED h3", "DOWN h3", "STARTED h3"), runs(vm));
        assertFalse(heard.toString().matches("(?s).*: (STARTED|ENDED|RESTARTED_IN_PLACE)].*"), heard::toString);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "false, 50", "false, 200", "true, 50"})
    void shouldRecordTheFailureOfAHostHoweverSoonItBoots(boolean isMaster, int secondsOff) {
        pool.close();
        pool = TestPool.of(SimPools.withTimings(3, TimingPresets.patient()), SimSettings.calm());
        UUID master = pool.start().member("h1").master().orElseThrow();
        TestHost lost = pool.hosts().stream()
                .filter(host -> host.id().equals(master) == isMaster)
                .findFirst()
                .orElseThrow();
        UUID vm = begin(lost.name());
        pass(10);

        pool.play("power-off " + lost + " for " + secondsOff);
        pass(400);

        String now = pool.hostOf(vm).orElseThrow().name();
        assertEquals(List.of("STARTED " + lost.name(), "LOST " + lost.name(), "RESTARTED " + now), runs(vm));
        assertEquals(1, pool.journal().failovers().size());
        assertFalse(pool.journal().history().stream()
                .anyMatch(event -> event instanceof JournalEvent.ProblemEvent told
                        && told.problem().code() == Problem.Code.HOST_UNARMED));
    }

    @Test
    void shouldRecordABlackoutAfterWhichTheStorageIsLate() {
        UUID vm = begin("h3");
        pass(10);

        pool.play("power-off-together all for 30", "fail-all-storage for 400");
        pass(500);

        String now = pool.hostOf(vm).orElseThrow().name();
        assertEquals(List.of("STARTED h3", "LOST h3", "RESTARTED " + now), runs(vm));
        assertTrue(pool.journal().history().stream()
                .anyMatch(event -> event instanceof JournalEvent.ProblemEvent told
                        && told.problem().code() == Problem.Code.POOL_WAS_DOWN));
    }

    @Test
    void theJudgeShouldNoticeAMissingStartAndAnInventedOutage() {
        UUID vm = begin("h3");
        pool.play("halt-vm 1");
        pass(20);
        List<JournalEvent> all = pool.journal().history(vm).stream()
                .filter(event -> event.type().name().matches("VM_(STARTED|DOWN)"))
                .toList();
        JournalEvent start = all.get(0);
        JournalEvent down = all.get(1);

        assertEquals(List.of(), judge.faults(all));
        assertFault("misses a start", List.of(start));
        assertFault("invents VM_DOWN", List.of(start, down, start, down));
        assertFault("invents VM_STARTED", List.of(start, down, start, start));
    }

    private void assertFault(String expected, List<JournalEvent> history) {
        assertTrue(judge.faults(history).toString().contains(expected), judge.faults(history)::toString);
    }
}
