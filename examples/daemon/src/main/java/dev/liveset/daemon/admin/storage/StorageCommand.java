package dev.liveset.daemon.admin.storage;

import dev.liveset.HostSet;
import dev.liveset.TimeHistogram;
import dev.liveset.daemon.config.StatefileDisk;
import dev.liveset.io.storage.StorageCheck;
import dev.liveset.statefile.StatefileVdi;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code liveset storage check}: tests whether storage is suitable for a statefile. */
@Command(
        name = "storage",
        description = "Tests storage before a pool relies on it.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "check")
public final class StorageCommand implements Runnable {

    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing subcommand: check.");
    }

    @Command(
            name = "check",
            description = {
                "Tests whether a file or disk can hold a statefile, and which timings it supports. Exits"
                        + " with 1 if it is unsuitable.",
                "Use a new file or an empty disk. Run the check on two machines at once, with --place 0"
                        + " and --place 1, to verify that each sees the other's writes."
            },
            mixinStandardHelpOptions = true)
    int check(
            @Parameters(paramLabel = "PATH", description = "A file, a disk, or an etcd address as in a pool file.")
                    Path path,
            @Option(
                            names = "--seconds",
                            defaultValue = "20",
                            description = "The duration; ${DEFAULT-VALUE} by default.")
                    int seconds,
            @Option(
                            names = "--place",
                            paramLabel = "N",
                            description = "This machine's number, 0 to 63, when several machines check together.")
                    Integer place,
            @Option(names = "--overwrite", description = "Overwrite existing data, unless a host is writing to it.")
                    boolean overwrite)
            throws IOException, InterruptedException {
        if (seconds < 1 || place != null && (place < 0 || place >= HostSet.MAX_HOSTS)) {
            throw new ParameterException(spec.commandLine(), "--seconds must be at least 1, and --place from 0 to 63.");
        }
        Path storage = StatefileDisk.locate(path);
        StorageCheck check = new StorageCheck(
                StatefileDisk.words(path), StatefileDisk.isEtcd(storage) ? null : storage, new Disk(storage));
        OptionalInt own = place == null ? OptionalInt.empty() : OptionalInt.of(place);
        return report(path, check.run(Duration.ofSeconds(seconds), own, overwrite), place != null);
    }

    private record Disk(Path path) implements StorageCheck.Subject {
        @Override
        public StatefileVdi open() {
            return StatefileDisk.open(path);
        }

        @Override
        public List<String> warnings(StatefileVdi open) throws IOException {
            return StatefileDisk.warnings(open);
        }

        @Override
        public void beforeWatch(StatefileVdi open) throws IOException {
            StatefileDisk.announceWatch(open, Duration.ZERO);
        }
    }

    private int report(Path path, StorageCheck.Result result, boolean withOthers) {
        PrintWriter out = spec.commandLine().getOut();
        TimeHistogram latencies = result.latencies();
        out.printf(
                Locale.ROOT,
                "%d requests, 99.9 %% within %.0f ms, the longest %.0f ms%n",
                latencies.count(),
                latencies.within(0.999) / 1e6,
                latencies.longestNanos() / 1e6);
        long torn = result.tornReads();
        out.println(
                torn == 0
                        ? "Every section was read whole."
                        : torn + " sections were read half written; hosts notice that, and read them again.");
        result.paths().lines().forEach(out::println);
        result.objections()
                .forEach((preset, reasons) -> out.println("timings = " + preset + ": "
                        + (reasons.isEmpty() ? "yes" : "no, " + String.join("; ", reasons))));
        result.troubles().forEach(out::println);
        result.warnings().forEach(warning -> out.println("Warning: " + warning));
        String verdict = result.warnings().isEmpty() ? "PASSED" : "PASSED with a warning";
        boolean passed = result.passed();
        out.println(
                !passed
                        ? "FAILED: " + StatefileDisk.words(path) + " cannot hold a statefile."
                        : withOthers
                                ? verdict + "."
                                : verdict + " on this machine. Check with a second machine too, see --help.");
        out.flush();
        return passed ? ExitCode.OK : ExitCode.SOFTWARE;
    }
}
