package dev.liveset.quorum.membership;

/**
 * The domains that another host last published. Its heartbeat domain is the set of hosts that it hears, and its
 * statefile domain is the set of hosts that it sees writing.
 *
 * @param heardHbdomain its heartbeat domain according to its last heartbeat
 * @param heardSfdomain its statefile domain according to its last heartbeat
 * @param readHbdomain its heartbeat domain according to its section
 * @param readSfdomain its statefile domain according to its section
 */
public record SeenHost(long heardHbdomain, long heardSfdomain, long readHbdomain, long readSfdomain) {}
