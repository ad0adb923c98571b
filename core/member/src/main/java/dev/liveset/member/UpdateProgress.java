package dev.liveset.member;

import org.jspecify.annotations.NullMarked;

/**
 * News from a {@link RollingUpdate}.
 *
 * @param turn the host's place among the {@code turns}, from 1
 * @param detail empty when the stage begins, and otherwise a warning or what the update waits for
 */
@NullMarked
public record UpdateProgress(HostView host, int turn, int turns, Stage stage, String detail) {
    /** The stages of a host's turn, in their order. Later releases may add stages. */
    public enum Stage {
        /** Its VMs leave. */
        EMPTYING,
        /** It is in maintenance, and gets its patches. */
        PATCHING,
        /** It reboots, if it needs to. */
        REBOOTING,
        /** It joins the pool, and its VMs come back. */
        RETURNING,
        /** It is back, and is watched for some seconds. */
        CHECKING,
        /** It has passed its checks. */
        DONE
    }

    @Override
    public String toString() {
        return host.name() + " (" + turn + " of " + turns + "): " + (detail.isEmpty() ? stage : detail);
    }
}
