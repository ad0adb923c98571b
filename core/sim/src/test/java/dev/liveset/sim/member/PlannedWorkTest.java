package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.member.Member;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What planned work costs a service, with the timings of a new pool. The kit checks all along for two masters. */
@Tag("slow")
class PlannedWorkTest {
    private static final int LOOK_MILLIS = 20;
    private static final long MOST_MILLIS = 2_000;

    private TestPool pool;
    private long millisWithoutMaster;
    private boolean wasArmed;

    private void start(int hosts, long seed, Consumer<Member.Builder> kind) {
        pool = TestPool.of(hosts)
                .withSeed(seed)
                .spareMachines(1)
                .asShipped()
                .eachHost((host, member) -> kind.accept(member))
                .start();
        pool.runUntil(() -> master().isPresent()).run(Duration.ofSeconds(5));
        pool.every(Duration.ofMillis(LOOK_MILLIS), () -> millisWithoutMaster += master().isEmpty() ? LOOK_MILLIS : 0);
    }

    private void start(int hosts) {
        start(hosts, 1, Member.Builder::withoutVms);
    }

    private static Consumer<Member.Builder> kind(String name) {
        return switch (name) {
            case "withoutVms" -> Member.Builder::withoutVms;
            case "livesetOnly" -> member -> member.livesetOnly(() -> false);
            default -> member -> {};
        };
    }

    @AfterEach
    void close() {
        pool.close();
    }

    private Optional<TestHost> master() {
        return pool.hosts().stream()
                .filter(host -> host.isRunning() && host.member().quorum().isMaster())
                .findFirst();
    }

    private Member masterMember() {
        return master().orElseThrow().member();
    }

    private void turnHaOff() {
        pool.await(masterMember().operations().enableHa(false)).orThrow();
        pool.runUntil(() -> pool.hosts().stream().noneMatch(TestHost::isArmed));
    }

    private void lose(String host) {
        pool.play("power-off " + host).run(Duration.ofSeconds(25));
        millisWithoutMaster = 0;
    }

    private void assertCheap() {
        assertCheap("withoutVms");
    }

    /** Only hosts without VMs hurry a planned election. */
    private void assertCheap(String kind) {
        long mostMillis = kind.equals("withoutVms") ? MOST_MILLIS : 3_000;
        pool.run(Duration.ofMillis(mostMillis + 200));
        assertTrue(millisWithoutMaster <= mostMillis, () -> "no master for " + millisWithoutMaster + " ms");
        millisWithoutMaster = 0;
    }

    private void startNextProcess(TestHost host) {
        pool.play("power-on " + host.name())
                .runUntil(() -> host.isRunning() && host.member().master().isPresent());
    }

    private LivesetException failure(CompletableFuture<?> call) {
        return assertInstanceOf(
                LivesetException.class,
                assertThrows(CompletionException.class, () -> pool.await(call)).getCause());
    }

    @ParameterizedTest
    @ValueSource(strings = {"withoutVms", "livesetOnly", "vms"})
    void shouldLeaveAMasterBehindAtEachHandover(String kind) {
        start(3, 2, kind(kind));
        for (int round = 0; round < 4; round++) {
            TestHost old = master().orElseThrow();
            pool.await(old.member().handOver());

            assertCheap(kind);
            startNextProcess(old);
            pool.run(Duration.ofSeconds(2));
        }
    }

    @Test
    void shouldFinishAnElectionBeforeAStandbyHandsOver() {
        start(3);
        for (int millis = 0; millis < 300; millis += 100) {
            Optional<UUID> old = pool.member("h3").master();
            CompletableFuture<Void> stepDown = masterMember().quorum().stepDown();
            pool.runUntil(() -> !pool.member("h3").master().equals(old));
            pool.run(Duration.ofMillis(millis)).await(pool.member("h3").handOver());
            pool.await(stepDown);

            assertCheap();
            startNextProcess(pool.host("h3"));
            pool.run(Duration.ofSeconds(2));
        }
    }

    @ParameterizedTest
    @CsvSource({"2, withoutVms", "5, withoutVms", "3, livesetOnly", "3, vms"})
    void shouldStepDownAgainAndAgain(int hosts, String kind) {
        start(hosts, 1, kind(kind));
        for (int round = 0; round < 3; round++) {
            Member old = masterMember();
            pool.await(old.quorum().stepDown());

            assertFalse(old.quorum().isMaster());
            assertCheap(kind);
            assertNotEquals(old, masterMember());
        }
    }

    @Test
    void shouldChangeNothingWhenAStandbyOrAnEndedMemberStepsDown() {
        start(3);
        Member standby = pool.member("h3");
        assertNotEquals(standby, masterMember());

        pool.await(standby.quorum().stepDown());
        standby.close();
        pool.await(standby.quorum().stepDown());

        assertEquals(0, millisWithoutMaster);
    }

