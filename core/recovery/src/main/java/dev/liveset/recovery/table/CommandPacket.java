package dev.liveset.recovery.table;

import dev.liveset.Reason;
import dev.liveset.answers.Refusal;
import dev.liveset.recovery.CommandResult;

/**
 * A pool command on its way to the master, or the master's answer.
 *
 * @param incarnation identifies the agent that issued the command
 * @param number counts that agent's commands from 1; a command is executed at most once under each number
 * @param ticket in a command, the latest ticket from the recipient; in an answer, a new ticket
 * @param command null in an answer
 * @param state null in a command
 * @param sentence the explanation in an answer; may be empty
 * @param reason the reason or the warning in an answer
 * @param unchangedIn see {@code CommandResult.unchanged}, or 0
 * @param isPoolBusy whether the answer is {@link Refusal#POOL_BUSY}
 */
public record CommandPacket(
        int from,
        int to,
        long incarnation,
        long number,
        Ticket ticket,
        PoolCommand command,
        State state,
        String sentence,
        Reason reason,
        long unchangedIn,
        boolean isPoolBusy) {
    /** Proves that a command is recent. It holds the time of issue on the clock of the agent that checks it. */
    public record Ticket(long incarnation, long nanos) {
        public static final Ticket NONE = new Ticket(0, 0);
    }

    /** The answer to a command. Only the last two are not final. The ordinal is the number in the datagram. */
    public enum State {
        DONE,
        /** The recipient has not carried out the command, and never will under this number. */
        NOT_MASTER,
        REFUSED,
        /** The recipient started the command, but cannot tell whether it will take effect. */
        UNKNOWN,
        UNDER_WAY,
        /** The recipient has not started the command, because its ticket was missing or had expired. */
        NEEDS_TICKET
    }

    /** Creates a packet that carries a command. */
    public static CommandPacket of(
            int from, int to, long incarnation, long number, Ticket ticket, PoolCommand command) {
        return new CommandPacket(from, to, incarnation, number, ticket, command, null, "", Reason.NONE, 0, false);
    }

    /** Creates the answer to this command. */
    public CommandPacket answer(Ticket fresh, State outcome, String why) {
        return new CommandPacket(to, from, incarnation, number, fresh, null, outcome, why, Reason.NONE, 0, false);
    }

    /** Creates the final answer to this command. */
    public CommandPacket answer(Ticket fresh, CommandResult result) {
        State outcome = State.valueOf(result.status().name());
        Reason code = result.warning().orElse(result.reason());
        return new CommandPacket(
                to,
                from,
                incarnation,
                number,
                fresh,
                null,
                outcome,
                result.sentence(),
                code,
                result.unchangedIn(),
                result.is(Refusal.POOL_BUSY));
    }

    /** Returns the result in a final answer. */
    public CommandResult result() {
        if (isPoolBusy) {
            return CommandResult.refused(Refusal.POOL_BUSY.of());
        }
        return state == State.DONE && unchangedIn > 0
                ? CommandResult.unchanged(unchangedIn)
                : new CommandResult(CommandResult.Status.valueOf(state.name()), reason, sentence);
    }

    public boolean isCommand() {
        return command != null;
    }
}
