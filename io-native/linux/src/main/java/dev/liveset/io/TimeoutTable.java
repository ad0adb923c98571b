package dev.liveset.io;

import dev.liveset.io.machine.WatchdogDevice;

/**
 * The timeouts that a watchdog device really supports, in whole seconds. Drivers round the requested value, some of
 * them up, so the values are probed, starting with the longest. Values below a quarter of the longest are skipped,
 * so that probing cannot reset the host.
 */
final class TimeoutTable {
    private final int[] secondsAsked;
    private final int[] secondsRead;
    private final int size;
    private final boolean settable;
    private final int longestTried;

    private TimeoutTable(int[] secondsAsked, int[] secondsRead, int size, boolean settable, int longestTried) {
        this.longestTried = longestTried;
        this.secondsAsked = secondsAsked;
        this.secondsRead = secondsRead;
        this.size = size;
        this.settable = settable;
    }

    /**
     * Probes the timeouts and leaves the device set to the last one. Every device is probed, because some drivers
     * (IPMI) accept timeouts without advertising it. A device that rejects every value keeps its current timeout.
     */
    static TimeoutTable tryOut(WatchdogDevice device, int longestSeconds) {
        int shortestSeconds = shortestTried(longestSeconds);
        int count = longestSeconds - shortestSeconds + 1;
        int[] asked = new int[count];
        int[] read = new int[count];
        int size = 0;
        boolean settable = false;
        for (int seconds = longestSeconds; seconds >= shortestSeconds; seconds--) {
            int got = device.setTimeoutSeconds(seconds);
            settable |= got > 0;
            if (got > 0 && got <= longestSeconds && (size == 0 || got < read[size - 1])) {
                asked[size] = seconds;
                read[size++] = got;
            }
        }
        if (settable) {
            return new TimeoutTable(asked, read, size, true, longestSeconds);
        }
        int only = device.timeoutSeconds();
        return new TimeoutTable(new int[] {only}, new int[] {only}, 1, false, longestSeconds);
    }

    static int shortestTried(int longestSeconds) {
        return Math.max(1, longestSeconds / 4);
    }

    /**
     * The longest device timeout that suits the pool's watchdog timeout. A fixed timeout needs slack, because the
     * device is fed only if that timeout would expire before the deadline.
     */
    int usableSeconds(int poolSeconds) {
        return settable ? poolSeconds : poolSeconds / 4 * 3;
    }

    /**
     * The timeout with which the device would be armed for the pool's watchdog timeout, or -1 if there is none. If the
     * device accepted every second up to one end of the probed range, it is assumed to accept values beyond that end
     * too.
     */
    int expectedSeconds(int poolSeconds) {
        if (settable && size > 0 && secondsRead[0] - secondsRead[size - 1] == size - 1) {
            int shortestTried = shortestTried(longestTried);
            if ((poolSeconds > longestTried && secondsRead[0] == longestTried)
                    || (poolSeconds < shortestTried && secondsRead[size - 1] == shortestTried)) {
                return poolSeconds;
            }
        }
        int index = within(usableSeconds(poolSeconds));
        return index < 0 ? -1 : secondsRead[index];
    }

    /** Whether the device may support this timeout although the table lacks it, because it was not probed. */
    boolean mayLack(long seconds) {
        return settable && seconds > longestTried;
    }

    /** Whether the device's timeout can be set. If not, the table contains only its fixed timeout. */
    boolean isSettable() {
        return settable;
    }

    /** The index of the longest timeout that does not exceed the limit, or -1. */
    int within(long limitSeconds) {
        for (int i = 0; i < size; i++) {
            if (secondsRead[i] <= limitSeconds) {
                return i;
            }
        }
        return -1;
    }

    /** The index of the shortest timeout of at least this length, or else of the longest timeout. */
    int atLeast(long seconds) {
        int index = size - 1;
        while (index > 0 && secondsRead[index] < seconds) {
            index--;
        }
        return index;
    }

    int shortest() {
        return size - 1;
    }

    int secondsAsked(int index) {
        return secondsAsked[index];
    }

    /** The timeout in effect after requesting {@link #secondsAsked}. */
    int secondsRead(int index) {
        return secondsRead[index];
    }
}
