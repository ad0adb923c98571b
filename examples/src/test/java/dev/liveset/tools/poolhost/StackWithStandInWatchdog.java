package dev.liveset.tools.poolhost;

import dev.liveset.fencing.Watchdog;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Runs the cluster stack with a watchdog that only records its state, in the file that is named as the device. */
final class StackWithStandInWatchdog implements Watchdog {
    private final Path record;

    private StackWithStandInWatchdog(Path record) {
        this.record = record;
    }

    public static void main(String[] arguments) {
        System.exit(ClusterStack.run(config -> new StackWithStandInWatchdog(config.device()), arguments));
    }

    @Override
    public long arm(long timeoutNanos) {
        write("armed");
        return timeoutNanos;
    }

    @Override
    public void feed(long deadlineNanos) {
        // There is no timer. The test kills the daemon when the machine is lost.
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

    private void write(String state) {
        try {
            Files.writeString(record, state);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
