package dev.liveset.codec;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.infra.IterationParams;
import org.openjdk.jmh.profile.InternalProfiler;
import org.openjdk.jmh.results.AggregationPolicy;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.results.ScalarResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.Options;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;
import org.openjdk.jmh.util.Statistics;

/**
 * Prints a table that compares {@link CycleBenchmark#asShipped} with the same cycle in C. The speed of a virtual CPU
 * changes within seconds, so the C program runs after each short iteration, as a profiler of JMH.
 */
public final class CycleRatios implements InternalProfiler {
    private final String program;

    public CycleRatios(String program) {
        this.program = program;
    }

    /** {@code args}: the C program. */
    public static void main(String[] args) throws RunnerException {
        Options options = new OptionsBuilder()
                .include("CycleBenchmark.asShipped")
                .param("folder", "/dev/shm")
                .addProfiler(CycleRatios.class, args[0])
                .warmupIterations(6)
                .measurementIterations(41)
                .measurementTime(TimeValue.milliseconds(50))
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT)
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
