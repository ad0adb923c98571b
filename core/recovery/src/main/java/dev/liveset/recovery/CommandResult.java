package dev.liveset.recovery;

import org.jspecify.annotations.NullMarked;

/**
 * The result of a command from an operator or from your application.
 *
 * @param status the outcome
 * @param sentence a message that explains the outcome or says what to do. On success it is empty, unless it
 *     warns that the command has broken a target of the pool.
 */
@NullMarked
public record CommandResult(Status status, String sentence) {
    /** The outcome of a command. */
    public enum Status {
        /** The command was carried out, and its effect is durable. */
        DONE,
        /** No master accepted the command, so it had no effect. The message says which host to ask. */
        NOT_MASTER,
        /** The command cannot be carried out now. The message says why. */
        REFUSED,
        /**
         * The command may or may not take effect, for example because the master changed or stopped responding. Check
         * the pool's state before you repeat it.
         */
        UNKNOWN
    }

    /** The result of a command that succeeded. */
    public static final CommandResult OK = new CommandResult(Status.DONE, "");

    /**
     * The refusal that a command gets while the statefile is unavailable or the hosts are handling a failure. Compare a
     * result with this one to decide whether to try again.
     */
    public static final CommandResult POOL_BUSY =
            refused("The pool cannot accept commands while it is handling a failure or the statefile is"
                    + " unavailable. Try again in a moment.");

    /** The refusal that a change of the configuration gets while another is under way. Compare as with {@link #POOL_BUSY}. */
    public static final CommandResult ANOTHER_CHANGE = refused("Another change of the pool is under way; try again.");

    /** Returns a result that refuses a command for the given reason. */
    public static CommandResult refused(String sentence) {
        return new CommandResult(Status.REFUSED, sentence);
    }
}
