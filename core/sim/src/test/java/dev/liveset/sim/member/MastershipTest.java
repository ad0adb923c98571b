package dev.liveset.sim.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.member.Member;
import dev.liveset.quorum.LivesetQuorum;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An application acts as master. The kit also checks all along that no two hosts do, and that each epoch is higher. */
class MastershipTest {
    private static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    private final List<Boolean> heard = new ArrayList<>();
    private TestPool pool;
    private TestHost first;
    private LivesetQuorum quorum;

    private void start(PoolConfig.Policy policy, Consumer<Member.Builder> kind) {
        pool = TestPool.of(SimPools.fast(3).withPolicy(policy), SimSettings.calm())
                .eachHost((host, member) -> kind.accept(member))
                .start();
        first = awaitMaster();
        quorum = first.member().quorum();
        quorum.addMasterListener(heard::add);
        pool.runUntil(() -> heard.equals(List.of(true)));
    }

    private void start() {
        start(PoolConfig.Policy.XENSERVER, Member.Builder::withoutVms);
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

    private TestHost awaitMaster() {
        pool.runUntil(() -> master().isPresent());
        return master().orElseThrow();
    }

    private long awaitEpoch() {
        return awaitMaster().member().quorum().epoch().orElseThrow();
    }

    private TestHost other() {
        return pool.hosts().stream().filter(host -> host != first).findFirst().orElseThrow();
    }

    private void switchHa(boolean on) {
        pool.await(first.member().operations().enableHa(on)).orThrow();
        pool.runUntil(() -> pool.hosts().stream().allMatch(host -> host.isArmed() == on));
    }

    @ParameterizedTest
    @CsvSource({
        "XENSERVER, freeze, true", "XENSERVER, freeze-in-step, true", "XENSERVER, suspend, false",
        "MAJORITY, freeze, true", "MAJORITY, freeze-in-step, false", "MAJORITY, suspend, true"
    })
    void shouldSayNoDuringAPauseWithoutAWatchdog(PoolConfig.Policy policy, String pause, boolean hasEpochs) {
        start(policy, hasEpochs ? Member.Builder::withoutVms : member -> member.livesetOnly(() -> false));
        switchHa(false);

        pool.play(pause + " " + first.name() + " for 30").runUntil(() -> !quorum.isMaster());

        assertEquals(Optional.empty(), quorum.master());
        assertEquals(Optional.empty(), master());
        assertEquals(
                true,
                pool.await(CompletableFuture.anyOf(pool.hosts().stream()
                        .map(host -> host.member().quorum().whenMaster(FOREVER))
                        .toArray(CompletableFuture[]::new))));
        pool.runUntil(() -> heard.size() == 2);
        assertEquals(List.of(true, false), heard);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "power-off %s for 5",
                "cut-network %s for 20",
                "hang-storage %s for 40",
                "restart-agent %s for 0.2"
            })
    void shouldGiveTheNextMasterAHigherEpoch(String fault) {
        start();
        long before = awaitEpoch();

        pool.play(fault.formatted(first.name())).runUntil(() -> master().isEmpty());

        assertTrue(awaitEpoch() > before);
    }

    @ParameterizedTest
    @CsvSource({
        "MAJORITY, fail-storage h3",
        "MAJORITY, hang-storage h3",
        "MAJORITY, fail-regions 001",
        "XENSERVER, fail-storage h3",
        "XENSERVER, fail-regions 001"
    })
    void shouldHaveAMasterThoughAMemberLosesItsStorageBeforeItsPromise(PoolConfig.Policy policy, String fault) {
        start(policy, Member.Builder::withoutVms);
        long before = awaitEpoch();
        pool.play("yield-master h3", "yield-master " + first.name());

        pool.play("when " + other().name() + " begins-epoch " + fault + " for 900")
                .runUntil(() -> master().isEmpty());

        pool.runUntil(() -> master().isPresent(), Duration.ofSeconds(60));
        assertTrue(awaitEpoch() > before);
    }

    @Test
    void shouldRaiseTheEpochAfterARestoreIfOneMemberRemembersTheLast() {
        start();
        pool.play("snapshot-statefile");
        for (int blackout = 0; blackout < 2; blackout++) {
            pool.play("power-off-together all for 5").runUntil(() -> master().isEmpty());
            awaitEpoch();
        }
        long last = awaitEpoch();

        pool.play("power-off-together all for 5", "1 restore-statefile", "2 reinstall h1", "2 reinstall h2")
                .runUntil(() -> master().isEmpty());

        assertTrue(awaitEpoch() > last);
    }

