package dev.liveset.tools.poolhost;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.runtime.host.HostFigures;
import dev.liveset.runtime.host.HostFigures.Latency;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecentLatenciesTest {
    private final RecentLatencies recent = new RecentLatencies();

    private void read(long second, Latency latency, boolean isLate) {
        recent.add(
                second * 1_000_000_000L,
                new HostFigures(latency, latency, Map.of(), Map.of(), 0),
                new HealthPrograms.Checks(latency, isLate));
    }

    @Test
    void shouldKeepAPeakUntilXapiHasLooked() {
        read(0, new Latency(9000, 9000, 9000), true);
        read(1, new Latency(3, 4, 2), false);
        read(25, new Latency(3, -1, -1), false);
        assertEquals(new Latency(3, 9000, 2), recent.figures().statefile());
        assertEquals(new HealthPrograms.Checks(new Latency(3, 9000, 2), true), recent.checks());
        read(40, new Latency(5, 5, 5), false);
        assertEquals(new HealthPrograms.Checks(new Latency(5, 5, 5), false), recent.checks());
    }
}
