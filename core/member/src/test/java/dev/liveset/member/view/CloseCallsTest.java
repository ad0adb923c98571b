package dev.liveset.member.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.Generation;
import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.internal.DelayLimit;
import dev.liveset.member.Problem;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When pauses raise and end the problem of {@link TightTimings}. */
class CloseCallsTest {
    private final TightTimings tight = new TightTimings();
    private PoolConfig pool = new PoolConfig(
            "pool",
            new Generation("c".repeat(32)),
            List.of(new HostConfig(
                    HostId.of(new UUID(0, 1)),
                    "h1",
                    List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), 1)))),
            TimingPresets.responsive(),
            PoolConfig.Mode.STRICT);
    private long nowNanos;

    private Optional<Problem> pause(int afterSeconds, int millis) {
        nowNanos += TimeUnit.SECONDS.toNanos(afterSeconds);
        return tight.update(nowNanos, pool, 0, Map.of(DelayLimit.PAUSE, TimeUnit.MILLISECONDS.toNanos(millis)));
    }

    private Problem pauseThreeTimes(int millis) {
        assertFalse(pause(100, millis).isPresent());
        assertFalse(pause(100, millis).isPresent());
        return pause(100, millis).orElseThrow();
    }

    @Test
    void shouldSayNothingOfOneSlowMomentOrOfRareOrShortPauses() {
        for (int count = 0; count < 12; count++) {
            assertFalse(pause(5, 2_500).isPresent());
        }
        for (int count = 0; count < 12; count++) {
            assertFalse(pause(1_900, 2_500).isPresent());
        }
        for (int count = 0; count < 12; count++) {
            assertFalse(pause(70, 1_500).isPresent());
        }
    }

    @Test
    void shouldLastUntilAnHourHasPassedWithoutACloseCall() {
        assertTrue(pauseThreeTimes(2_800).message().contains("up to 2.8 s, and the limit is 2.9 s"));
        assertTrue(pause(3_000, 2_000).orElseThrow().message().contains("up to 2.8 s"));
        assertTrue(pause(3_000, 0).orElseThrow().message().contains("up to 2.0 s"));

        assertFalse(pause(700, 0).isPresent());
        assertFalse(pause(10, 2_800).isPresent());
    }

    @Test
    void shouldSayNothingIfNoPresetIsSlower() {
        pool = pool.withTimings(TimingPresets.patient());
        for (int count = 0; count < 5; count++) {
            assertFalse(pause(100, 8_000).isPresent());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "fast, XENSERVER, 300, ', or use the timings responsive.'",
        "fast, MAJORITY, 300, ', or use the timings balanced.'",
        "responsive, XENSERVER, 5200, ', or use the timings patient.'",
        "balanced, XENSERVER, 4000, ', or use the timings patient.'"
    })
    void shouldNameOnlyAPresetThatHelps(String preset, PoolConfig.Policy policy, int millis, String end) {
        pool = pool.withTimings(TimingPresets.named(preset)).withPolicy(policy);

        assertEquals("Check the host's load" + end, pauseThreeTimes(millis).advice());
    }
}
