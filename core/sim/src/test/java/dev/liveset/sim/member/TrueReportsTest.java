package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.PoolConfig;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSpec;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The view, the journal and the metrics say only what is so. The matrix checks the same for every pair. */
class TrueReportsTest extends SmallPool {
    private List<JournalEvent.Type> story(UUID vm) {
        return pool.member("h2").journal().history(vm).stream()
                .filter(event -> event instanceof JournalEvent.VmEvent && event.type() != JournalEvent.Type.VM_NOTICE)
                .map(JournalEvent::type)
                .toList();
    }

    private List<Problem.Code> problems(String host) {
        return view(host).problems().stream().map(Problem::code).toList();
    }

    @Test
    void shouldGiveAnEventTheSameIdOnEveryHost() {
        run(db(64), "h3");
        pass(5);
        List<String> ids = pool.member("h1").journal().history().stream()
                .map(JournalEvent::id)
                .toList();

        assertEquals(ids.size(), Set.copyOf(ids).size());
        assertEquals(
                ids,
                pool.member("h3").journal().history().stream()
                        .map(JournalEvent::id)
                        .toList());
    }

    @Test
    void shouldNotReportAFailedRestartOfAVmThatNeverRan() {
        done(operations().protect(db(9000).build()));
        pass(20);

        assertEquals(List.of(Problem.Code.VM_NO_ROOM), problems("h1"));
        assertEquals(
                List.of(),
                pool.journal().history(DB).stream()
                        .filter(event -> event.type() == JournalEvent.Type.VM_NOTICE)
                        .toList());
    }

    @Test
    @Tag("slow")
    void shouldKnowTheStateOfAVmThroughoutARestartOnAnotherHost() {
        run(db(64), "h3");
        List<Problem> problems = new ArrayList<>();
        for (TestHost host : pool.hosts()) {
            pool.every(Duration.ofMillis(15), () -> {
                var unused = host.member().view().thenAccept(view -> problems.addAll(view.problems()));
            });
        }

        for (int move = 0; move < 12; move++) {
            done(operations().migrate(DB, pool.hosts().get(move % 3).id()).done());
            pool.run(Duration.ofMillis(37L * move));
        }

        assertEquals(List.of(), problems);
    }

    @Test
    void shouldNotCallAStopAndAStartAMigration() {
        run(db(64), "h3");
        pass(5);
        var stop = operations().stop(DB).written();
        done(operations().start(DB, id("h1")).done());
        done(stop);
        pass(5);
        assertEquals("h1", hostOf(DB));
        assertFalse(story(DB).contains(JournalEvent.Type.VM_MIGRATED), story(DB)::toString);

        done(operations().migrate(DB, id("h2")).done());
        pass(5);
        assertEquals(JournalEvent.Type.VM_MIGRATED, story(DB).get(story(DB).size() - 1));
    }

    @Test
    void shouldNotCallAnOperatorsStartARestart() {
        run(db(64).protection(VmRecord.Protection.UNPROTECTED), "h3");
        pass(5);
        pool.play("power-off h3");
        pass(30);
        done(operations().start(DB).done());
        pass(5);

        assertEquals(
                List.of(
                        JournalEvent.Type.VM_ADDED,
                        JournalEvent.Type.VM_STARTED,
                        JournalEvent.Type.VM_LOST,
                        JournalEvent.Type.VM_STARTED),
                story(DB));
        assertEquals(List.of(), pool.member("h2").journal().failovers().get(0).restarted());
    }

    @Test
    @Tag("slow")
    void shouldNeverCountOrResolveAVmWhoseStartsFail() {
        run(db(64), "h3");
        startsFail = true;
        pool.play("power-off h3");
        pass(30);

        for (int sample = 0; sample < 10; sample++) {
            pass(13);
            String metrics = pool.await(pool.member("h2").metrics());
            assertTrue(metrics.contains("state=\"waits\"} 1\n") && metrics.contains("state=\"runs\"} 0\n"), metrics);
        }
        assertEquals(
                List.of(),
                pool.journal().history(DB).stream()
                        .filter(event -> event.type() == JournalEvent.Type.PROBLEM_ENDED)
                        .toList());
    }

    @Test
    void shouldShowAnUnfencedHostOnceWithItsVms() {
        run(db(64), "h3");
        run(VmSpec.builder(WEB, "web").memoryMib(64), "h3");
        done(operations().enableHa(false));
        pass(10);
        pool.play("power-off h3");
        pass(90);

        assertEquals(List.of(Problem.Code.HOST_NOT_FENCED), problems("h1"));
        assertTrue(
                view("h1").problems().get(0).message().contains("db, web"),
                view("h1").problems()::toString);
        assertEquals(1, pool.journal().openProblems().size());
        assertEquals(
                Problem.Code.VM_ON_UNFENCED_HOST,
                view("h1").vm(DB).flatMap(VmView::whyNotRunning).orElseThrow().code());
    }

    @Test
    void shouldStayOvercommittedOnEveryHostWhenVmsLackRoomEvenNow() {
        run(db(6000), "h3");
        run(VmSpec.builder(WEB, "web").memoryMib(6000), "h1");
        run(VmSpec.builder(new UUID(8, 1), "a").memoryMib(6000), "h2");
        done(operations().tolerate(1));
        pool.play("power-off h3");
        pass(30);

        for (String host : List.of("h1", "h2")) {
            assertEquals(
                    Set.of(Problem.Code.HOST_FAILED, Problem.Code.VM_NO_ROOM, Problem.Code.OVERCOMMITTED),
                    Set.copyOf(problems(host)));
            assertEquals(OptionalInt.empty(), view(host).failuresTolerated());
        }
    }

    @Test
    void shouldAlertWithoutATargetIfNoOtherHostCouldStartAVm() {
        pool.close();
        pool = TestPool.of(3)
                .eachHost((host, member) ->
                        member.vms(host.hypervisor(), host.name().equals("h3") ? 8192 : 1024));
        run(db(4096), "h3");

        assertEquals(List.of(Problem.Code.VM_CANNOT_RESTART), problems("h1"));
        assertTrue(view("h1").problems().get(0).isAlert());
    }

    @Test
    void shouldCountTheMajorityPolicyInTheGuarantee() {
        pool.close();
        pool = TestPool.of(SimPools.fast(3).withPolicy(PoolConfig.Policy.MAJORITY), SimSettings.calm());
        run(db(64), "h3");
        done(operations().tolerate(2));
        pass(5);

        for (String host : List.of("h1", "h2", "h3")) {
            assertEquals(OptionalInt.of(1), view(host).failuresTolerated());
            assertTrue(view(host).problems().get(0).advice().contains("majority policy"));
        }
    }
}
