package dev.liveset.tools.poolhost;

import dev.liveset.runtime.host.HostFigures;
import dev.liveset.runtime.host.HostFigures.Latency;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;

/**
 * Keeps the extremes of the latencies for 30 s. They are reset at every reading, once a second, but xapi looks only
 * every 20 s and would miss most warnings.
 */
final class RecentLatencies {
    private static final long WINDOW_NANOS = 30_000_000_000L;

    private record Sample(long atNanos, HostFigures figures, HealthPrograms.Checks checks) {}

    private final Deque<Sample> samples = new ArrayDeque<>();

    void add(long nowNanos, HostFigures figures, HealthPrograms.Checks checks) {
        samples.removeIf(sample -> nowNanos - sample.atNanos() > WINDOW_NANOS);
        samples.add(new Sample(nowNanos, figures, checks));
    }

    HostFigures figures() {
        HostFigures last = samples.getLast().figures();
        return new HostFigures(
                merged(sample -> sample.figures().statefile()),
                merged(sample -> sample.figures().heartbeat()),
                last.refusedPackets(),
                last.refusedSections(),
                last.olderGlobalSections());
    }

    HealthPrograms.Checks checks() {
        return new HealthPrograms.Checks(
                merged(sample -> sample.checks().latency()),
                samples.stream().anyMatch(sample -> sample.checks().isLate()));
    }

    private Latency merged(Function<Sample, Latency> kind) {
        int max = samples.stream().map(kind).mapToInt(Latency::maxMillis).max().orElse(-1);
        int min = samples.stream()
                .map(kind)
                .mapToInt(Latency::minMillis)
                .filter(millis -> millis >= 0)
                .min()
                .orElse(-1);
        return new Latency(kind.apply(samples.getLast()).lastMillis(), max, min);
    }
}
