package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.RestartRisk;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Answers and problems give the real cause, and the time at which it began. */
class ExplanationsTest extends SmallPool {
    private Problem problem(String host, Problem.Code code) {
        List<Problem> all = view(host).problems();
        return all.stream()
                .filter(problem -> problem.code() == code)
                .findFirst()
                .orElseThrow(() -> new AssertionError(all));
    }

    private List<Problem> outages() {
        return pool.journal().history().stream()
                .filter(event -> event.type() == JournalEvent.Type.PROBLEM_RAISED)
                .map(event -> ((JournalEvent.ProblemEvent) event).problem())
                .filter(problem -> problem.code() == Problem.Code.POOL_WAS_DOWN)
                .toList();
    }

    private void play(String verb, String... hosts) {
        for (String host : hosts) {
            pool.play(verb + " " + host);
        }
    }

    private static void assertBeganAt(Instant time, Problem problem) {
        assertTrue(Duration.between(time, problem.since().orElseThrow()).abs().toSeconds() <= 6, time + ": " + problem);
    }

    @Test
    void shouldKeepAFailingStopAndItsTimeUnderANewMaster() {
        run(db(64), "h3");
        stopsFail = true;
        String answer = pool.await(operations().stop(DB).done()).sentence();
        pass(20);
        Problem before = problem("h1", Problem.Code.VM_STOP_FAILING);
        assertTrue(
                answer.startsWith(before.message()) && answer.contains("still on h3") && answer.contains("busy"),
                answer);

        play("power-off", "h1");
        pass(40);
        assertEquals(before, problem("h2", Problem.Code.VM_STOP_FAILING));

        stopsFail = false;
        pass(5);
        assertEquals(
                List.of(Problem.Code.HOST_FAILED),
                view("h2").problems().stream().map(Problem::code).toList());
    }

    @Test
    void shouldNameTheSourceOfAMoveWhoseStopFails() {
        run(db(64), "h3");
        stopsFail = true;
        String answer = pool.await(operations().migrate(DB, id("h1")).done(Duration.ofSeconds(8)))
                .sentence();
        assertTrue(answer.contains("still on h3") && answer.contains("busy"), answer);
    }

    @Test
    void shouldSaySoonWhyAMaintenanceIsStuck() {
        run(db(64), "h3");
        stopsFail = true;
        var answer = pool.member("h2").enterMaintenance(id("h3")).handle((left, failure) -> String.valueOf(failure));
        pass(20);
        assertTrue(answer.getNow("").contains("the device is busy"), answer.getNow("no answer"));
    }

    @Test
    void shouldDateAPowerCutAndForgetAnEarlierReboot() {
        pool.await(pool.member("h3").leaveForReboot());
        play("power-off", "h3");
        play("power-on", "h3");
        pass(20);
        run(db(64), "h3");
        pass(30);
        Instant cut = view("h1").time();
        play("power-off", "h1", "h2", "h3");
        pass(150);
        play("power-on", "h1", "h2");
        pool.runUntil(() -> !hostOf(DB).isEmpty());
        pass(5);

        Problem failure = problem("h2", Problem.Code.HOST_FAILED);
        assertTrue(
                failure.message().matches("h3 went down with the whole pool. 1 VM restarted on h. in [23] min."),
                failure::message);
        assertBeganAt(cut, failure);
        assertBeganAt(cut, problem("h2", Problem.Code.POOL_WAS_DOWN));
        play("power-on", "h3");
        pass(70);
        assertEquals(1, outages().size());
        assertEquals(List.of(), view("h2").problems());
    }

    @Test
    void shouldDateAPowerCutThatTheNextMasterHasMissed() {
        run(db(64), "h3");
        play("power-off", "h1");
        pass(70);
        Instant cut = view("h2").time();
        play("power-off", "h2", "h3");
        pass(60);
        play("power-on", "h1", "h2", "h3");
        pass(40);
        assertEquals(1, outages().size());
        assertBeganAt(cut, outages().get(0));
    }

    @Test
    void shouldNotUnderstateAnOutage() {
        pass(10);
        pool.play("power-off-together all for 150");
        pass(175);

        assertTrue(outages().get(0).message().contains("for up to 3 min, between "), outages()::toString);
    }

    @Test
    void shouldNotSayThatTheVmOfASuspendedHostIsDown() {
        run(db(64), "h3");
        pool.await(pool.member("h3").suspend());
        pass(10);

        assertEquals(
                List.of(new RestartRisk("h3 is suspended. Start Liveset there first.", false)),
                pool.await(pool.member("h1").restartRisks(id("h2"))));
        for (var move : List.of(
                operations().evacuate(id("h3")),
                operations().migrate(DB, id("h1")).done())) {
            String answer = pool.await(move).sentence();
            assertTrue(answer.contains("may still be running on host h3"), answer);
        }
    }

    @Test
    void shouldNotSayThatAVmWhoseStopFailsIsDown() {
        run(db(64), "h3");
        stopsFail = true;
        pool.await(operations().stop(DB).done());

        String answer = pool.await(operations().evacuate(id("h3"))).sentence();

        assertTrue(answer.contains("may still run"), answer);
    }

    @Test
    void shouldNotSayThatTheVmOfAFencedHostMayBeRunning() {
        run(db(64), "h3");
        done(operations().setVm(DB, Map.of("hosts", "h3")));
        play("power-off", "h3");
        pass(20);

        String answer = pool.await(operations().migrate(DB, id("h1")).done()).sentence();

        assertTrue(answer.contains("does not run"), answer);
    }

