package dev.liveset.runtime;

import dev.liveset.LivesetException;
import dev.liveset.fencing.Verdict;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Why a member has ended, or one of its agents. */
@NullMarked
public sealed interface HostEnd {
    /**
     * The agent stopped with its watchdog disarmed, because the start failed or the host left the pool cleanly.
     *
     * @param code the error code, or null after a clean leave
     * @param sentence a message for the operator
     */
    record Stopped(LivesetException.@Nullable Code code, String sentence) implements HostEnd {}

    /**
     * The host would have fenced itself, but it is in shadow mode (a trial mode without a watchdog). The agent has
     * stopped, but the machine was not reset and its VMs keep running. You can start a new member in its place.
     *
     * @param verdict the reason, or null if the agent failed because of a bug
     * @param sentence the reason, as a message for the operator
     */
    record WouldHaveFenced(@Nullable Verdict verdict, String sentence) implements HostEnd {}

    /**
     * The host fenced itself, but the reset has not ended this process yet. The watchdog is still running and is no
     * longer being fed.
     *
     * @param verdict the reason, or null if the agent failed because of a bug
     * @param sentence the reason, as a message for the operator
     */
    record Fenced(@Nullable Verdict verdict, String sentence) implements HostEnd {}
}
