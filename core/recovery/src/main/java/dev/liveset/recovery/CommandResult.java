package dev.liveset.recovery;

import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.answers.Refusal;
import dev.liveset.answers.Why;
import dev.liveset.internal.Internal;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The result of a command from an operator or from your application. Immutable. */
@NullMarked
public final class CommandResult {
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

    private final Status status;
    private final String sentence;

    /** The reason, or on success the warning. */
    private final Reason code;

    private final @Nullable Refusal refusal;
    private final long unchangedIn;
    /** An agent's results have none, and a recording could not hold it. */
    private final transient @Nullable Throwable cause;

    /** Creates a result without a particular reason or warning. */
    public CommandResult(Status status, String sentence) {
        this(status, status == Status.DONE ? Reason.NONE : Reason.OTHER, sentence);
    }

    /** @param code the {@link #reason}, or for {@code DONE} the {@link #warning} or {@code NONE} */
    public CommandResult(Status status, Reason code, String sentence) {
        this(status, code, sentence, null, 0, null);
    }

    private CommandResult(
            Status status,
            Reason code,
            String sentence,
            @Nullable Refusal refusal,
            long unchangedIn,
            @Nullable Throwable cause) {
        this.status = status;
        this.code = switch (status) {
            case DONE -> code;
            case NOT_MASTER -> Reason.BUSY;
            case REFUSED, UNKNOWN -> code == Reason.NONE ? Reason.OTHER : code;
        };
        this.sentence = sentence;
        this.refusal = refusal;
        this.unchangedIn = unchangedIn;
        this.cause = cause;
    }

    /** Returns a refusal without a particular reason. */
    public static CommandResult refused(String sentence) {
        return new CommandResult(Status.REFUSED, sentence);
    }

    /** @hidden */
    @Internal
    @SuppressWarnings("exports")
    public static CommandResult refused(Why why) {
        return new CommandResult(Status.REFUSED, why.reason(), why.sentence(), why.refusal(), 0, null);
    }

    /** Returns the result of a call that has failed. This is the reverse of {@link #orThrow}. */
    public static CommandResult of(LivesetException failure) {
        return new CommandResult(
                failure.isOutcomeUnknown() ? Status.UNKNOWN : Status.REFUSED,
                failure.reason(),
                String.valueOf(failure.getMessage()),
                null,
                0,
                failure.getCause());
    }

    /**
     * Returns the success of a command that has changed nothing. It equals {@link #OK}.
     *
     * @param table the sequence of a durable table that is as the command wants it
     * @hidden
     */
    @Internal
    public static CommandResult unchanged(long table) {
        return new CommandResult(Status.DONE, Reason.NONE, "", null, table, null);
    }

    public Status status() {
        return status;
    }

    /** Returns a message that explains the outcome or says what to do. On success it is usually empty. */
    public String sentence() {
        return sentence;
    }

    /** Returns why the command was not carried out, or not yet. It is {@code NONE} exactly if the status is {@code DONE}. */
    public Reason reason() {
        return status == Status.DONE ? Reason.NONE : code;
    }

    /** Returns what the sentence of a success warns of, such as {@code BREAKS_FAILOVER_PLAN}. */
    public Optional<Reason> warning() {
        return status == Status.DONE && code != Reason.NONE ? Optional.of(code) : Optional.empty();
    }

    /** Returns the exception behind the result. For {@code UNREACHABLE}, the transport's is that one or among its causes. */
    public Optional<Throwable> cause() {
        return Optional.ofNullable(cause);
    }

    /**
     * Returns the table of an {@link #unchanged} result, or 0.
     *
     * @hidden
     */
    @Internal
    public long unchangedIn() {
        return unchangedIn;
    }

    /**
     * Whether this is the given refusal, however it is worded. Of another host's refusals, only {@code POOL_BUSY} is known.
     *
     * @hidden
     */
    @Internal
    @SuppressWarnings("exports")
    public boolean is(Refusal kind) {
        return refusal == kind;
    }

    /** Returns this result in other words. */
    public CommandResult withSentence(String other) {
        return new CommandResult(status, code, other, refusal, unchangedIn, cause);
    }

    /** Returns this result with another status, for an operation in which the command was only one step. */
    public CommandResult withStatus(Status other) {
        return new CommandResult(other, code, sentence, null, 0, cause);
    }

    /**
     * Returns this result if it is {@code DONE}.
     *
     * @throws LivesetException otherwise, with this result's sentence, {@link #reason} and {@link #cause}. For
     *     {@code UNKNOWN}, its {@linkplain LivesetException#isOutcomeUnknown outcome is unknown}.
     */
    public CommandResult orThrow() {
        if (status == Status.DONE) {
            return this;
        }
        throw status == Status.UNKNOWN
                ? LivesetException.outcomeUnknown(code, sentence, cause)
                : LivesetException.refused(code, sentence, cause);
    }

    /** Two results are equal if they have the same status and sentence. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CommandResult result && status == result.status && sentence.equals(result.sentence);
    }

    @Override
    public int hashCode() {
        return Objects.hash(status, sentence);
    }

    @Override
    public String toString() {
        return "CommandResult[status=" + status + ", sentence=" + sentence + "]";
    }
}
