package dev.liveset.agent;

import dev.liveset.Internal;
import dev.liveset.recovery.CommandPacket;
import dev.liveset.recovery.Probe;
import dev.liveset.statefile.BootRecord;

/**
 * A message to the agent. {@link Event} is released and cannot get new subtypes, so newer messages cross
 * {@link HostAgent#step} and are recorded inside an older event. Only the methods here know which.
 *
 * @hidden
 */
@Internal
public interface Input {
    /**
     * An authenticated command or answer has arrived from another host.
     *
     * @hidden
     */
    @Internal
    record Forwarded(CommandPacket packet) implements Input {}

    /**
     * An {@link Output.RunProbe} has ended.
     *
     * @hidden
     */
    @Internal
    record Probed(long callId, Probe.Result result) implements Input {}

    /**
     * The application's scheduler has dealt with the VMs of a fenced incarnation.
     *
     * @hidden
     */
    @Internal
    record LossHandled(BootRecord fenced) implements Input {}

    /**
     * Returns the request to leave the pool with the VMs running. It is the only event with both a command and a change.
     *
     * @param untilNanos when to give up if the watchdog is still running
     */
    static Event suspension(long commandId, long untilNanos) {
        return new Event.CommandGiven(
                commandId, new Command.Leave(false), untilNanos, null, new ChangeInput.YieldMaster(commandId, 0));
    }

    /** Whether the event is a {@link #suspension}. */
    static boolean isSuspension(Event.CommandGiven given) {
        return given.command() != null && given.change() != null;
    }

    /** Returns the message that an event carries, which is usually the event itself. */
    static Input of(Event event) {
        if (event instanceof Event.CommandGiven given && given.command() == null) {
            return given.change() != null ? given.change() : new Forwarded(given.packet());
        } else if (event instanceof Event.HealthChecked checked && checked.probed() != null) {
            return new Probed(checked.callId(), checked.probed());
        } else if (event instanceof Event.VmStarted started && started.fenced() != null) {
            return new LossHandled(started.fenced());
        }
        return event;
    }

    /** The inverse of {@link #of}. */
    static Event toEvent(Input input) {
        if (input instanceof Event event) {
            return event;
        } else if (input instanceof Forwarded forwarded) {
            return new Event.CommandGiven(forwarded.packet());
        } else if (input instanceof Probed probed) {
            return new Event.HealthChecked(probed.callId(), probed.result());
        } else if (input instanceof LossHandled handled) {
            return new Event.VmStarted(handled.fenced());
        }
        return new Event.CommandGiven((ChangeInput) input);
    }
}
