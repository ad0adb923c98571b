package dev.liveset.sim.runs;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.TimingBound;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.sim.Campaign;
import dev.liveset.sim.RunReport;
import dev.liveset.sim.SimPools;
import dev.liveset.sim.SimSettings;
import dev.liveset.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The VM of a host that fences itself runs elsewhere within the time that the proof of the timings gives, whatever it lost. */
@Tag("slow")
class ReportedFailoverTest {
    @ParameterizedTest
    @CsvSource({"fast, network", "balanced, network", "fast, storage", "balanced, storage"})
    void shouldKeepToTheProvenTime(String preset, String lost) {
        Timings timings = TimingPresets.named(preset);
        TimingBound bound = lost.equals("network")
                ? timings.proof().failoverOfCutOff()
                : timings.proof().failoverWithoutStorage();
        String fault = lost.equals("network") ? "cut-network h3 for 200" : "hang-storage h3 for 200";
        List<String> timeline = new ArrayList<>(ScenarioPreamble.lines(3, 3).stream()
                .filter(line -> !line.startsWith("19 "))
                .toList());
        timeline.add("90 expect-vm 3 h3");
        timeline.add("100 " + fault);
        timeline.add(String.format(Locale.ROOT, "%.3f expect-starts 3 2", 100 + bound.nanos() / 1e9));
        for (long seed : Campaign.seeds(20)) {
            RunReport report =
                    new Simulation(SimPools.withTimings(3, timings), SimSettings.calm()).play(timeline, seed);
            assertNull(report.violation(), () -> bound.words() + "\n" + String.join("\n", report.story()));
        }
    }
}
