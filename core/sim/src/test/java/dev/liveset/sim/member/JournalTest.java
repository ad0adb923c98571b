package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.member.Failover;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.JournalEvent.CommandEvent;
import dev.liveset.member.JournalEvent.ProblemEvent;
import dev.liveset.member.JournalListener;
import dev.liveset.member.Member;
import dev.liveset.member.PoolOperations;
import dev.liveset.member.Problem;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmRecord;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The journal as an application sees it. */
@Tag("slow")
@SuppressWarnings("deprecation") // The released calls must be recorded too.
class JournalTest {
    private final TestPool pool = TestPool.of(3);
    private final List<JournalEvent> heard = new ArrayList<>();

    @AfterEach
    void close() {
        pool.close();
    }

    private void pass(int seconds) {
        pool.run(Duration.ofSeconds(seconds));
    }

    private TestHost master() {
        return pool.host(pool.start().hosts().stream()
                .filter(TestHost::isRunning)
                .flatMap(host -> host.member().master().stream())
                .findFirst()
                .orElseThrow());
    }

    private TestHost follower() {
        return pool.hosts().stream()
                .filter(host -> !host.equals(master()) && host.isRunning())
                .reduce((a, b) -> b)
                .orElseThrow();
    }

    private static List<JournalEvent.Type> states(List<JournalEvent> events) {
        return events.stream()
                .map(JournalEvent::type)
                .filter(type -> !type.name().matches(".*NOTICE|COMMAND.*|PROBLEM.*"))
                .toList();
    }

    private List<JournalEvent.Type> problems(Problem.Code code) {
        return pool.journal().history().stream()
                .filter(event ->
                        event instanceof ProblemEvent one && one.problem().code() == code)
                .map(JournalEvent::type)
                .toList();
    }

    private void assertHostsAgree() {
        pass(2);

        pool.hosts()
                .forEach(host -> assertEquals(
                        pool.journal().history(), host.member().journal().history()));
    }

    @Test
    void shouldFollowTheFailoverOfTheMasterAndTellItAfterwards() {
        TestHost lost = master();
        UUID vm = pool.startVm("db", lost.name());
        pass(2);
        follower().member().journal().addListener(heard::add);

        pool.play("power-off " + lost);
        pass(40);

        assertEquals(
                List.of(
                        JournalEvent.Type.HOST_FAILED,
                        JournalEvent.Type.MASTER_CHANGED,
                        JournalEvent.Type.VM_LOST,
                        JournalEvent.Type.VM_RESTARTED),
                states(heard));
        Failover failover = pool.journal().failovers().get(0);
        assertEquals(Optional.of(lost.id()), failover.failure().host());
        assertEquals(
                pool.hostOf(vm).map(TestHost::id), failover.restarted().get(0).host());
        String problems = pool.await(follower().member().view()).problems().toString();
        assertTrue(problems.contains(failover.summary()), problems);
        pool.play("power-on " + lost);
        pass(60);
        assertHostsAgree();
    }

    @Test
    void shouldRecordTheLifeOfAVm() {
        UUID vm = pool.startVm("db", follower().name());
        PoolOperations operations = master().member().operations();
        pass(2);
        pool.play("halt-vm 1");
        pass(20);
        pool.await(operations.migrate(vm, master().id()).done());
        pass(2);
        pool.await(operations.stop(vm).done());
        pass(2);
        pool.await(operations.remove(vm));

        assertHostsAgree();
        assertEquals(
                List.of(
                        JournalEvent.Type.VM_ADDED,
                        JournalEvent.Type.VM_STARTED,
                        JournalEvent.Type.VM_DOWN,
                        JournalEvent.Type.VM_STARTED,
                        JournalEvent.Type.VM_MIGRATED,
                        JournalEvent.Type.VM_STOPPED,
                        JournalEvent.Type.VM_REMOVED),
                states(pool.journal().history(vm)));
    }

    @Test
    void shouldRecordTheStopOfAnOrderedRestart() {
        for (TestHost host : List.of(follower(), master())) {
            UUID vm = pool.startVm("on-" + host.name(), host.name());
            pass(2);
            pool.await(master().member().operations().restart(vm).done());

            assertHostsAgree();
            assertEquals(
                    "[VM_ADDED, VM_STARTED, VM_STOPPED, VM_STARTED]",
                    states(pool.journal().history(vm)).toString());
        }
    }

    @Test
    void shouldRecordEachCommandWithItsOriginAndResult() {
        UUID vm = pool.startVm("payroll", "h1");
        Member alice = follower().member().as("alice");
        pass(1);
        master().member().journal().addListener(heard::add);

        List<CommandResult> results = List.of(
                pool.await(alice.operations().update(vm, values -> values.protection(VmRecord.Protection.UNPROTECTED))),
                pool.await(alice.operations().remove(vm)),
                pool.await(alice.operations().enableHa(false)));

        assertHostsAgree();
        List<CommandEvent> commands = heard.stream()
                .filter(CommandEvent.class::isInstance)
                .map(CommandEvent.class::cast)
                .toList();
        assertEquals(
                List.of("set payroll protection=none", "remove payroll", "switch HA off"),
                commands.stream().map(CommandEvent::command).toList());
        assertEquals(
                results,
                commands.stream().flatMap(command -> command.result().stream()).toList());
        assertEquals(CommandResult.Status.REFUSED, results.get(1).status());
        assertEquals("alice", commands.get(0).origin());
        assertEquals(Optional.of(alice.id()), commands.get(0).recordedBy());
        assertTrue(pool.journal().history(vm).contains(commands.get(0)));
    }