    @Test
    void shouldWaitWithoutALimit() {
        run(db(64), "h3");

        done(operations().stop(DB).done(Duration.ofSeconds(Long.MAX_VALUE)));

        assertEquals("", hostOf(DB));
    }

    @Test
    void shouldNotAlertAfterAPlannedShutdown() {
        pass(10);
        for (String host : List.of("h3", "h2", "h1")) {
            pool.await(pool.member(host).leaveForReboot());
            play("power-off", host);
        }
        pass(30);
        play("power-on", "h1", "h2", "h3");
        pass(30);
        assertEquals(List.of(), outages());
    }

    @Test
    void shouldSaySoonWhyItsOwnMaintenanceIsStuck() {
        run(db(64), "h3");
        stopsFail = true;
        var answer = pool.member("h3").enterMaintenance().handle((left, failure) -> String.valueOf(failure));
        pass(20);
        assertTrue(answer.getNow("").contains("the device is busy"), answer.getNow("no answer"));
        stopsFail = false;
        pool.runUntil(() ->
                !pool.member("h1").live().contains(id("h3")) && !hostOf(DB).isEmpty());
    }

    @Test
    void shouldNotPublishEveryWordingOfOneFailure() {
        run(db(64), "h3");
        AtomicInteger requests = new AtomicInteger();
        stopError = () -> "request " + requests.incrementAndGet() + " has failed";
        stopsFail = true;
        pool.await(operations().stop(DB).done());
        Set<String> messages = new HashSet<>();
        for (int second = 0; second < 60; second++) {
            pass(1);
            messages.add(problem("h1", Problem.Code.VM_STOP_FAILING).message());
        }
        assertTrue(messages.size() > 1 && messages.size() < 6, messages::toString);
    }

    @Test
    void shouldKeepTheBeginningOfALongErrorWithoutSpaces() {
        run(db(64), "h3");
        stopError = () -> "装置は使用中です。".repeat(30) + "\r\nlist: no";
        stopsFail = true;
        String answer = pool.await(operations().stop(DB).done()).sentence();
        assertTrue(answer.contains("cannot stop it: 装置は使用中です。"), answer);
    }

    @Test
    void shouldPutAnErrorOnOneLine() {
        run(db(64), "h3");
        stopError = () -> "busy\r\nlist: locked\n";
        stopsFail = true;
        String answer = pool.await(operations().stop(DB).done()).sentence();
        assertTrue(answer.contains("cannot stop it: busy list: locked. Fix"), answer);
    }

    @Test
    void shouldNotAlertIfThePowerGoesWhileThePoolIsOff() {
        run(db(64), "h3");
        pass(10);
        done(operations().poolOff());
        pass(2);
        pool.play("power-off-together all for 30");
        pass(60);
        assertEquals(List.of(), outages());
    }

    @Test
    void shouldNotAlertIfOnlyTheProcessesHaveRestarted() {
        run(db(64), "h3");
        done(operations().enableHa(false));
        pass(10);
        pool.hosts().forEach(host -> pool.play("restart-agent " + host.name() + " for 20"));
        pass(45);
        assertEquals(List.of(), outages());
    }

    @Test
    void shouldMeasureAPowerCutWithAClockThatIsBehind() {
        run(db(64), "h3");
        play("reinstall", "h1");
        pass(60);
        pool.play("power-off-together all for 60");
        pass(85);
        assertTrue(outages().get(0).message().matches(".* for up to [67]. s,.*"), outages()::toString);
    }

    @Test
    void shouldNotAdviseStartingAHostThatIsJoining() {
        pass(10);
        play("power-off", "h3");
        pass(30);
        play("power-off", "h2");
        pass(30);
        done(pool.member("h1").operations().confirmOff(id("h3")));
        pool.play("cut-one-way h1 h2 for 60");
        play("power-on", "h2");
        pass(12);
        String risk = problem("h1", Problem.Code.OUTAGE_NOT_TOLERATED).toString();
        assertTrue(risk.contains("h2 is out of the pool and") && !risk.contains("confirm"), risk);
    }

    @Test
    void shouldNameAHostThatBootsAnOlderReleaseUntilItIsUpgraded() {
        play("power-off", "h3");
        pass(30);
        pool.play("older-release h3 for 20");
        play("power-on", "h3");
        pass(12);
        assertEquals("h3", problem("h1", Problem.Code.HOST_RELEASE_TOO_OLD).subject());

        play("power-off", "h3");
        pass(10);
        play("power-on", "h3");
        pass(30);
        assertEquals(List.of(), view("h1").problems());
    }

    @Test
    void shouldNotCallARejoiningHostDead() {
        run(db(64), "h3");
        play("power-off", "h3");
        pass(30);
        pool.play("cut-link h2 h3 for 60");
        play("power-on", "h3");
        pass(12);
        assertFalse(problem("h1", Problem.Code.HOST_JOINING).toString().contains("power"));
        assertEquals(1, view("h1").problems().size(), view("h1").problems()::toString);
    }

    @Test
    void shouldNotAdviseMakingRoomForAVmThatFitsOnNoHost() {
        done(operations().protect(db(9000).build()));
        assertEquals(
                "Shrink it, or let it use a host with more memory.",
                problem("h2", Problem.Code.VM_NO_ROOM).advice());
    }
}
