package dev.liveset.runtime.host;

import dev.liveset.LivesetException;
import dev.liveset.agent.step.PoolStatus;

/** The outcome of {@link HostRuntime#start()}. */
public sealed interface StartResult {
    /**
     * The host has joined the liveset.
     *
     * @param status the status at that moment, including whether the watchdog is armed
     */
    record Joined(PoolStatus status) implements StartResult {}

    /**
     * The host did not join the liveset. Its agent has stopped without starting any VM. To retry, build a new
     * {@link HostRuntime}; Liveset does not retry by itself.
     *
     * @param code the error code
     * @param sentence a message for the operator: what happened and what to do
     */
    record StartFailure(LivesetException.Code code, String sentence) implements StartResult {}
}
