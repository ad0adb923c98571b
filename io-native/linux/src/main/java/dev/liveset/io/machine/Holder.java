package dev.liveset.io.machine;

/**
 * A separate process that also keeps a watchdog device open. If the last process closes the device without stopping the
 * timer, the kernel feeds the watchdog once more. With a holder, the death of this process is not the last close.
 */
public interface Holder {
    /** Explains why the holder could still die together with this process; empty if it cannot. */
    String weakness();

    /** Blocks until the holder has exited, for whatever reason. */
    void awaitEnd();

    /** Kills the holder. Its files are closed on return. */
    void end();
}