    @Test
    void shouldStayMasterWhenAloneOrWithoutTheStatefile() {
        start(2);
        Member master = masterMember();
        pool.play("fail-all-storage for 25").run(Duration.ofSeconds(15));
        assertTrue(failure(master.quorum().stepDown()).getMessage().contains("statefile"));
        pool.run(Duration.ofSeconds(20)).member("h2").close();
        pool.runUntil(() -> master.live().size() == 1);

        assertTrue(failure(master.quorum().stepDown()).getMessage().contains("No other host"));
        assertEquals(0, millisWithoutMaster);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStayMasterWhileADeadStandbyIsStillAMember(boolean isHaOff) {
        start(3);
        if (isHaOff) {
            turnHaOff();
        }
        pool.play("power-off h3").run(Duration.ofSeconds(3));

        assertTrue(failure(masterMember().quorum().stepDown()).getMessage().contains("does not hear"));
        assertEquals(0, millisWithoutMaster);
    }

    @Test
    void shouldCompeteAgainIfNoOtherHostStands() {
        start(2);
        Member master = masterMember();
        pool.play("yield-master h2").run(Duration.ofSeconds(1));

        assertTrue(failure(master.quorum().stepDown()).getMessage().contains("No other host has taken over"));
        assertTrue(pool.await(master.quorum().whenMaster(Duration.ofSeconds(2))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRestartOneHostAfterAnother(boolean isHaOff) {
        start(3);
        if (isHaOff) {
            turnHaOff();
        }
        for (String name : new String[] {"h1", "h2", "h3"}) {
            pool.member(name).close();
            startNextProcess(pool.host(name));
            assertCheap();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRestartTheLastHostByAHandover(boolean isHaOff) {
        start(2);
        if (isHaOff) {
            turnHaOff();
        }
        pool.member("h2").close();
        pool.run(Duration.ofSeconds(2));

        pool.await(pool.member("h1").handOver());
        startNextProcess(pool.host("h1"));

        assertCheap();
        assertEquals(!isHaOff, pool.host("h1").isArmed());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplaceADeadStandby(boolean isHaOff) {
        start(3);
        if (isHaOff) {
            turnHaOff();
        }
        lose("h3");
        TestHost added = pool.newMachine();
        pool.play("power-on " + added.name()).run(Duration.ofSeconds(2));

        pool.await(pool.member("h1").admit(added.id(), added.name()));
        assertCheap();
        pool.await(pool.member("h2").eject(pool.host("h3").id()));
        assertCheap();

        pool.runUntil(() -> masterMember().live().contains(added.id()));
        assertEquals(masterMember().hosts(), masterMember().live());
        pool.runUntil(() -> added.isArmed() != isHaOff);
    }

    @Test
    void shouldArmNoWatchdogWhileHaIsOffAndArmItAfterwards() {
        start(3);
        turnHaOff();
        TestHost host = pool.host("h2");
        pool.every(Duration.ofMillis(1), () -> wasArmed |= host.isArmed());

        pool.await(host.member().handOver());
        startNextProcess(host);
        pool.run(Duration.ofSeconds(3));
        assertFalse(wasArmed);

        pool.await(host.member().handOver());
        CompletableFuture<?> on = masterMember().operations().enableHa(true);
        pool.run(Duration.ofSeconds(2));
        startNextProcess(host);
        pool.await(on);
        pool.runUntil(host::isArmed);
    }

    @Test
    void shouldNotResumeAMasterWhoseDeadlineHasPassed() {
        start(3);
        turnHaOff();
        TestHost old = master().orElseThrow();

        pool.play("restart-agent " + old.name() + " for 25").run(Duration.ofSeconds(40));

        assertNotEquals(old, master().orElseThrow());
        assertEquals(3, masterMember().live().size());
    }

    @Test
    void shouldStillKeepAnUnarmedHostThatHadMemoryForVms() {
        start(3, 1, kind("vms"));
        turnHaOff();
        lose("h3");

        assertTrue(failure(pool.member("h1").eject(pool.host("h3").id()))
                .getMessage()
                .contains("VMs may still run there"));
    }

    @Test
    void shouldTakeBackAHostOnAnotherMachineWithoutAnOperator() {
        start(3);
        turnHaOff();
        lose("h3");

        pool.host("h3").replaceMachine();
        pool.play("power-on h3").runUntil(() -> masterMember().live().size() == 3, Duration.ofSeconds(60));

        assertEquals(0, millisWithoutMaster);
    }

    @ParameterizedTest
    @ValueSource(strings = {"withoutVms", "livesetOnly", "vms"})
    void shouldCloseAtOnceAtAnyMomentOfAStart(String kind) {
        start(3, 1, kind(kind));
        TestHost host = pool.host("h3");
        host.member().close();
        for (int millis : new int[] {0, 1, 2, 5, 20, 100, 300, 600, 1_000}) {
            pool.run(Duration.ofSeconds(2)).play("power-on h3").runUntil(host::isRunning);
            Instant before = pool.run(Duration.ofMillis(millis)).now();

            host.member().close();

            Duration took = Duration.between(before, pool.now());
            assertTrue(took.toMillis() <= MOST_MILLIS, () -> took + " at " + millis + " ms after the start");
            assertFalse(host.isArmed());
        }
        startNextProcess(host);
        assertEquals(0, millisWithoutMaster);
    }
}
