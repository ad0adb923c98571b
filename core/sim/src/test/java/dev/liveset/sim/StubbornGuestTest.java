package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Reason;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.Problem;
import dev.liveset.member.VmView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.VmStop;
import dev.liveset.runtime.VmOrder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A guest that does not shut down keeps its power, unless it is forced or its host cannot wait. */
@Tag("slow")
class StubbornGuestTest extends PoolFixture {
    private boolean shutsDown;
    private boolean isPaused;
    /** The pause is one that the hypervisor ends by itself, as for a snapshot. */
    private boolean resumes;
    /** It follows the contract of 0.7.0, and returns false because it has cut the power. */
    private boolean cutsByItself;

    private final List<Long> timeouts = new ArrayList<>();
    private int requests;
    private int powerCuts;
    private UUID db;

    private final class Stubborn extends ForwardingHypervisor {
        Stubborn(TestHost host) {
            super(host.hypervisor());
        }

        @Override
        public List<VmSight> look() throws Exception {
            return running().stream()
                    .map(vm -> new VmSight(vm, isPaused ? VmState.PAUSED : VmState.RUNNING, ""))
                    .toList();
        }

        @Override
        public boolean shutDown(VmStop order, Duration timeout) throws Exception {
            isPaused &= !resumes;
            if (!running().contains(order.vm())) {
                return true;
            } else if (isPaused) {
                return false;
            } else if (cutsByItself) {
                super.stop(order);
            }
            requests++;
            timeouts.add(timeout.toSeconds());
            return shutsDown && super.shutDown(order, timeout);
        }

        @Override
        public void stop(VmStop order) throws Exception {
            powerCuts++;
            isPaused = false;
            super.stop(order);
        }
    }

    private void begin(String... settings) {
        pool = TestPool.of(3)
                .eachHost((host, member) -> member.vms(new Stubborn(host), 8192))
                .start();
        start("db", 1, "h2", settings);
        db = vms.get("db");
    }

    private VmOrder order(String verb, boolean force) {
        return switch (verb) {
            case "stop" -> force ? operations().forceStop(db) : operations().stop(db);
            case "restart" ->
                force ? operations().forceRestart(db) : operations().restart(db);
            default ->
                force ? operations().forceMigrate(db, host("h3")) : operations().migrate(db, host("h3"));
        };
    }

    private void assertKeptPower(String answer) {
        assertTrue(answer.contains("db") && answer.contains("force the command"), answer);
        assertEquals(List.of("h2", 1, 0), List.of(at("db"), pool.bootsOf(db), powerCuts));
    }

    @ParameterizedTest
    @ValueSource(strings = {"restart", "migrate"})
    void shouldFailAndKeepTheGuestProtected(String verb) {
        begin();
        CommandResult result = pool.await(order(verb, false).done());
        pass(70);

        assertEquals(CommandResult.Status.REFUSED, result.status());
        assertKeptPower(result.sentence());
        assertEquals(1, requests);
        assertEquals(VmView.State.RUNNING, view().vm(db).orElseThrow().state());
        assertEquals(List.of(), view().problems());
        pool.play("power-off h2 for 600").runUntil(() -> pool.bootsOf(db) == 2);
    }

    private VmView.State state() {
        return view().vm(db).orElseThrow().state();
    }

