package dev.liveset.io;

import dev.liveset.fencing.Watchdog;
import dev.liveset.io.probe.WatchdogFinding;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Precedes the real class on the class path. It opens no device and resets nothing, but records its state. */
public final class HardwareWatchdog implements Watchdog {
    public static HardwareWatchdog of(HardwareWatchdogConfig config) {
        return new HardwareWatchdog();
    }

    public List<WatchdogFinding> findings() {
        return List.of();
    }

    @Override
    public long arm(long timeoutNanos) {
        write("armed");
        return timeoutNanos;
    }

    @Override
    public void feed(long deadlineNanos) {
        // There is no timer.
    }

    @Override
    public long granularityNanos() {
        return 0;
    }

    @Override
    public void disarm() {
        write("disarmed");
    }

    @Override
    public void reset(String reason) {
        write("reset: " + reason);
        Runtime.getRuntime().halt(137);
    }

    @Override
    public boolean guaranteesAllVms() {
        return true;
    }

    @Override
    public void close() {
        // Nothing is open.
    }

    private static void write(String state) {
        try {
            Files.writeString(Path.of("/run/watchdog-state"), state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
