package dev.liveset.codec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.ScalarResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import org.openjdk.jmh.util.Statistics;

/**
 * Compares {@link CycleBenchmark#asShipped} with the same cycle in C, and shows its cost in a new JVM. The speed of a
 * virtual CPU changes within seconds, so the C program runs after each short iteration, as a profiler of JMH.
 */
public final class CycleRatios implements InternalProfiler {
    private static final int CYCLES_PER_MINUTE = 60;
    private static final List<Integer> PERIOD_ENDS = List.of(1, 5, 30, 120);

    private final String program;

    public CycleRatios(String program) {
        this.program = program;
    }

    /** {@code args}: the C program. */
    public static void main(String[] args) throws RunnerException {
        printRatios(args[0]);
        printFirstMinutes();
    }

    private static ChainedOptionsBuilder asShipped() {
        return new OptionsBuilder()
                .include("CycleBenchmark.asShipped")
                .param("folder", "/dev/shm")
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT);
    }

    private static void printRatios(String program) throws RunnerException {
        Options options = asShipped()
                .addProfiler(CycleRatios.class, program)
                .warmupIterations(6)
                .measurementIterations(41)
                .measurementTime(TimeValue.milliseconds(50))
                .build();
        Collection<RunResult> results = new Runner(options).run();
        System.out.println("| Key | Second thread | C, us | Java " + Runtime.version() + ", us | Ratio (quartiles) |");
        System.out.println("|---|---|---|---|---|");
        for (RunResult result : results) {
            Statistics ratio = result.getSecondaryResults().get("ratio").getStatistics();
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %s | %.0f | %.0f | %.2f (%.2f-%.2f) |%n",
                    result.getParams().getParam("keyed"),
                    result.getParams().getParam("deadline"),
                    result.getSecondaryResults().get("C").getStatistics().getPercentile(50),
                    result.getPrimaryResult().getStatistics().getPercentile(50),
                    ratio.getPercentile(50),
                    ratio.getPercentile(25),
                    ratio.getPercentile(75));
        }
    }

    /**
     * A host runs one cycle a second, and the JVM compiles by the number of calls, so 60 cycles stand for a minute. With
     * {@code -Xbatch}, each compilation ends before the next cycle, as it would in that second, and is counted.
     */
    private static void printFirstMinutes() throws RunnerException {
        Options options = asShipped()
                .param("deadline", "true")
                .jvmArgsPrepend("-Xbatch")
                .mode(Mode.SingleShotTime)
                .warmupIterations(0)
                .measurementBatchSize(CYCLES_PER_MINUTE)
                .measurementIterations(PERIOD_ENDS.get(PERIOD_ENDS.size() - 1))
                .build();
        Collection<RunResult> results = new Runner(options).run();
        System.out.println("\n| Key | Minutes after the start | Mean cycle with compilation, us |");
        System.out.println("|---|---|---|");
        for (RunResult result : results) {
            double[] minutes = result.getAggregatedResult().getIterationResults().stream()
                    .mapToDouble(minute -> minute.getPrimaryResult().getScore() / CYCLES_PER_MINUTE)
                    .toArray();
            int from = 0;
            for (int to : PERIOD_ENDS) {
                double mean = Arrays.stream(minutes, from, to).average().orElseThrow();
                System.out.printf(
                        Locale.ROOT,
                        "| %s | %d to %d | %.0f |%n",
                        result.getParams().getParam("keyed"),
                        from,
                        to,
                        mean);
                from = to;
            }
        }
    }

    @Override
    public String getDescription() {
        return "The same cycle in C";
    }

    @Override
    public void beforeIteration(BenchmarkParams benchmark, IterationParams iteration) {}

    @Override
    public List<ScalarResult> afterIteration(
            BenchmarkParams benchmark, IterationParams iteration, IterationResult result) {
        try {
            Process process =
                    new ProcessBuilder(program, benchmark.getParam("keyed"), benchmark.getParam("deadline")).start();
            double micros =
                    Double.parseDouble(new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII));
            return List.of(
                    new ScalarResult("C", micros, "us/op", AggregationPolicy.AVG),
                    new ScalarResult(
                            "ratio", result.getPrimaryResult().getScore() / micros, "", AggregationPolicy.AVG));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
