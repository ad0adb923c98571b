package dev.liveset.codec;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.results.IterationResult;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/**
 * Prints a table that compares the codec and its twin with a C program. In each round the C program runs right before each
 * contender's fork.
 *
 * <p>A time is the minimum over the short iterations of all rounds, because that iteration was least disturbed. The
 * first ratio compares these times. The second is the median of the ratios within each round.
 */
final class CodecRatios {
    private static final List<String> WORK = List.of("encodeOne", "decodeOne", "decodePool");

    private final String program;
    private final Map<String, List<Double>> times = new TreeMap<>();
    private final Map<String, List<Double>> ratios = new TreeMap<>();

    private CodecRatios(String program) {
        this.program = program;
    }

    /** {@code args}: the C program, how many rounds, and optionally the contenders. */
    public static void main(String[] args) throws IOException, RunnerException {
        List<String> contenders = args.length > 2 ? List.of(args).subList(2, args.length) : List.of("codec", "twin");
        CodecRatios ratios = new CodecRatios(args[0]);
        int rounds = Integer.parseInt(args[1]);
        for (int round = 0; round < rounds; round++) {
            for (String contender : contenders) {
                ratios.measure(contender, options(SectionBenchmark.class).param("contender", contender));
            }
        }
        ratios.print(rounds, contenders);
    }

    private static ChainedOptionsBuilder options(Class<?> benchmark) {
        return new OptionsBuilder()
                .include(benchmark.getSimpleName())
                .timeUnit(TimeUnit.NANOSECONDS)
                .forks(1)
                .warmupIterations(8)
                .warmupTime(TimeValue.milliseconds(150))
                .measurementIterations(200)
                .measurementTime(TimeValue.milliseconds(2))
                .verbosity(VerboseMode.SILENT);
    }

    private void measure(String contender, ChainedOptionsBuilder options) throws IOException, RunnerException {
        Map<String, Double> baseline = runC();
        for (RunResult result : new Runner(options.build()).run()) {
            BenchmarkParams params = result.getParams();
            String work = params.getBenchmark().substring(params.getBenchmark().lastIndexOf('.') + 1);
            double least = result.getBenchmarkResults().stream()
                    .flatMap(fork -> fork.getIterationResults().stream())
                    .map(IterationResult::getPrimaryResult)
                    .mapToDouble(iteration -> iteration.getScore())
                    .min()
                    .orElseThrow();
            note(times, work + " " + contender, least);
            note(ratios, work + " " + contender, least / baseline.get(work));
        }
    }

    private Map<String, Double> runC() throws IOException {
        Map<String, Double> least = new TreeMap<>();
        Process process = new ProcessBuilder(program).start();
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.US_ASCII))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] words = line.trim().split(" +", -1);
                least.put(words[0], Double.valueOf(words[1]));
                note(times, words[0] + " C", least.get(words[0]));
            }
        }
        return least;
    }

    private static void note(Map<String, List<Double>> where, String key, double value) {
        where.computeIfAbsent(key, absent -> new ArrayList<>()).add(value);
    }

    private static double median(List<Double> values) {
        List<Double> sorted = new ArrayList<>(values);
        Collections.sort(sorted);
        return sorted.get(sorted.size() / 2);
    }

    private void print(int rounds, List<String> contenders) throws IOException {
        System.out.printf(
                Locale.ROOT,
                "%nJava %s, %d rounds, load %s%n%n",
                Runtime.version(),
                rounds,
                Files.readString(Path.of("/proc/loadavg")).split(" ", -1)[1]);
        System.out.println("| ns, ratio to C, (median of the rounds) | C | " + String.join(" | ", contenders) + " |");
        System.out.println("|---|---|" + "---|".repeat(contenders.size()));
        for (String work : WORK) {
            double baseline = Collections.min(times.get(work + " C"));
            StringBuilder row = new StringBuilder(String.format(Locale.ROOT, "| %s | %.1f |", work, baseline));
            contenders.forEach(contender -> row.append(cell(work + " " + contender, baseline)));
            System.out.println(row);
        }
    }

    private String cell(String key, double baseline) {
        double least = Collections.min(times.get(key));
        return String.format(Locale.ROOT, " %.1f, %.2f (%.2f) |", least, least / baseline, median(ratios.get(key)));
    }
}
