package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The card of h1 loses nine packets in ten, and its agent is replaced. No other host may pay for that. */
@Tag("slow")
class LossyCardHandoverTest {
    /** In each of these runs, the agent is replaced while the link from h3 is silent. */
    @ParameterizedTest
    @CsvSource({
        "responsive, 1, 613",
        "responsive, 5, 65",
        "responsive, 20, 260",
        "balanced, 3, 5339",
        "balanced, 8, 5404",
        "balanced, 11, 4243"
    })
    void shouldResetNoHealthyHostIfALinkIsSilentWhileAHostIsAdded(String preset, int seed, int addedAfterMillis) {
        Timings timings = TimingPresets.named(preset);
        long timeoutMillis = timings.heartbeatTimeoutNanos() / 1_000_000;
        try (TestPool pool = poolOf(timings, seed)) {
            TestHost added = pool.newMachine();
            pool.play("lose-on-card 90 h1", "cut-one-way h3 h1 for " + (timeoutMillis + 300) / 1e3);
            pool.run(Duration.ofMillis(addedAfterMillis));

            var unused = pool.member("h2").admit(added.id(), added.name());

            assertOnlyTheSickHostMayFall(pool);
        }
    }

    private static TestPool poolOf(Timings timings, int seed) {
        return TestPool.of(SimPools.withTimings(3, timings), SimSettings.calm())
                .withSeed(seed)
                .spareMachines(1)
                .asShipped()
                .allowExtraResets()
                .start()
                .run(Duration.ofSeconds(2));
    }

    private static void assertOnlyTheSickHostMayFall(TestPool pool) {
        List<TestHost> members = pool.hosts().subList(0, 3);
        for (int look = 0; look < 160 && members.stream().allMatch(TestHost::isUp); look++) {
            pool.run(Duration.ofMillis(250));
        }
        assertEquals(
                List.of(true, true),
                List.of(pool.host("h2").isUp(), pool.host("h3").isUp()));
    }
}
