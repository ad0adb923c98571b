package dev.liveset.codec.formats;

import dev.liveset.Reason;
import dev.liveset.recovery.table.PoolCommand;

/**
 * A pool command that is being forwarded to the master, or the master's answer. The incarnation and number identify the
 * command permanently, so it is carried out at most once, however often it arrives.
 *
 * @param from the sender's host index
 * @param to the recipient's host index
 * @param incarnation the incarnation of the host that issued the command
 * @param number the command's number within that incarnation, starting at 1
 * @param ticket in a command, the latest ticket from the recipient; in an answer, a new ticket
 * @param order the command; null in an answer
 * @param state the command's outcome; null in a command
 * @param sentence the explanation in an answer; may be empty
 * @param reason the reason or the warning in an answer
 * @param unchangedIn see {@code CommandResult.unchanged}, or 0
 */
public record OrderMessage(
        int from,
        int to,
        long incarnation,
        long number,
        OrderTicket ticket,
        PoolCommand order,
        State state,
        String sentence,
        Reason reason,
        long unchangedIn) {
    /** The outcome of a forwarded command. The ordinal is the number sent in the datagram. */
    public enum State {
        /** The command was carried out, and its effect is durable. */
        DONE,
        /** The recipient is not the master. It has not carried out the command and never will under this number. */
        NOT_MASTER,
        /** The command cannot be carried out. The message says why. */
        REFUSED,
        /** The recipient started the command but cannot tell whether it will take effect. */
        UNKNOWN,
        /** The recipient has started the command and will answer later. */
        UNDER_WAY,
        /** The recipient has not started the command, because its ticket was missing or had expired. */
        NEEDS_TICKET
    }

    /** Creates a message that carries a command. */
    public static OrderMessage order(
            int from, int to, long incarnation, long number, OrderTicket ticket, PoolCommand order) {
        return new OrderMessage(from, to, incarnation, number, ticket, order, null, "", Reason.NONE, 0);
    }

    /** Creates the answer to this command. */
    public OrderMessage answer(OrderTicket fresh, State became, String why) {
        return new OrderMessage(to, from, incarnation, number, fresh, null, became, why, Reason.NONE, 0);
    }

    public boolean isOrder() {
        return order != null;
    }
}
