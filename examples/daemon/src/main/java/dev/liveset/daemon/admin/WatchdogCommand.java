package dev.liveset.daemon.admin;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.daemon.config.StatePaths;
import dev.liveset.daemon.watchdog.WatchdogOptions;
import dev.liveset.io.FireDrill;
import dev.liveset.io.probe.WatchdogProof;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code liveset watchdog}: checks this machine's hardware watchdog, and tests it with a real reset. */
@Command(
        name = "watchdog",
        description = "Checks this machine's hardware watchdog before a pool relies on it.",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "(proof | drill | result)")
public final class WatchdogCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "Missing subcommand: proof, drill or result.");
    }

    @Command(
            name = "proof",
            description = "Shows what is known about the watchdog, and exits with 1 if a host would refuse to"
                    + " arm it. If the device is free and can be stopped, it is briefly started for the"
                    + " check.",
            mixinStandardHelpOptions = true)
    int proof(
            @Option(names = "--device", defaultValue = "/dev/watchdog", description = "Default: ${DEFAULT-VALUE}")
                    Path device,
            @Option(
                            names = "--timeout",
                            defaultValue = "20",
                            description = "The pool's watchdog timeout in seconds; default: ${DEFAULT-VALUE}")
                    int timeoutSeconds,
            @Mixin WatchdogOptions options) {
        if (timeoutSeconds < 1) {
            throw new ParameterException(spec.commandLine(), "--timeout must be at least 1 second.");
        }
        WatchdogProof proof = WatchdogProof.examine(options.config(device), Duration.ofSeconds(timeoutSeconds));
        PrintWriter out = spec.commandLine().getOut();
        out.print(proof.report());
        out.flush();
        return proof.isProven() ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    @Command(
            name = "drill",
            description = {
                "RESETS THIS MACHINE: starts the watchdog, feeds it for longer than its timeout, and"
                        + " then stops feeding it. After the reboot, the record shows that the watchdog fired and"
                        + " how late.",
                "Run it only while no VM runs here. Cached data is not written to disk before the reset."
            },
            mixinStandardHelpOptions = true)
    int drill(
            @Option(names = "--device", defaultValue = "/dev/watchdog", description = "Default: ${DEFAULT-VALUE}")
                    Path device,
            @Option(
                            names = "--record",
                            defaultValue = StatePaths.DEFAULT_DRILL,
                            description = "File on a disk that survives the reset; default: ${DEFAULT-VALUE}")
                    Path record,
            @Option(
                            names = "--timeout",
                            defaultValue = "16",
                            description = "The timeout in seconds, ideally the pool's watchdog timeout;"
                                    + " default: ${DEFAULT-VALUE}")
                    int timeoutSeconds,
            @Option(names = "--reset-this-machine", description = "Confirm the reset.") boolean meant) {
        if (!meant) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "The drill resets this machine. Make sure that no VM is running here, then add"
                            + " --reset-this-machine.");
        }
        PrintWriter out = spec.commandLine().getOut();
        FireDrill.of(device, record).resetThisMachine(timeoutSeconds, line -> {
            out.println(line);
            out.flush();
        });
        return ExitCode.SOFTWARE;
    }

    @Command(
            name = "result",
            description = "Evaluates a fire drill after the reboot. Exits with 1 unless the drill passed.",
            mixinStandardHelpOptions = true)
    int result(
            @Option(names = "--device", defaultValue = "/dev/watchdog", description = "Default: ${DEFAULT-VALUE}")
                    Path device,
            @Option(
                            names = "--record",
                            defaultValue = StatePaths.DEFAULT_DRILL,
                            description = "The file that the drill wrote; default: ${DEFAULT-VALUE}")
                    Path record) {
        FireDrill drill = FireDrill.of(device, record);
        PrintWriter out = spec.commandLine().getOut();
        out.println(drill.result());
        drill.measured().ifPresent(line -> out.println("for 'liveset timings --measured': " + line));
        return drill.hasPassed() ? ExitCode.OK : ExitCode.SOFTWARE;
    }
}
