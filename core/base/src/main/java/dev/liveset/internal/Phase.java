package dev.liveset.internal;

/**
 * The step of the membership protocol that a host has reached. The host publishes its phase in its heartbeats and in
 * the statefile. The eight phases whose names start with {@code FH} are the steps of fault handling, in which the hosts
 * agree on who survives a failure; see <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. A phase is stored and
 * sent as its ordinal.
 */
public enum Phase {
    STARTING,
    STARTED,
    ABORTED,
    FHREADY,
    FH1,
    FH1DONE,
    FH2,
    FH2DONE,
    FH3,
    FH3DONE,
    FH4,
    FH4DONE;

    private static final Phase[] BY_NUMBER = values();

    /**
     * Returns the phase with the given number.
     *
     * @throws IndexOutOfBoundsException if no phase has that number
     */
    public static Phase of(int number) {
        return BY_NUMBER[number];
    }

    /** Returns whether a phase with the given number exists. */
    public static boolean isValid(int number) {
        return number >= 0 && number < BY_NUMBER.length;
    }
}
