package dev.liveset.tools.poolhost;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.agent.HealthSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that name the programs which check and restart the host's management agent. */
final class HealthOptions {
    @Option(
            names = "--health-check",
            paramLabel = "PROGRAM",
            description = "Checks this host's management agent; exit code 0 means healthy. The XapiHealthCheck"
                    + " elements set the schedule. Without this option there is no health check.")
    private Path check;

    @Option(
            names = "--health-restart",
            paramLabel = "PROGRAM",
            description = "Restarts the management agent when the check has failed.")
    private Path restart;

    /** The programs, null when there is no health check; throws {@link LivesetException} for what cannot be run. */
    HealthPrograms programs(HealthSettings times) {
        if (check == null && restart == null) {
            return null;
        }
        if (check == null) {
            throw invalid("--health-restart needs a --health-check, which says when to restart.");
        }
        for (Path program : restart == null ? List.of(check) : List.of(check, restart)) {
            if (!Files.isExecutable(program) || Files.isDirectory(program)) {
                throw invalid("'" + program + "' is not a program that this user may run; give another one.");
            }
        }
        return new HealthPrograms(
                check.toAbsolutePath(),
                restart == null ? null : restart.toAbsolutePath(),
                times.timeout(),
                times.restartTimeout());
    }
}
