package dev.liveset.micrometer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.sim.TestPool;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class LivesetMetricsTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();

    @Test
    void shouldMakeRoomForTheMetersOfTheNextMember() {
        try (TestPool pool = TestPool.of(2)) {
            try (LivesetMetrics first = new LivesetMetrics(pool.member("h2"))) {
                first.bindTo(registry);
                pool.await(pool.member("h2").leave());
            }
            assertEquals(List.of(), registry.getMeters());
            try (LivesetMetrics next = new LivesetMetrics(pool.member("h1"))) {
                next.bindTo(registry);
                assertEquals(1, registry.get("liveset.online").gauge().value());
            }
        }
    }

    @Test
    void shouldShowTheHostAsArmedUntilItsWatchdogHasStopped() {
        try (TestPool pool = TestPool.of(2);
                LivesetMetrics metrics = new LivesetMetrics(pool.member("h1"))) {
            metrics.bindTo(registry);
            Gauge armed = registry.get("liveset.armed").gauge();
            assertEquals(1, armed.value());

            var unused = pool.member("h1").operations().enableHa(false);
            for (int reading = 0; reading < 200; reading++) {
                assertTrue(armed.value() == 1 || !pool.host("h1").isArmed());
                pool.run(Duration.ofMillis(20));
            }
            assertEquals(0, armed.value());
        }
    }

    @Test
    void shouldShowAFailoverAndAgreeWithTheMetricsText() {
        try (TestPool pool = TestPool.of(3);
                LivesetMetrics metrics = new LivesetMetrics(pool.member("h1"))) {
            metrics.bindTo(registry);
            pool.startVm("db", "h3");
            pool.play("2 power-off h3").run(Duration.ofSeconds(40));

            assertEquals(2, registry.get("liveset.hosts.online").gauge().value());
            assertEquals(
                    1,
                    registry.get("liveset.problems")
                            .tag("severity", "critical")
                            .gauge()
                            .value());
            assertEquals(
                    1,
                    registry.get("liveset.events")
                            .tag("type", "vm_restarted")
                            .counter()
                            .count());
            String text = pool.await(pool.member("h1").metrics());
            for (var meter : registry.getMeters()) {
                if (meter instanceof Gauge gauge && gauge.getId().getTag("severity") == null && gauge.value() >= 0) {
                    String state = Objects.toString(gauge.getId().getTag("state"), "");
                    String sample =
                            gauge.getId().getName().replace('.', '_') + "\\{.*" + state + "\"} " + (long) gauge.value();
                    assertTrue(text.lines().anyMatch(line -> line.matches(sample)), sample + " in " + text);
                }
            }
        }
    }
}
