package dev.liveset.runtime.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.HostConfig;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.codec.formats.PoolUndo;
import dev.liveset.fencing.Watchdog;
import dev.liveset.internal.PoolSteps;
import dev.liveset.recovery.CommandResult;
import dev.liveset.sim.SimPools;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** No host agrees to a configuration that its next agent could not run with. */
class PoolChangesTest {
    private final PoolConfig larger = SimPools.fast(4);
    private final PoolConfig pool = SimPools.fast(3);
    private final ChangeFixture fixture = new ChangeFixture(pool, 3);

    PoolChangesTest() throws IOException {}

    @AfterEach
    void close() {
        fixture.close();
    }

    private static LivesetException error(String sentence) {
        return new LivesetException(LivesetException.Code.INVALID_CONFIG, sentence);
    }

    private void assertRefused(PoolConfig wanted, String... words) {
        CommandResult result = fixture.await(fixture.h(1).ask(wanted));
        assertEquals(CommandResult.Status.REFUSED, result.status());
        for (String word : words) {
            assertTrue(result.sentence().contains(word), result::sentence);
        }
        fixture.run(10);
        fixture.members.forEach(member -> assertNull(member.handedOver));
        assertEquals(0, fixture.newestOn("").edition().number());
    }

    @Test
    void shouldTellTheProposerWhichHostRefusesAndWhy() {
        fixture.h(3).dryRun = next -> {
            throw error("The bridge br1 is missing.");
        };
        assertRefused(larger, "Host h3 refuses", "The bridge br1 is missing.");

        fixture.h(3).dryRun = next -> {};
        fixture.change(larger);
        assertEquals(4, fixture.h(3).running.hostCount());
    }

    @Test
    void shouldNotAnswerTheNextRequestWithTheVotesForARefusedOne() {
        fixture.h(2).dryRun = next -> {
            if (next.hostCount() == 4) {
                throw error("No.");
            }
        };
        assertEquals(
                CommandResult.Status.REFUSED,
                fixture.await(fixture.h(1).ask(larger)).status());

        fixture.change(PoolSteps.between(pool, pool.withPolicy(PoolConfig.Policy.MAJORITY))
                .get(0));
        assertEquals(3, fixture.h(1).running.hostCount());
    }

    @Test
    void shouldRefuseWhenADryRunHangs() {
        List<Runnable> hanging = new ArrayList<>();
        fixture.h(2).threads = hanging::add;
        assertRefused(larger, "Host h2 refuses", "has not finished");
        assertEquals(1, hanging.size());
    }

    @Test
    void shouldRefuseADiskThatOneHostLacks() throws IOException {
        fixture.h(2).lacks.add("new");
        PoolConfig moved = pool.withStatefile(fixture.newDisk("new", 20));
        assertRefused(PoolSteps.between(pool, moved).get(0), "Host h2 refuses", "new does not exist");
    }

    @Test
    void shouldRefuseWhileAStateDirectoryIsFull() {
        fixture.h(3).files.fill(1);
        assertRefused(larger, "Host h3 refuses", "no space left");
    }

    @Test
    void shouldRefuseTimingsThatAWatchdogCannotCountInTheirFirstStep() {
        Watchdog limited = (Watchdog) Proxy.newProxyInstance(
                Watchdog.class.getClassLoader(), new Class<?>[] {Watchdog.class}, (proxy, method, arguments) -> {
                    throw error("It counts 60 s at most.");
                });
        fixture.customize = (host, builder) -> builder.watchdog(limited);
        fixture.h(2).start(pool);

        PoolConfig patient = pool.withTimings(TimingPresets.patient());
        assertRefused(PoolSteps.between(pool, patient).get(0), "Host h2 refuses", "60 s at most");
    }

    @Test
    void shouldBuildTheFormerConfigurationWhenTheNextOneFails() {
        assertSame(
                pool,
                Successor.build(
                        larger,
                        pool,
                        config -> {
                            if (config == larger) {
                                throw error("The port is taken.");
                            }
                            return config;
                        },
                        report -> {}));
    }

    @Test
    void shouldDropAChangeToWhichNoHostCouldSwitch() {
        assertEquals(CommandResult.OK, fixture.await(fixture.h(1).ask(larger)));
        fixture.awaitHandOver();
        fixture.members.forEach(member -> member.start(pool));
        fixture.run(1_000);

        fixture.members.forEach(member -> assertNull(member.handedOver));
        assertEquals(0, fixture.newestOn("").edition().number());
        fixture.change(larger);
        assertEquals(2, fixture.newestOn("").edition().number());
    }

    @Test
    void shouldTryAFailedSwitchAgainAfterAWhileWhenOthersHaveSwitched() {
        assertEquals(CommandResult.OK, fixture.await(fixture.h(1).ask(larger)));
        fixture.awaitHandOver();
        fixture.members.forEach(member -> member.start(member.index == 2 ? pool : member.handedOver));
        fixture.run(10);
        assertNull(fixture.h(3).handedOver);

        fixture.runUntil(() -> fixture.h(3).handedOver != null);
        assertEquals(fixture.h(1).running.edition(), fixture.h(3).handedOver.edition());
    }

    @Test
    void shouldKeepItsAgentWhenTheDryRunFailsOnlyAfterItHasAgreed() {
        int[] runs = {0};
        fixture.h(3).dryRun = next -> {
            if (runs[0]++ > 0) {
                throw error("The address has gone.");
            }
        };
        CompletableFuture<CommandResult> answer = fixture.h(1).ask(larger);
        fixture.run(100);

        assertEquals(CommandResult.OK, answer.join());
        assertEquals(4, fixture.h(2).handedOver.hostCount());
        assertNull(fixture.h(3).handedOver);
    }

    @Test
    void shouldNotDropOutOfTheLivesetWhileAnArmedMemberNeedsAMajority() {
        List<PoolConfig> steps = PoolSteps.between(pool, pool.withPolicy(PoolConfig.Policy.MAJORITY));
        fixture.change(steps.get(0));
        fixture.h(1).showsArmed = true;
        assertEquals(CommandResult.OK, fixture.await(fixture.h(1).ask(steps.get(1))));
        fixture.run(50);
        assertNull(fixture.h(2).handedOver);

        fixture.h(1).showsArmed = false;
        fixture.run(3);
        assertEquals(PoolConfig.Policy.MAJORITY, fixture.h(2).handedOver.policy());
    }

    @Test
    void shouldRecordTheConfigurationBeforeAChangeOfSeveralSteps() throws IOException {
        List<HostConfig> renamed = new ArrayList<>(pool.hosts());
        renamed.set(2, new HostConfig(pool.idOf(2), "gamma", List.of()));
        fixture.change(pool.withHosts(renamed));
        PoolConfig before = fixture.h(1).running;
        PoolSteps.between(before, before.withPolicy(PoolConfig.Policy.MAJORITY)).forEach(fixture::change);

        PoolConfig restored = PoolUndo.plan(fixture.disks.get(""), pool, ChangeFixture.KEYS);
        assertEquals(List.of(), PoolSteps.between(restored, before));
        assertEquals(5, restored.edition().number());
    }

    @Test
    void shouldNotTakeBackAMoveOfTheStatefile() throws IOException {
        PoolSteps.between(pool, pool.withStatefile(fixture.newDisk("new", 20))).forEach(fixture::change);

        assertThrows(LivesetException.class, () -> PoolUndo.plan(fixture.disks.get("new"), pool, ChangeFixture.KEYS));
    }
}
