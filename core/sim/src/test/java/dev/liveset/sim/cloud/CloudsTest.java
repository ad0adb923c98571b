package dev.liveset.sim.cloud;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Plays the {@link Cloud} of each seed in {@code -Dliveset.clouds=FIRST-LAST}. */
@Tag("slow")
class CloudsTest {
    static LongStream seeds() {
        String[] range = System.getProperty("liveset.clouds", "111-111").split("-", -1);
        return LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[1]));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldServeEveryTenant(long seed) {
        try (Cloud cloud = new Cloud(seed)) {
            Map<String, Integer> counts = cloud.play();
            System.out.println("Cloud " + seed + ": " + counts);
            assertTrue(counts.get("create") > 30, counts::toString);
        }
    }
}