    @Test
    void shouldEndAWaitAtItsLimit() {
        start();
        LivesetQuorum standby = other().member().quorum();

        assertTrue(pool.await(quorum.whenMaster(Duration.ZERO)));
        assertFalse(pool.await(standby.whenMaster(Duration.ZERO)));
        assertFalse(pool.await(standby.whenMaster(Duration.ofSeconds(5))));
        assertThrows(IllegalArgumentException.class, () -> standby.whenMaster(Duration.ofSeconds(-1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"hang-all-storage for 20", "freeze %s for 30"})
    void shouldHaveAMasterAfterAFaultOfOneThatAnOperatorHasDisarmed(String fault) {
        start();
        pool.play("disarm " + first.name()).runUntil(() -> !first.isArmed());

        pool.play(fault.formatted(first.name())).run(Duration.ofSeconds(90));

        assertTrue(master().isPresent());
    }

    @Test
    void shouldRaiseTheEpochAcrossBlackouts() {
        start();
        for (int blackout = 0; blackout < 3; blackout++) {
            long before = awaitEpoch();
            pool.play("power-off-together all for 5").runUntil(() -> master().isEmpty());
            assertTrue(awaitEpoch() > before);
        }
    }

    @ParameterizedTest
    @EnumSource(PoolConfig.Policy.class)
    void shouldStayMasterThroughAStorageOutageAndWhileHaGoesOffAndOn(PoolConfig.Policy policy) {
        start(policy, Member.Builder::withoutVms);
        OptionalLong epoch = quorum.epoch();

        pool.play("hang-all-storage for 20").run(Duration.ofSeconds(30));
        switchHa(false);
        pool.play("fail-all-storage for 20").run(Duration.ofSeconds(30));
        switchHa(true);
        pool.play("power-off " + other().name() + " for 10").run(Duration.ofSeconds(30));

        assertEquals(epoch, quorum.epoch());
        assertEquals(List.of(true), heard);
    }

    @Test
    void shouldRaiseTheEpochWhenALostStatefileIsReplaced() {
        start();
        long before = awaitEpoch();

        pool.play("lose-statefile for 60").runUntil(() -> heard.contains(false));

        assertTrue(awaitEpoch() > before);
    }

    @Test
    void shouldRaiseTheEpochOnANewStatefile() {
        start();
        long before = awaitEpoch();
        var place = pool.newStatefile(1_000);

        pool.await(first.member().change(config -> config.withStatefile(place)));

        assertTrue(awaitEpoch() > before);
        assertEquals(List.of(true, false), heard.subList(0, 2));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldTellTheListenerAndTheWaitersWhenTheMemberEnds(boolean handsOver) {
        start();
        long before = awaitEpoch();

        pool.await(handsOver ? first.member().handOver() : first.member().leave());
        pool.play("power-on " + first.name());

        assertFalse(quorum.isMaster());
        assertEquals(OptionalLong.empty(), quorum.epoch());
        assertInstanceOf(
                LivesetException.class,
                assertThrows(CompletionException.class, () -> pool.await(quorum.whenMaster(FOREVER)))
                        .getCause());
        assertTrue(awaitEpoch() > before);
        pool.run(Duration.ofSeconds(1));
        assertEquals(List.of(true, false), heard);
    }

    @Test
    void shouldGoOnAfterAListenerHasThrownAndNotCallARemovedOne() {
        start();
        List<Boolean> removed = new ArrayList<>();
        List<Boolean> throwing = new ArrayList<>();
        Consumer<Boolean> listener = removed::add;
        quorum.addMasterListener(listener);
        quorum.addMasterListener(listener);
        quorum.addMasterListener(isMaster -> {
            throwing.add(isMaster);
            throw new IllegalStateException("no database");
        });
        pool.run(Duration.ofSeconds(1));
        assertTrue(first.member().problem().orElseThrow().contains("no database"));

        quorum.removeMasterListener(listener);
        pool.play("yield-master " + first.name()).run(Duration.ofSeconds(5));

        assertEquals(List.of(true), removed);
        assertEquals(List.of(true, false), throwing);
    }

    @Test
    void shouldRefuseToGiveAnEpochOnEveryHostOfAPoolThatStoresNone() {
        start(PoolConfig.Policy.XENSERVER, member -> member.livesetOnly(() -> false));

        assertThrows(IllegalStateException.class, quorum::epoch);
        assertThrows(IllegalStateException.class, other().member().quorum()::epoch);
    }

    @Test
    void shouldFindNoProblemInAPoolWithoutVms() {
        start();
        pool.run(Duration.ofMinutes(2));

        assertEquals(List.of(), pool.await(first.member().view()).problems());
    }
}
