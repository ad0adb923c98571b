package dev.liveset.io.machine;

/**
 * An open Linux watchdog device, with one method for each call of the kernel's watchdog API. Opening the device starts
 * its timer. Unless stated otherwise, a method throws {@link dev.liveset.LivesetException} with WATCHDOG_ERROR if the
 * device rejects the call.
 */
public interface WatchdogDevice {
    /** Bits of {@link #options()}. */
    int MAGICCLOSE = 0x0100;

    int PRETIMEOUT = 0x0200;
    int ALARMONLY = 0x0400;
    int KEEPALIVEPING = 0x8000;

    /** Bit of {@link #bootStatus()}: the machine was last reset by this watchdog. */
    int CARDRESET = 0x0020;

    /** The capability bits of the device. */
    int options();

    /** The driver's name for the device. */
    String identity();

    int bootStatus();

    /** The timeout in effect. */
    int timeoutSeconds();

    /**
     * Sets the timeout and restarts the timer. Returns the resulting timeout, or -1 if the device rejects the value.
     */
    int setTimeoutSeconds(int seconds);

    /**
     * Sets the alarm to this long before the reset, or turns it off with 0. Returns the resulting value, or -1 if the
     * device has no alarm.
     */
    int setPretimeoutSeconds(int seconds);

    void keepAlive();

    /** Stops the timer. Returns false if the device does not stop or does not support this call. */
    boolean disable();

    /** Writes the magic character, which makes the next close stop the timer. */
    void writeMagic();

    /**
     * Closes the file. Without {@link #writeMagic}, the timer keeps running, and the kernel feeds it once more unless a
     * holder has the file open.
     */
    void close();

    /** Starts a process that also holds the file open. Throws with the reason on failure. */
    Holder startHolder();

    /** Opens a device, and reports what the system knows about it without opening it. */
    interface Opener {
        /** Opens the device, which starts its timer. Throws if it is missing, is not a watchdog, or is in use. */
        WatchdogDevice open();

        /**
         * Takes over the device from the holder that this host's previous process left behind, without feeding it.
         * Returns null if there is no such holder or the system does not allow it.
         */
        default WatchdogDevice takeUp() {
            return null;
        }

        /** Kills the holders of earlier processes. Call it once this process has its own. */
        default void endFormerHolders() {}

        /** The shortest timeout that the driver accepts; 0 if unknown. */
        default int shortestSeconds() {
            return 0;
        }

        /** The longest timeout that the driver accepts; 0 if unlimited or unknown. */
        default int longestSeconds() {
            return 0;
        }

        /** The kernel module of the device, which has this identity; empty if unknown. */
        default String module(String identity) {
            return "";
        }

        /** Loads a kernel module. A failure shows in {@link #exists}. */
        default void load(String module) {}

        /** Whether this kernel is Xen's dom0, whose guests outlive it. */
        default boolean isDom0() {
            return false;
        }

        /** Whether the device exists. */
        boolean exists();

        /** Describes the file if it is known not to be a watchdog; otherwise returns an empty string. */
        String otherKind();

        /** Whether the driver reports that this watchdog caused the last reset; false if unknown. */
        boolean resetByWatchdog();

        /** Whether the device cannot be stopped once started; false if unknown. */
        boolean nowayout();

        /** Whether the system reports that the timer is stopped; false if unknown. */
        boolean provenStopped();
    }
}
