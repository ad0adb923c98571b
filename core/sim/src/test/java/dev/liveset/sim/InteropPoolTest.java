package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Pools of our hosts in interop mode, with xhad's fast timings 1/5/1/5/5/7.
 */
@Tag("slow")
class InteropPoolTest {

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4})
    void shouldKeepEveryRuleInRandomSchedules(int hosts) {
        Campaign.play(40, new Simulation(SimPools.interop(hosts), SimSettings.rough()), "evictions");
    }

    @Test
    void shouldRemoveADeadHostNoSoonerThanXhadWould() {
        List<String> story = play(3, "30 power-off h3 for 100", "60 expect-online 110");
        for (int survivor = 1; survivor <= 2; survivor++) {
            double removed = seconds(story, "h" + survivor + " ", "removes h3");
            // The original: 17.2 to 20.2 s after the kill, 10 s of it a floor.
            assertTrue(removed >= 45 && removed <= 50.2, "h" + survivor + " removed h3 at " + removed);
        }
    }

    @Test
    @Tag("release")
    void shouldHold64HostsAndThenLoseOne() {
        int end = 40 + Campaign.share(600);
        List<String> story = play(
                64,
                end + " expect-died " + "0".repeat(64),
                end + " power-off h17 for 100",
                end + 30 + " expect-died " + only(16, 64));
        double started = lastSeconds(story, "agent starts");
        double online = lastSeconds(story, "STARTED, liveset " + "1".repeat(64));
        assertTrue(online - started < 10, "the last agent started at " + started + ", all were online at " + online);
        assertEquals(
                63, story.stream().filter(line -> line.contains("removes h17")).count());
        assertEquals(0, story.stream().filter(line -> line.contains("fences")).count());
    }

    private static List<String> play(int hosts, String... more) {
        List<String> timeline = new ArrayList<>();
        for (int host = 1; host <= hosts; host++) {
            timeline.add("0 power-on h" + host);
        }
        timeline.add("20 expect-online " + "1".repeat(hosts));
        timeline.addAll(List.of(more));
        RunReport report = new Simulation(SimPools.interop(hosts), SimSettings.calm()).play(timeline, 1);
        assertNull(report.violation(), () -> String.join("\n", report.story()));
        return report.story();
    }

    private static String only(int host, int hosts) {
        return "0".repeat(host) + "1" + "0".repeat(hosts - host - 1);
    }

    private static double seconds(List<String> story, String who, String what) {
        return story.stream()
                .filter(line -> line.substring(11).startsWith(who) && line.contains(what))
                .mapToDouble(line -> Double.parseDouble(line.substring(0, 10)))
                .findFirst()
                .orElseThrow();
    }

    private static double lastSeconds(List<String> story, String what) {
        return story.stream()
                .filter(line -> line.contains(what))
                .mapToDouble(line -> Double.parseDouble(line.substring(0, 10)))
                .max()
                .orElseThrow();
    }
}
