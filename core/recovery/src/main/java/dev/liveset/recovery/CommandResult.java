package dev.liveset.recovery;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.answers.Refusal;
import org.jspecify.annotations.NullMarked;

/**
 * The result of a command from an operator or from your application.
 *
 * @param status the outcome
 * @param sentence a message that explains the outcome or says what to do. On success it is empty, unless it
 *     warns that the command has broken a target of the pool. Only {@code Member.operations()} gives such warnings.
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
     * The refusal that a command gets while the statefile is unavailable or the hosts are handling a failure. To decide
     * whether to try again, test for the {@link #reason} {@code BUSY}.
     */
    public static final CommandResult POOL_BUSY = refused(Refusal.POOL_BUSY.of());

    /** The refusal that a change of the configuration gets while another is under way.  */
    public static final CommandResult ANOTHER_CHANGE = refused(Refusal.ANOTHER_CHANGE.of());

    /** Returns a result that refuses a command for the given reason. */
    public static CommandResult refused(String sentence) {
        return new CommandResult(Status.REFUSED, sentence);
    }

    /** Returns why the command was not carried out, or not yet. It is {@code NONE} exactly if the status is {@code DONE}. */
    public Reason reason() {
        return switch (status) {
            case DONE -> Reason.NONE;
            case NOT_MASTER -> Reason.BUSY;
            case REFUSED, UNKNOWN -> Refusal.reasonIn(sentence);
        };
    }

    /**
     * Returns this result if it is {@code DONE}.
     *
     * @throws LivesetException otherwise, with this result's sentence and {@link #reason}. For {@code UNKNOWN}, its
     *     {@linkplain LivesetException#isOutcomeUnknown outcome is unknown}.
     */
    public CommandResult orThrow() {
        if (status == Status.DONE) {
            return this;
        }
        throw status == Status.UNKNOWN
                ? LivesetException.outcomeUnknown(sentence)
                : LivesetException.refused(reason(), sentence);
    }
}
