package dev.liveset.agent;

import dev.liveset.Internal;
import dev.liveset.recovery.CommandPacket;
import dev.liveset.recovery.Probe;

/**
 * A message from the agent. It relates to {@link Effect} as {@link Input} does to {@link Event}.
 *
 * @hidden
 */
@Internal
public interface Output {
    /**
     * Sends a command or an answer to another host.
     *
     * @hidden
     */
    @Internal
    record Forward(CommandPacket packet) implements Output {}

    /**
     * Runs a probe. The result is an {@link Input.Probed} with the same call id.
     *
     * @hidden
     */
    @Internal
    record RunProbe(long callId, Probe probe) implements Output {}

    /** Returns the message that an effect carries, which is usually the effect itself. */
    static Output of(Effect effect) {
        if (effect instanceof Effect.AnswerCommand answer && answer.result() == null) {
            return answer.change() != null ? answer.change() : new Forward(answer.packet());
        } else if (effect instanceof Effect.CheckHealth check && check.probe() != null) {
            return new RunProbe(check.callId(), check.probe());
        }
        return effect;
    }

    /** The inverse of {@link #of}. */
    static Effect toEffect(Output output) {
        if (output instanceof Effect effect) {
            return effect;
        } else if (output instanceof Forward forward) {
            return new Effect.AnswerCommand(forward.packet());
        } else if (output instanceof RunProbe run) {
            return new Effect.CheckHealth(run.callId(), run.probe());
        }
        return new Effect.AnswerCommand((ChangeAction) output);
    }
}
