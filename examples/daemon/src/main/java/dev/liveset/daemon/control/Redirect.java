package dev.liveset.daemon.control;

/**
 * Builds the replies that send a command to another host's machine. The client recognizes them by {@link #MARKER}.
 */
public final class Redirect {
    /** Ends every such reply. Clients of other versions look for this exact text. */
    public static final String MARKER = ", or say by --reach how to get there.";

    private Redirect() {}
}
