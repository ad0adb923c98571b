package dev.liveset.codec.formats;

/**
 * Proves that a forwarded command is recent. The host that will carry out the command issues the ticket, and the
 * command brings it back, so only that host's clock is involved.
 *
 * @param incarnation the incarnation of the host that issued the ticket
 * @param nanos the time of issue on that host's clock
 */
public record OrderTicket(long incarnation, long nanos) {
    /** The placeholder in a command that has no ticket yet. */
    public static final OrderTicket NONE = new OrderTicket(0, 0);
}
