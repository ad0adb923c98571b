package dev.liveset.daemon.watchdog;

import dev.liveset.io.HardwareWatchdogConfig;
import dev.liveset.io.WatchdogDoubt;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Option;

/** The options that supply the proof of a hardware watchdog, or accept one that is not fully proven. */
public final class WatchdogOptions {
    @Option(
            names = "--watchdog-proof",
            paramLabel = "FILE",
            description = "The record of the watchdog's fire drill (liveset watchdog drill).")
    private Path proof;

    /** The former name of {@code --watchdog-proof}. */
    @Option(names = "--drill-record", hidden = true)
    void drillRecord(Path file) {
        proof = file;
    }

    @Option(
            names = "--accept",
            paramLabel = "DOUBT",
            split = ",",
            description = "Arm the watchdog despite these findings: ROUNDED, UNDRILLED, DRILL_FAILED,"
                    + " DRILL_LATE, OTHER_DRILL or XEN_SOFTDOG.")
    private List<WatchdogDoubt> accepted = List.of();

    @Option(
            names = "--pretimeout",
            paramLabel = "S",
            description = "Have the driver raise its alarm this many seconds before the reset, if it supports that.")
    private int pretimeoutSeconds;

    /** Whether any of these options was given. They only apply to a hardware watchdog. */
    public boolean given() {
        return proof != null || !accepted.isEmpty() || pretimeoutSeconds != 0;
    }

    /** Returns the configuration for the watchdog at this device. */
    public HardwareWatchdogConfig config(Path device) {
        HardwareWatchdogConfig config = HardwareWatchdogConfig.at(device)
                .accepting(accepted.toArray(WatchdogDoubt[]::new))
                .withPretimeout(Duration.ofSeconds(pretimeoutSeconds));
        return proof == null ? config : config.provenBy(proof);
    }
}
