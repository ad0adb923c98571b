package dev.liveset;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.PoolConfig.Policy;
import dev.liveset.member.FailoverTime;
import dev.liveset.sim.SimPools;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The table of TIMINGS.md has the code's values. What a host survives is rounded down, and a wait is rounded up. */
class TimingsPageTest {
    private static final UnaryOperator<BigDecimal> EXACT = UnaryOperator.identity();

    private static BigDecimal down(BigDecimal time) {
        return time.round(new MathContext(3, RoundingMode.FLOOR));
    }

    private static BigDecimal up(BigDecimal time) {
        return time.setScale(0, RoundingMode.CEILING);
    }

    @Test
    void shouldStateTheLimitsOfEveryPreset() throws IOException {
        List<String> limits = List.of(
                row("Failover time", TimingsPageTest::up, timings -> failoverNanos(timings, Policy.XENSERVER)),
                row(
                        "Failover time under the majority policy",
                        TimingsPageTest::up,
                        timings -> failoverNanos(timings, Policy.MAJORITY)),
                row(
                        "Removal",
                        TimingsPageTest::up,
                        timings -> timings.proof().removal().nanos()),
                row("I/O bound", EXACT, Timings::ioBoundNanos),
                row("Pause budget", EXACT, Timings::pauseBudgetNanos),
                row(
                        "Storage stall",
                        TimingsPageTest::down,
                        timings -> timings.proof().storageStall().nanos()),
                row(
                        "Network silence",
                        TimingsPageTest::down,
                        timings -> timings.proof().networkMargin().nanos()),
                row("Takeover limit", TimingsPageTest::down, Timings::takeoverLimitNanos),
                row("Outage time", TimingsPageTest::down, Timings::diskOutageNanos),
                row("Heartbeat interval", EXACT, Timings::heartbeatIntervalNanos),
                row("Heartbeat timeout", EXACT, Timings::heartbeatTimeoutNanos),
                row("Statefile interval", EXACT, Timings::statefileIntervalNanos),
                row("Statefile timeout", EXACT, Timings::statefileTimeoutNanos),
                row("Grace period", EXACT, Timings::storageGraceNanos),
                row("Watchdog timeout", EXACT, Timings::watchdogTimeoutNanos),
                row("Granularity", EXACT, Timings::watchdogGranularityNanos),
                row("Margin", EXACT, timings -> timings.marginNanos(timings.watchdogTimeoutNanos())),
                row("Join timeout", EXACT, Timings::bootJoinTimeoutNanos));
        List<String> stated = Files.readAllLines(Path.of("docs/operate/TIMINGS.md")).stream()
                .filter(line -> line.startsWith("| **"))
                .map(line -> line.replaceFirst("\\| \\*\\*(.*)\\*\\*[^|]*", "$1 "))
                .toList();
        assertEquals(String.join("\n", limits), String.join("\n", stated));
    }

    private static long failoverNanos(Timings timings, Policy policy) {
        PoolConfig pool = SimPools.fast(3).withTimings(timings).withPolicy(policy);
        return FailoverTime.of(pool).limit().orElseThrow().toNanos();
    }

    private static String row(String limit, UnaryOperator<BigDecimal> rounding, ToLongFunction<Timings> nanos) {
        return TimingPresets.NAMES.stream()
                .map(name -> BigDecimal.valueOf(nanos.applyAsLong(TimingPresets.named(name)), 9))
                .map(seconds -> rounding.apply(seconds).stripTrailingZeros().toPlainString())
                .collect(Collectors.joining(" | ", limit + " | ", " |"));
    }
}
