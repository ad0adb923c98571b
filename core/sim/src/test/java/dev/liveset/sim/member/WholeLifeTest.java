package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.StatefilePlace;
import dev.liveset.codec.PoolKeys;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Member;
import dev.liveset.member.MemberState;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The public test kit plays each step of a pool's life. */
@Tag("slow")
class WholeLifeTest {
    private static final PoolKeys OLD = PoolKeys.of("the first key of this pool".getBytes(StandardCharsets.UTF_8));
    private static final PoolKeys NEW = PoolKeys.of("the second key of this pool".getBytes(StandardCharsets.UTF_8));

    private static void awaitOnline(TestHost host) {
        host.pool().runUntil(() -> host.isRunning() && host.member().state() == MemberState.ONLINE);
    }

    private static List<Integer> boots(TestPool pool) {
        return pool.hosts().stream().map(TestHost::boots).toList();
    }

    private static TestHost addHost(TestPool pool) {
        TestHost host = pool.newMachine();
        pool.member("h1").admit(host.id(), host.name()).join();
        pool.play("power-on " + host.name());
        awaitOnline(host);
        return host;
    }

    @ParameterizedTest
    @CsvSource({
        "power-on h2, true",
        "restart-agent h2 for 1, true",
        "power-on h2, false",
        "restart-agent h2 for 1, false"
    })
    void shouldStartTheNextMemberAfterAHandOver(String line, boolean isHaOn) {
        try (TestPool pool = TestPool.of(3).asShipped()) {
            UUID vm = pool.startVm("db", "h2");
            pool.member("h1").operations().enableHa(isHaOn).join().orThrow();
            pool.runUntil(() -> pool.host("h2").isArmed() == isHaOn);
            Member old = pool.member("h2");
            old.handOver().join();
            pool.run(Duration.ofSeconds(1)).play(line).run(Duration.ofSeconds(90));

            assertNotEquals(old, pool.member("h2"));
            assertEquals(MemberState.ONLINE, pool.member("h2").state());
            assertEquals(List.of(1, 1, 1), boots(pool));
            assertEquals(1, pool.bootsOf(vm));
        }
    }

    @Test
    void shouldResetAHostWhoseNextMemberNeverStarts() {
        try (TestPool pool = TestPool.of(3).asShipped().allowExtraResets()) {
            UUID vm = pool.startVm("db", "h2");
            pool.member("h2").handOver().join();
            pool.run(Duration.ofSeconds(90));

            assertEquals(List.of(1, 2, 1), boots(pool));
            assertEquals(1, pool.host("h2").fences());
            assertEquals(2, pool.bootsOf(vm));
        }
    }

    @Test
    void shouldMoveTheStatefileChangeTheKeyAndThenAdmitAMachine() {
        try (TestPool pool = TestPool.of(2).withKey(OLD).spareMachines(1).asShipped()) {
            UUID vm = pool.startVm("db", "h2");
            StatefilePlace disk = pool.newStatefile(2_000);
            pool.member("h1").change(now -> now.withStatefile(disk)).join();
            pool.hosts().forEach(host -> host.storeStatefile(disk));
            pool.changeKey(NEW);
            TestHost added = addHost(pool);

            assertEquals(disk, added.member().config().edition().statefile());
            pool.hosts().forEach(host -> assertEquals(NEW.text(), host.keys().text()));
            assertEquals(List.of(1, 1, 1), boots(pool));
            assertEquals(1, pool.bootsOf(vm));
            assertThrows(IllegalStateException.class, pool::newMachine);
        }
    }

    @Test
    void shouldKeepOutAHostWithAnotherKeyAndRefuseToChangeTheKeyMeanwhile() {
        try (TestPool pool = TestPool.of(3).withKey(OLD).asShipped().start()) {
            pool.host("h3").storeKeys(NEW);
            pool.play("reboot h3").run(Duration.ofMinutes(2));
            assertEquals(MemberState.JOINING, pool.member("h3").state());

            pool.play("lose-host h3");
            assertThrows(LivesetException.class, () -> pool.changeKey(NEW));
        }
    }

    @Test
    void shouldGiveARemovedHostsPlaceToTheNextMachine() {
        try (TestPool pool = TestPool.of(3).asShipped()) {
            UUID removed = pool.host("h2").id();
            pool.play("switch-off h2").runUntil(() -> !pool.host("h2").isUp());
            pool.member("h1").eject(removed).join();
            TestHost added = addHost(pool);

            assertEquals("h2", added.name());
            assertNotEquals(removed, added.id());
            assertEquals(Optional.of(added), pool.hostOf(pool.startVm("db", "h2")));
        }
    }

    @Test
    void shouldReplaceADeadMachine() {
        try (TestPool pool = TestPool.of(3).withKey(OLD).asShipped()) {
            UUID vm = pool.startVm("db", "h3");
            TestHost host = pool.host("h3");
            host.replaceMachine();
            pool.runUntil(() -> pool.hostOf(vm).isPresent());
            pool.member("h1").replace(host.id(), "h3").join();
            pool.play("power-on h3");
            awaitOnline(host);

            assertEquals(Optional.of(host), pool.hostOf(pool.startVm("web", "h3")));
        }
    }

    @Test
    void shouldMigrateWithoutABootAndBootAfterACrash() {
        try (TestPool pool = TestPool.of(2).migrateLive(Duration.ofSeconds(20)).asShipped()) {
            UUID vm = pool.startVm("db", "h1");
            Instant begun = pool.now();
            pool.member("h1")
                    .operations()
                    .migrate(vm, pool.host("h2").id())
                    .done()
                    .join()
                    .orThrow();
            assertEquals(2, Duration.between(begun, pool.now()).toSeconds() / 10);
            assertEquals(1, pool.bootsOf(vm));

            assertFalse(pool.host("h1").crashVm(vm));
            assertTrue(pool.host("h2").crashVm(vm));
            pool.runUntil(() -> pool.bootsOf(vm) == 2).run(Duration.ofSeconds(5));
            List<JournalEvent> history = pool.journal().history(vm);
            assertTrue(history.stream().allMatch(event -> !event.time().isAfter(pool.now())));
            assertTrue(history.stream().anyMatch(event -> event.time().isAfter(begun)));
        }
    }

    @Test
    void shouldRepeatTheRunOfASeedAndNoOther() {
        assertEquals(logOf(7), logOf(7));
        assertNotEquals(logOf(7), logOf(8));
        AssertionError refusal =
                assertThrows(AssertionError.class, () -> TestPool.randomSchedule(3, 1, pool -> pool.withSeed(2)));
        assertTrue(refusal.getMessage().contains("leave out withSeed"), refusal.getMessage());
    }

    private static List<String> logOf(long seed) {
        try (TestPool pool = TestPool.of(2).asShipped().withSeed(seed)) {
            pool.startVm("db", "h1");
            return pool.log();
        }
    }
}
