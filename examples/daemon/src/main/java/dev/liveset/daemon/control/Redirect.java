package dev.liveset.daemon.control;

/** The wording of the replies that send a command to another host's machine. */
public final class Redirect {
    /** Ends every such reply. The command line of 0.8.0 looks for this exact text. */
    public static final String MARKER = ", or say by --reach how to get there.";

    private Redirect() {}
}
