package dev.liveset.tools.simulate;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.daemon.config.PoolFile;
import dev.liveset.sim.PairMatrix;
import dev.liveset.sim.PairReport;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The options of {@code liveset simulate} that play the {@link PairMatrix} instead of random schedules. */
final class PairOptions {
    private static final int PROGRESS_EVERY = 1000;
    private static final Set<String> SHARED = Set.of("--pool", "--timings", "--verbose", "--log-file");
    private static final Set<String> OF_MATRIX = Set.of("--pairs", "--sample", "--seed", "--threads");

    @Option(
            names = "--pairs",
            paramLabel = "PATTERN",
            arity = "0..1",
            fallbackValue = "*",
            description = "Instead, let every operation meet every single fault and every other operation. No healthy"
                    + " host may be reset, and every VM must return. A pattern such as '3/*reboot*' selects pairs, and"
                    + " --seed shifts them in time.")
    private String pattern;

    @Option(
            names = "--pair",
            paramLabel = "NAME",
            description = "Play one pair, such as 3/xenserver/pool/reboot:h2/storage-stall/+24, and print its history.")
    private String name;

    @Option(names = "--sample", paramLabel = "K", description = "With --pairs: play only this many.")
    private Integer sample;

    @Option(
            names = "--timings",
            paramLabel = "PRESET",
            description =
                    "With --pairs or --pair: a preset such as responsive (default: those of --pool, or balanced).")
    private String preset;

    boolean isGiven() {
        return pattern != null || name != null || sample != null || preset != null;
    }

    /** Returns the exit code. The pool file may be null. */
    int run(CommandLine command, Path poolFile, long seed, int threads) {
        check(command, poolFile, threads);
        PoolConfig pool = poolFile == null ? null : PoolFile.read(poolFile).pool();
        PairMatrix matrix = PairMatrix.of(
                pool != null ? pool.timings() : TimingPresets.named(preset == null ? "balanced" : preset));
        PairReport report = name != null
                ? matrix.play(name)
                : select(matrix.withSeed(seed), pool).run(threads, (done, all) -> {
                    if (done % PROGRESS_EVERY == 0) {
                        command.getErr().println(done + " of " + all + " pairs");
                    }
                });
        report.lines().forEach(command.getOut()::println);
        if (name == null && !report.failures().isEmpty()) {
            command.getErr()
                    .println("Replay: liveset simulate --pair NAME"
                            + (poolFile != null
                                    ? " --pool " + poolFile
                                    : preset != null ? " --timings " + preset : ""));
        }
        return report.failures().isEmpty() ? 0 : 1;
    }

    private PairMatrix select(PairMatrix whole, PoolConfig pool) {
        PairMatrix matrix = pattern.equals("*") ? whole : whole.only(pattern);
        if (pool != null) {
            matrix = matrix.only(
                    (pool.hostCount() <= 2 ? "2/" : "3/") + pool.policy().name().toLowerCase(Locale.ROOT) + "/*");
        }
        return sample == null ? matrix : matrix.sample(sample);
    }

    private void check(CommandLine command, Path poolFile, int threads) {
        if (pattern == null && name == null) {
            throw invalid("--sample and --timings need --pairs.");
        }
        for (CommandLine.Model.OptionSpec option : command.getParseResult().matchedOptions()) {
            String given = option.longestName();
            if (!SHARED.contains(given) && !(name == null ? OF_MATRIX.contains(given) : given.equals("--pair"))) {
                throw invalid(given + " cannot be combined with " + (name == null ? "--pairs." : "--pair."));
            }
        }
        if (poolFile != null && preset != null) {
            throw invalid("Give --timings or --pool, not both.");
        }
        if (threads < 1 || sample != null && sample < 1) {
            throw invalid("Give at least one pair and one thread.");
        }
    }
}
