package dev.liveset.runtime.disk;

import java.util.function.BooleanSupplier;

/** The time, threads and mounts that a host's disks get from its machine, which may be simulated. */
public interface DiskMachine {
    /** Returns the time on the watchdog's clock, {@link System#nanoTime}. */
    long nanoTime();

    /** Runs the task in the background, with a pause after each run, until it returns false. */
    void repeat(String name, long pauseMillis, BooleanSupplier task);

    DiskThread diskThread(String name);

    /** Returns a value that changes when a file system is mounted. It does not block. */
    Object mounts();
}
