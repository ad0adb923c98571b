package dev.liveset.member;

import org.jspecify.annotations.NullMarked;

/** Whether a {@link PoolClient} reaches its pool. Later releases may add states. */
@NullMarked
public enum ConnectionState {
    /** No request has ended yet. */
    UNTRIED,
    /** A host has answered the latest request. */
    CONNECTED,
    /** The latest request found no host that answers. The client keeps trying. */
    UNREACHABLE,
    /** The client was closed. */
    CLOSED
}
