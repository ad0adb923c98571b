package dev.liveset.sim.xhad;

import java.util.function.Consumer;

/**
 * The daemon's interface to its machine. Every callback runs later on the single simulated thread, never during the
 * call. Callbacks wait while the process is paused, and are dropped once the daemon is gone.
 */
public interface XhadMachine {
    /** Returns the machine's monotonic clock, in milliseconds. */
    long millis();

    /** Runs the action after the delay. */
    void after(long millis, Runnable what);

    /** Returns a random number from -500 to 500. */
    int jitterMillis();

    /** Sends the datagram to every other configured host. */
    void send(byte[] datagram);

    /** Reads from the statefile; the answer is null after an error, and may never come. */
    void read(long offset, int length, Consumer<byte[]> done);

    /** Writes to the statefile; the answer is whether it succeeded, and may never come. */
    void write(long offset, byte[] bytes, Consumer<Boolean> done);

    /** Feeds the watchdog of the heartbeat loop. */
    void feedHeartbeat(int seconds);

    /** Feeds the watchdog of the statefile loop. */
    void feedStatefile(int seconds);

    /** The host fences itself; the daemon is gone when this returns. */
    void fence(String why);

    /** Ends the daemon and closes its watchdogs. The daemon is gone when this returns. */
    void end(String why);

    /** Crashes the daemon, leaving its watchdogs running. The daemon is gone when this returns. */
    void crash(String why);

    /** Called when the daemon has published its state, which can be read from {@link Xhad}. */
    void shown();
}
