package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.Timings;
import dev.liveset.sim.world.SimPool;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every rule holds among machines that are copied, installed anew and configured unlike the others. */
@Tag("slow")
@Tag("planted")
class MisconfiguredHostsTest {

    private static Simulation simulation(int hosts) {
        return new Simulation(SimPools.fast(hosts), SimSettings.rough()).withStrangeHosts();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 5})
    void shouldKeepEveryRuleAmongStrangeHosts(int hosts) {
        Campaign.play(60, simulation(hosts), "ended INVALID_CONFIG", "ended INVALID_LOCALHOST_STATE", "died of copied");
    }

    @ParameterizedTest
    @CsvSource({
        "COPY_TAKEN_FOR_ITS_ORIGINAL, 2, 1, 20",
        "OTHER_CONFIGURATION_JOINS, 2, 14, 20",
        "OTHER_HOSTS_JOIN, 2, 14, 20",
        "LOST_ANSWER_TAKEN_FOR_A_FAILURE, 2, 1, 20",
        "LATER_START_FORGOTTEN, 2, 1, 20"
    })
    @Tag("release")
    void shouldSeeABugThatIsBack(PlantedBug bug, int hosts, int first, int atMost) {
        Simulation ours = simulation(hosts);
        for (long seed = first; seed < first + atMost; seed++) {
            Violation violation = bug.in(ours).run(seed).violation();
            if (violation != null) {
                Violation without = ours.run(seed).violation();
                assertNull(without, () -> "without the bug: " + without);
                return;
            }
        }
        throw new AssertionError(bug + " was not caught in " + atMost + " schedules");
    }

    /** Its original hangs with a VM, and the only other host boots later, so that nobody can tell the two apart. */
    @Test
    void shouldLetACopyWaitUntilTheWatchdogOfItsOriginalHasFired() {
        Timings timings = SimPools.onQuickDisk()
                .channels(Duration.ofMillis(250), Duration.ofSeconds(2))
                .watchdog(Duration.ofSeconds(12), Duration.ofSeconds(12))
                .join(Duration.ofSeconds(30), Duration.ofSeconds(30))
                .build();
        Simulation ours = new Simulation(SimPools.withTimings(2, timings), SimSettings.calm());
        List<String> timeline = List.of(
                "0 power-on h1",
                "0 power-on h2",
                "8 enable-ha",
                "8 define-vm 1",
                "8 start-vm 1 h2",
                "20 expect-vm 1 h2",
                "20 power-off h1 for 4",
                "20 copy-machine h2",
                "60 expect-online all",
                "60 expect-vm-among 1 all");
        RunReport report = ours.play(timeline, 1);
        assertNull(report.violation(), () -> String.join("\n", report.story()));
        Violation violation =
                PlantedBug.COPY_DOES_NOT_WAIT.in(ours).play(timeline, 1).violation();
        assertEquals("FencedIsDead", violation.checker());
    }

    /** h1 misses the table of h2, and writes what it remembers of it. It loses its power before it is master. */
    @Test
    void shouldKeepTheLastMastersTableAfterAStartWithTooShortAHostList() {
        Simulation ours = new Simulation(SimPools.fast(2), SimSettings.calm());
        List<String> timeline = new ArrayList<>(List.of(
                "0 power-on h1",
                "0 power-on h2",
                "8 enable-ha",
                "8 define-vm 1",
                "8 start-vm 1 h2",
                "8 tolerate 1",
                "10 power-off h1 for 10",
                "30 power-off h1 for 1",
                "30 power-off h2 for 30",
                "30 other-hosts h1 for 20"));
        double written = ours
                .play(
                        Stream.concat(timeline.stream(), Stream.of("49 power-off h1 for 11"))
                                .toList(),
                        1)
                .story()
                .stream()
                .filter(line -> line.contains("The statefile holds older content"))
                .mapToDouble(line -> Double.parseDouble(line.strip().split(" ", 2)[0]))
                .findFirst()
                .orElseThrow();
        timeline.addAll(List.of(
                String.format(Locale.ROOT, "%.3f power-off h1 for 20", written + 0.1), "90 expect-vm-among 1 all"));

        RunReport report = ours.play(timeline, 1);

        assertNull(report.violation(), () -> String.join("\n", report.story()));
    }

    @Test
    void shouldRefuseTheVmForWhichTheDiskHasNoRoomAndTakeFurtherOrders() {
        Simulation ours = new Simulation(SimPools.fast(2), SimSettings.calm());
        List<String> timeline = new ArrayList<>(List.of("0 power-on h1", "0 power-on h2", "8 enable-ha"));
        for (int vm = 1; vm <= SimPool.MAX_VMS; vm++) {
            timeline.add("8 define-vm " + vm);
        }
        timeline.addAll(List.of(
                "40 expect-answer DONE",
                "40 promote-vm " + (SimPool.MAX_VMS + 1),
                "42 expect-answer REFUSED",
                "43 tolerate 1",
                "66 expect-answer DONE"));
        RunReport report = ours.play(timeline, 1);
        assertNull(report.violation(), () -> String.join("\n", report.story()));
        assertNotNull(
                PlantedBug.ROOM_ON_THE_DISK_NOT_ASKED.in(ours).play(timeline, 1).violation());
    }
}
