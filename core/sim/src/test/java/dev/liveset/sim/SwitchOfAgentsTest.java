package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.sim.runs.Scenario;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Storage faults around the moments at which a move of the statefile replaces the agents. */
@Tag("slow")
class SwitchOfAgentsTest {
    @Test
    void shouldTakeNoReplicaAtASwitch() {
        double first = switchesOf("h2", "balanced").get(0);
        for (int step = 0; step < 12; step++) {
            double at = first - 0.025 * step;
            RunReport report =
                    move("balanced", line(at, "mount-replica h2 for 40"), line(at + 0.5, "split 010 for 40"));

            assertNull(report.violation(), () -> "at " + at);
        }
    }

    @Test
    void shouldResetNoHostThatRemountsAtASwitchWhileAnotherDies() {
        List<Double> switches = switchesOf("h2", "balanced");
        assertEquals(3, switches.size());
        for (double switched : switches) {
            for (double at : List.of(switched - 0.8, switched + 0.2, switched + 0.7)) {
                RunReport report = move("balanced", line(at, "unmount h2 for 0.1"), line(at + 0.7, "lose-host h3"));

                assertNull(report.violation(), () -> "at " + at);
                assertEquals(List.of(), times(report, "h[12] +dead"), () -> "at " + at);
            }
        }
    }

    @Test
    void shouldResetNoHostIfAllRemountAtASwitch() {
        for (double switched : switchesOf("h1", "fast")) {
            for (int step = 0; step < 8; step++) {
                double at = switched - 0.2 + 0.03 * step;
                RunReport report = move("fast", line(at, "unmount all for 0.1"));

                assertEquals(List.of(), times(report, "h. +dead"), () -> "at " + at);
            }
        }
    }

    private static List<Double> switchesOf(String host, String timings) {
        return times(move(timings), host + " .*goes on with the life");
    }

    private static List<Double> times(RunReport report, String pattern) {
        return report.story().stream()
                .filter(line -> line.matches(" *[0-9.]+ +" + pattern + ".*"))
                .map(line -> Double.parseDouble(line.strip().split(" ", 2)[0]))
                .toList();
    }

    private static String line(double seconds, String words) {
        return String.format(Locale.ROOT, "%.3f %s", seconds, words);
    }

    private static RunReport move(String timings, String... faults) {
        List<String> timeline = new ArrayList<>(List.of("60 move-statefile 5"));
        timeline.addAll(List.of(faults));
        timeline.add("130 enable-ha");
        return Scenario.of(Map.of("hosts", "3", "vms", "3", "timings", timings), timeline, key -> "In the setup, ")
                .get(0)
                .play();
    }
}
