package dev.liveset.member;

import org.jspecify.annotations.NullMarked;

/** Where a {@link Member} is in its life. */
@NullMarked
public enum MemberState {
    /** The host is trying to join the pool. {@link Member#problem} says why the last attempt has failed. */
    JOINING,
    /** The host is in the pool. With an armed watchdog, it stays so while the pool's configuration changes. */
    ONLINE,
    /** The host is giving up its VMs, and then leaves the pool. */
    DRAINING,
    /** The host has left, and joins when its process starts again or after {@link Member#rejoin}. */
    OUT_UNTIL_REBOOT,
    /** The host stays out, across reboots too, until {@link Member#rejoin} or {@code hostOn} on another host. */
    IN_MAINTENANCE,
    /** The host is in the pool, and waits for a safe moment to {@linkplain Member#handOver hand over}. */
    HANDING_OVER,
    /** The member has ended, and the next process must take over within the {@link Member#takeoverLimit}. */
    HANDED_OVER,
    /** The member has left the pool, given up or fenced itself; {@link Member#ended} says which. */
    ENDED
}
