package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Many hosts lose their power at once while the storage is slow: every other one lives on, whatever it reads and writes
 * because of that.
 */
@Tag("slow")
class ManyHostsLostTest {
    /** {@code -Dliveset.manylost=50} plays so many pools of each kind. */
    private static final int SEEDS = Integer.getInteger("liveset.manylost", 1);

    private static Simulation pool(int hosts) {
        return new Simulation(SimPools.fast(hosts), SimSettings.calm());
    }

    private static List<String> timeline(int hosts, int lost, boolean isSerial) {
        String living = "h1-h" + (hosts - lost);
        String dead = "h" + (hosts - lost + 1) + "-h" + hosts;
        List<String> timeline = new ArrayList<>(isSerial ? List.of("0 serial-disks") : List.of());
        for (int host = 1; host <= hosts; host++) {
            timeline.add("0 power-on h" + host);
        }
        timeline.add("9 expect-online all");
        for (int host = 1; host <= hosts; host++) {
            timeline.add("9 slow-storage h" + host + " for 40");
        }
        timeline.add("10 power-off-together " + dead + " for 100");
        timeline.add("30 expect-online " + living);
        timeline.add("30 expect-died " + dead);
        return timeline;
    }

    @ParameterizedTest
    @CsvSource({"64, 40, true", "64, 40, false", "8, 5, false"})
    void shouldLoseNoSurvivor(int hosts, int lost, boolean isSerial) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            RunReport report = pool(hosts).play(timeline(hosts, lost, isSerial), seed);
            assertNull(report.violation(), () -> String.join("\n", report.story()));
        }
    }

    @Test
    void shouldLoseSurvivorsThatReadAllLastWordsFirst() {
        BrokenSimulation planted = PlantedBug.LAST_WORDS_READ_FIRST.in(pool(64));
        assertEquals(
                "Expectations",
                planted.play(timeline(64, 40, true), 1).violation().checker());
    }
}