    private void stopInVain() {
        CommandResult result = pool.await(operations().stop(db).done());
        assertEquals(CommandResult.Status.UNKNOWN, result.status());
        assertKeptPower(result.sentence());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"halt-vm", "obeys", "power-off h2 for 30", "power-off h1 for 30", "restart-agent h2 for 0.8"})
    void shouldLeaveAVmDownWhoseGuestEndsAfterItsTimeout(String event) throws Exception {
        begin();
        stopInVain();
        pass(70);
        if (event.contains(" ")) {
            pool.play(event);
            pass(100);
        }
        if (event.equals("obeys")) {
            shutsDown = true;
        } else if (!at("db").isEmpty()) {
            pool.host("h2").stopVm(db);
        }
        pass(70);

        assertEquals(List.of("", 1, 0, VmView.State.STOPPED), List.of(at("db"), pool.bootsOf(db), powerCuts, state()));
    }

    @Test
    void shouldShowAStandingStopWithoutABreakAndRemindTheGuestBriefly() {
        begin("shutdown-timeout=90s");
        stopInVain();
        for (int second = 0; second < 130; second++) {
            pass(1);
            Problem problem = view().vm(db).orElseThrow().whyNotRunning().orElseThrow();
            assertTrue(problem.message().startsWith("VM db is being stopped"), problem::toString);
        }

        assertEquals(List.of(90L, 6L, 6L), timeouts);
    }

    @Test
    void shouldLetANewAgentTakeAStandingStopOver() {
        begin("shutdown-timeout=90s");
        stopInVain();
        pass(10);
        pool.await(pool.host("h2").member().checkHandOver());
        pool.play("restart-agent h2 for 0.8");
        pass(250);

        assertEquals(List.of("h2", 0, VmView.State.STOPPING), List.of(at("db"), powerCuts, state()));
        assertEquals(6, timeouts.get(timeouts.size() - 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 45, 50, 52, 54, 56, 58, 60})
    void shouldCallAStandingStopOffWithoutAReboot(int seconds) {
        begin("shutdown-timeout=90s");
        stopInVain();
        pass(seconds);
        done(operations().start(db).done());
        shutsDown = true;
        pass(70);

        assertEquals(List.of("h2", 1, VmView.State.RUNNING), List.of(at("db"), pool.bootsOf(db), state()));
        assertEquals(List.of(), view().problems());
        done(operations().stop(db).done());
        assertEquals(90, timeouts.get(timeouts.size() - 1));
    }

    @Test
    void shouldLetARepeatedStopWaitForTheSourceOfAMove() {
        begin();
        done(operations().migrate(db, host("h3")).written());
        pool.runUntil(() -> requests > 0);
        stopInVain();
        stopInVain();

        shutsDown = true;
        pass(70);
        done(operations().stop(db).done());
        assertEquals("", at("db"));
    }

    @Test
    void shouldAnswerTheStopOfAStoppedVmAtOnceInALargePool() {
        pool = TestPool.of(16).asShipped();
        start("db", 1, "h2");
        done(operations().stop(vms.get("db")).done());
        Instant before = pool.now();

        done(operations().stop(vms.get("db")).done());
        Duration took = Duration.between(before, pool.now());
        assertTrue(took.toSeconds() < 5, took::toString);
    }

    @Test
    void shouldCallOffAStopThatHasMetAMove() {
        begin();
        done(operations().migrate(db, host("h3")).written());
        pool.runUntil(() -> requests > 0);
        stopInVain();
        done(operations().start(db).done());
        pass(70);

        assertEquals(List.of("h2", 1, VmView.State.RUNNING), List.of(at("db"), pool.bootsOf(db), state()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"force", "pool off", "maintenance"})
    void shouldEndAStandingStopByForce(String way) {
        begin();
        stopInVain();
        switch (way) {
            case "force" -> done(operations().forceStop(db).done());
            case "pool off" -> {
                done(operations().poolOff());
                pass(10);
                done(operations().poolOn());
            }
            default -> done(operations().beginMaintenance(host("h2"), MaintenanceOptions.NONE.withForce(true)));
        }
        pass(30);

        assertEquals(List.of("", 1, 1), List.of(at("db"), pool.bootsOf(db), powerCuts));
    }

    @ParameterizedTest
    @CsvSource({"stop,'',0", "restart,h2,0", "migrate,h3,1"})
    void shouldCutThePowerOnceWhenForced(String verb, String host, int asked) {
        begin();
        CommandResult result = pool.await(order(verb, true).done()).orThrow();
        assertEquals(verb.equals("stop") ? Optional.of(Reason.POWER_CUT) : Optional.empty(), result.warning());
        assertEquals(List.of(host, asked, 1), List.of(at("db"), requests, powerCuts));

        done(operations().start(db).done());
        assertEquals(
                CommandResult.Status.UNKNOWN,
                pool.await(operations().stop(db).done()).status());
        assertEquals(1, powerCuts);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop", "restart", "migrate"})
    void shouldStopAPausedGuestOnlyByForce(String verb) {
        begin();
        shutsDown = true;
        isPaused = true;
        pass(5);
        assertKeptPower(pool.await(order(verb, false).written()).sentence());

        done(order(verb, true).done());
        assertEquals(List.of(0, 1), List.of(requests, powerCuts));
    }

    @ParameterizedTest
    @ValueSource(strings = {"migrate", "stop"})
    void shouldFailAMaintenanceUntilItIsForced(String way) {
        begin("maintenance=" + way);
        assertKeptPower(assertThrows(CompletionException.class, () -> pool.await(member().enterMaintenance(host("h2"))))
                .getMessage());
        assertEquals(1, requests);
        assertKeptPower(pool.await(operations().awaitMaintenance(host("h2"))).sentence());

        done(operations().beginMaintenance(host("h2"), MaintenanceOptions.NONE.withForce(true)));
        done(operations().awaitMaintenance(host("h2")));
        assertEquals(List.of(way.equals("stop"), 1), List.of(at("db").isEmpty(), powerCuts));
    }

    @ParameterizedTest
    @CsvSource({"migrate,true", "stop,true", "migrate,false", "stop,false"})
    void shouldAskAgainUnlessTheMaintenanceIsCancelled(String way, boolean cancels) {
        begin("maintenance=" + way);
        done(operations().beginMaintenance(host("h2")));
        pass(20);
        if (cancels) {
            done(operations().endMaintenance(host("h2")));
            pass(5);
        }
        shutsDown = true;
        pass(90);

        assertEquals(List.of(cancels, 0), List.of(at("db").equals("h2"), powerCuts));
        assertEquals(cancels ? 1 : 2, requests);
    }

    @Test
    void shouldTakeAPausedGuestAlongInAForcedMaintenance() {
        begin();
        isPaused = true;
        pass(5);
        assertKeptPower(pool.await(operations().beginMaintenance(host("h2"))).sentence());

        done(operations().beginMaintenance(host("h2"), MaintenanceOptions.NONE.withForce(true)));
        done(operations().awaitMaintenance(host("h2")));
        assertNotEquals("h2", at("db"));
    }

    @Test
    void shouldAskAndThenCutThePowerForPoolOff() {
        begin();
        done(operations().poolOff());

        assertFalse(pool.hostOf(db).isPresent());
        assertEquals(List.of(1, 1), List.of(requests, powerCuts));
    }

    @Test
    void shouldAskForPoolOffAlthoughForcedMigrationsAreRunningOrQueued() {
        pool = TestPool.of(3)
                .migrateLive(Duration.ofSeconds(20))
                .eachHost((host, member) -> member.vms(new Stubborn(host), 8192))
                .start();
        shutsDown = true;
        for (String name : List.of("a", "b", "c")) {
            start(name, 1, "h2");
        }
        vms.values()
                .forEach(vm -> done(operations().forceMigrate(vm, host("h3")).written()));
        done(operations().poolOff());

        assertEquals(0, powerCuts);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 50, 100, 200, 300, 500})
    void shouldKeepAGuestThatIsStoppedAsItArrives(int millis) {
        pool = TestPool.of(3)
                .migrateLive(Duration.ofSeconds(1))
                .eachHost((host, member) -> member.vms(new Stubborn(host), 8192))
                .start();
        start("db", 1, "h2");
        db = vms.get("db");
        operations().migrate(db, host("h3"));
        pool.runUntil(() -> at("db").equals("h3"));
        pool.run(Duration.ofMillis(millis));
        operations().stop(db);
        pass(20);

        assertEquals(List.of("h3", 1, 0), List.of(at("db"), pool.bootsOf(db), powerCuts));
        assertEquals(VmView.State.STOPPING, state());
        done(operations().start(db).done());
        assertEquals(List.of("h3", 1, VmView.State.RUNNING), List.of(at("db"), pool.bootsOf(db), state()));
    }

    @Test
    void shouldLetABriefPauseEndBeforePoolOff() {
        begin();
        shutsDown = true;
        isPaused = true;
        resumes = true;
        pass(5);
        done(operations().poolOff());

        assertEquals(List.of(1, 0), List.of(requests, powerCuts));
    }

    @Test
    void shouldCompleteAMoveWhoseShutdownHasFailedButEndedTheVm() {
        begin();
        cutsByItself = true;
        done(operations().migrate(db, host("h3")).done());

        assertEquals(List.of("h3", 1), List.of(at("db"), requests));
    }

    @Test
    void shouldAskAndThenCutThePowerOnAMachineThatShutsDown() {
        begin();
        pool.await(pool.member("h2").leaveForReboot());

        pool.runUntil(() -> pool.bootsOf(db) == 2);
        assertEquals(List.of(1, 1), List.of(requests, powerCuts));
    }
}
