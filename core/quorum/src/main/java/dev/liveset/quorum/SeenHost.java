package dev.liveset.quorum;

import dev.liveset.Internal;

/**
 * The domains that another host last published. Its heartbeat domain is the set of hosts that it hears, and its
 * statefile domain is the set of hosts that it sees writing.
 *
 * @param heardHbdomain its heartbeat domain according to its last heartbeat
 * @param heardSfdomain its statefile domain according to its last heartbeat
 * @param readHbdomain its heartbeat domain according to its section
 * @param readSfdomain its statefile domain according to its section
 * @hidden
 */
@Internal
public record SeenHost(long heardHbdomain, long heardSfdomain, long readHbdomain, long readSfdomain) {}
