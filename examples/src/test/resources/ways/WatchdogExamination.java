package dev.liveset.io.machine;

import dev.liveset.io.HardwareWatchdogConfig;
import dev.liveset.io.probe.WatchdogProof;
import java.time.Duration;
import java.util.List;

/** Precedes the real class on the class path, so that {@code pool create} opens no device. */
public final class WatchdogExamination {
    public WatchdogExamination(HardwareWatchdogConfig config) {}

    public WatchdogProof examine(Duration timeout) {
        return new WatchdogProof("stand-in", List.of(), List.of(), List.of());
    }
}
