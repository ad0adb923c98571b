package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TakeoverLimitTest {
    /** The takeover limit is 10.5 s with {@code balanced}, and 0.75 s with {@code fast}. */
    @ParameterizedTest
    @CsvSource({"balanced, 3400, false", "balanced, 3600, true", "fast, 2000, true"})
    void shouldSuspendForASlowSuccessor(String preset, long preparationMillis, boolean advises) {
        Timings timings = preset.equals("fast") ? TimingPresets.fast() : TimingPresets.balanced();

        assertEquals(advises, timings.advisesSuspension(Duration.ofMillis(preparationMillis)));
    }
}