    @Test
    void shouldRaiseAndEndAProblemOnceAlthoughTheMasterChanges() {
        TestHost lost = follower();
        pool.play("power-off " + lost);
        pool.runUntil(() -> !problems(Problem.Code.HOST_FAILED).isEmpty());
        TestHost first = master();

        pool.await(first.member().enterMaintenance());
        pass(30);
        pool.play("power-on " + lost).await(first.member().rejoin());
        pass(70);

        assertHostsAgree();
        assertEquals(
                List.of(JournalEvent.Type.PROBLEM_RAISED, JournalEvent.Type.PROBLEM_ENDED),
                problems(Problem.Code.HOST_FAILED));
        assertTrue(states(pool.journal().history(first.id())).contains(JournalEvent.Type.HOST_MAINTENANCE));
        assertFalse(states(pool.journal().history(first.id())).contains(JournalEvent.Type.HOST_FAILED));
    }

    @Test
    void shouldKeepAProblemOpenWhileTheStatefileIsLost() {
        pool.startVm("db", "h1");
        pool.await(master().member().operations().setPool("tolerate-rack", "yes"));
        pass(20);
        pool.journal().addListener(heard::add);

        pool.play("fail-all-storage for 30");
        pass(60);

        assertEquals(
                List.of(JournalEvent.Type.PROBLEM_RAISED, JournalEvent.Type.PROBLEM_ENDED),
                problems(Problem.Code.POOL_LOST_STATEFILE));
        assertEquals(List.of(JournalEvent.Type.PROBLEM_RAISED), problems(Problem.Code.NO_RACKS));
        assertEquals(List.of(), states(heard));
    }

    @Test
    void shouldAgreeAfterRandomFaults() {
        for (int seed = 1; seed <= Integer.getInteger("liveset.journal.seeds", 2); seed++) {
            Map<String, List<JournalEvent>> copies = new TreeMap<>();
            TestPool.randomSchedule(3, seed, faulty -> {
                assertEquals(List.of(), faulty.journal().failovers());
                faulty.startVm("db", "h1");
                faulty.startVm("web", "h2");
                faulty.every(
                        Duration.ofSeconds(1),
                        () -> faulty.hosts()
                                .forEach(host -> copies.compute(
                                        host.name(),
                                        (any, old) -> host.isRunning()
                                                        && !host.member().live().isEmpty()
                                                ? host.member().journal().history()
                                                : null)));
            });

            assertEquals(1, Set.copyOf(copies.values()).size(), "seed " + seed + ": " + copies);
        }
    }

    @Test
    void shouldSurviveAChangeOfThePoolAndAPowerCut() {
        List<Problem> own = new ArrayList<>(List.of(Problem.of("fan", "", "A fan has stopped.", "Replace it.")));
        pool.eachHost((host, member) -> member.problems(() -> host.name().equals("h2") ? own : List.of()));
        UUID vm = pool.startVm("db", "h2");
        pass(15);
        pool.member("h3").journal().addListener(heard::add);
        pool.await(pool.member("h1").change(config -> config.withPolicy(PoolConfig.Policy.MAJORITY)));
        pass(5);
        assertTrue(heard.stream().anyMatch(event -> event.type() == JournalEvent.Type.COMMAND), heard::toString);
        List<JournalEvent> before = pool.journal().history();
        long position = heard.get(heard.size() - 1).position();

        pool.play("power-off h1", "power-off h2", "power-off h3", "5 power-on h1", "5 power-on h2", "5 power-on h3");
        pass(80);
        own.clear();
        pass(15);

        assertHostsAgree();
        List<JournalEvent> all = pool.journal().history();
        assertEquals(before, all.subList(0, before.size()));
        assertEquals(
                Set.copyOf(all.subList(before.size(), all.size())),
                Set.copyOf(pool.member("h3").journal().after(position)));
        assertEquals(
                List.of(JournalEvent.Type.PROBLEM_RAISED, JournalEvent.Type.PROBLEM_ENDED),
                problems(Problem.Code.APPLICATION));
        assertEquals(4, states(pool.journal().history(vm)).size(), "added, started, down, and running again");
    }

    @Test
    void shouldServeEveryListenerUntilItIsRemoved() {
        List<PoolEvent> first = new ArrayList<>();
        List<PoolEvent> second = new ArrayList<>();
        pool.eachHost((host, member) -> member.customize(
                agent -> HostBuilder.of(agent).observer(first::add).observer(second::add)));
        pass(2);
        List<Runnable> executor = new ArrayList<>();
        List<JournalEvent> later = new ArrayList<>();
        JournalListener listener = heard::add;
        pool.journal().addListener(listener);
        pool.journal().addListener(later::add, executor::add);

        pool.await(pool.member("h2").operations().tolerate(1));
        pass(1);
        assertTrue(pool.journal().removeListener(listener));
        pool.await(pool.member("h2").operations().tolerate(0));
        pass(1);

        assertEquals(List.of(1, 0, 1), List.of(heard.size(), later.size(), executor.size()));
        executor.remove(0).run();
        assertEquals(2, later.size());
        assertFalse(first.isEmpty());
        assertEquals(first, second);
    }

    @Test
    void shouldFailTheTestIfAListenerThrows() {
        pool.eachHost((host, member) -> member.journalListener(event -> {
            throw new IllegalStateException("bad listener");
        }));

        assertTrue(
                assertThrows(AssertionError.class, () -> pass(2)).getMessage().contains("bad listener"));
    }
}
