package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Hosts die for good around the moment at which a VM changes from h2 to h3. No operator helps. */
@Tag("slow")
class DeathDuringMigrationTest {
    private static final int SEEDS = Integer.getInteger("liveset.sim.schedules", 1);
    private static final double[] OFFSETS = {-0.3, 0.01, 1.2};
    private static final Simulation POOL = new Simulation(
            SimPools.fast(3),
            SimSettings.builder()
                    .calls(Duration.ofMillis(200), Duration.ofSeconds(5))
                    .build());

    /** A slow call returns seconds after the VM has left. A hanging one also misses its deadline. */
    @ParameterizedTest
    @CsvSource({
        "slow-calls, h2",
        "slow-calls, h3",
        "hang-calls, h2",
        "hang-calls, h3",
        "hang-calls, h1 h3",
        "slow-calls, h2 h3"
    })
    void shouldRestartTheVm(String call, String victims) {
        List<String> move = List.of(
                "0 live-moves",
                "0 power-on h1",
                "0 power-on h2",
                "0 power-on h3",
                "3 enable-ha",
                "3 define-vm 1",
                "8 start-vm 1 h2",
                "10 " + call + " h2 for 0.3",
                "10 move-vm 1 h3");
        List<String> failures = new ArrayList<>();
        int played = 0;
        for (long seed = 1; played < SEEDS; seed++) {
            assertTrue(seed <= 10L * SEEDS, "the VM hardly ever migrates");
            Optional<Double> handover = play(move, seed, 36).story().stream()
                    .filter(line -> line.endsWith("goes on on h3"))
                    .map(line -> Double.valueOf(line.strip().split(" ", 2)[0]))
                    .findFirst();
            if (handover.isEmpty()) {
                continue;
            }
            played++;
            for (double offset : OFFSETS) {
                double at = Math.max(10, handover.get() + offset);
                List<String> timeline = new ArrayList<>(move);
                for (String victim : victims.split(" ", -1)) {
                    timeline.add(String.format(Locale.ROOT, "%.3f power-off %s for %d", at, victim, 52 - (int) at));
                }
                RunReport report = play(timeline, seed, 50);
                if (report.violation() != null) {
                    failures.add("seed " + seed + ", offset " + offset + ": " + report.violation());
                }
            }
        }
        assertEquals(List.of(), failures);
    }

    private static RunReport play(List<String> timeline, long seed, int endSeconds) {
        List<String> whole = new ArrayList<>(timeline);
        whole.add(endSeconds + " expect-vm-works 1");
        return POOL.play(whole, seed);
    }
}
