package dev.liveset.sim;

import static org.junit.jupiter.api.Assertions.assertNull;

import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * One cable pulled, or the storage of one host failing or hanging, costs that host and no other, whatever steps the watchdogs
 * count in: a hardware watchdog that counts whole seconds fires up to a second before the deadline it was told.
 */
@Tag("slow")
class OneFaultCostsOneHostTest {
    private static final List<String> FAULTS = List.of("cut-network h3", "fail-storage h3", "hang-storage h3");

    static Stream<Arguments> timingsAndSteps() {
        List<Arguments> all = new ArrayList<>();
        for (String name : List.of("default", "fast", "responsive", "balanced", "patient")) {
            for (Duration step : List.of(Duration.ofNanos(1), Duration.ofSeconds(1), Duration.ofSeconds(10))) {
                for (String fault : FAULTS) {
                    all.add(Arguments.of(name, step, fault));
                }
            }
        }
        return all.stream();
    }

    /** The preset; where its watchdogs are too short for the step, the shortest that the relations allow. */
    private static Timings timings(String name, Duration step) {
        Timings preset = name.equals("default") ? Timings.builder().build() : TimingPresets.named(name);
        Timings.Builder builder = preset.toBuilder().watchdogGranularity(step);
        long watchdogMillis = preset.watchdogTimeoutNanos() / 1_000_000;
        while (!builder.prove().isSafe()) {
            watchdogMillis += 500;
            Duration longer = Duration.ofMillis(watchdogMillis);
            builder.watchdog(longer, longer).join(longer.multipliedBy(5), longer.multipliedBy(5));
        }
        return builder.build();
    }

    @ParameterizedTest
    @MethodSource("timingsAndSteps")
    void shouldResetTheHostThatTheFaultIsAboutAndNoOther(String name, Duration step, String fault) {
        Timings timings = timings(name, step);
        long rest = 30 + 4 * timings.watchdogTimeoutNanos() / 1_000_000_000;
        long over = 8 * timings.watchdogTimeoutNanos() / 1_000_000_000;
        List<String> timeline = new ArrayList<>();
        for (int host = 1; host <= 3; host++) {
            timeline.add("0 power-on h" + host);
        }
        timeline.add(rest + " expect-online all");
        timeline.add(rest + " " + fault + " for " + over);
        timeline.add(rest + over + " expect-died 001");
        timeline.add(rest + over + " expect-online 110");
        for (long seed : Campaign.seeds(5)) {
            RunReport report =
                    new Simulation(SimPools.withTimings(3, timings), SimSettings.calm()).play(timeline, seed);
            assertNull(report.violation(), () -> String.join("\n", report.story()));
        }
    }
}
