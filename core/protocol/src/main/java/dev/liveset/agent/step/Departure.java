package dev.liveset.agent.step;

import dev.liveset.LivesetException.Code;
import dev.liveset.Timings;
import dev.liveset.agent.watchdog.Arming;
import dev.liveset.answers.Refusal;
import dev.liveset.answers.Why;
import dev.liveset.recovery.CommandResult;
import java.util.List;

/**
 * Ends the agent without a fence: after a failed start, on a clean leave, or when it loses a round while disarmed. The
 * first two disarm the watchdog. A leave first waits until the manifest durably says that the host is not armed (E7),
 * and then sets the excluded flag in its final write.
 */
final class Departure {
    private enum Stage {
        DISARMING,
        SAYING_GOODBYE
    }

    private static final String LOST_DISARMED =
            "This host lost contact with the pool while its watchdog was disarmed, so it stopped without a reset;"
                    + " see what still runs on it before you start it again.";
    private static final String LOST_WITHOUT_HA =
            "This host lost contact with the pool while HA was off, so Liveset stopped here without a reset. The VMs keep running. Start Liveset again.";

    static final Why OVERDUE = Refusal.DISARM_OVERDUE.of();
    static final String SUSPENDED =
            "Liveset is suspended on this host. The VMs keep running, and Liveset manages them again when it next starts here.";
    static final Why UNSTOPPABLE =
            Why.other("The watchdog cannot be stopped, so the host stays in the pool. Check whether its"
                    + " driver was loaded with nowayout.");
    static final Why VM_ARRIVED =
            Why.other("A VM was moved to this host before it had left, so it stays; move the VM away and try again.");

    private final Timings timings;
    private final Arming arming;
    private final List<Effect> effects;
    private Stage stage = Stage.DISARMING;
    private boolean clean;

    private Code code;
    private String sentence = "";
    private long commandId = -1;
    private long sinceNanos = Long.MIN_VALUE;
    private long goodbyeNanos;
    /** When the leave is called off if the watchdog still runs; null for never. */
    private Long untilNanos;

    Departure(Timings timings, Arming arming, List<Effect> effects) {
        this.timings = timings;
        this.arming = arming;
        this.effects = effects;
    }

    /** Ends a failed start. The host has claimed nothing and has never been published as armed. */
    void giveUp(Code failure, String why) {
        clean = false;
        code = failure;
        sentence = why.isEmpty() ? failure.sentence() : why;
    }

    /** Starts a clean leave, once no VM runs here. {@code why} is null if the operator asked for it. */
    void leave(Code why, String words) {
        clean = true;
        untilNanos = null;
        code = why;
        sentence = words;
    }

    void endWith(String words) {
        sentence = words;
    }

    /** Sets the command to answer when the departure is complete. */
    void answers(long id) {
        commandId = id;
    }

    void limit(Long nanos) {
        untilNanos = nanos;
    }

    boolean isOverdue(long nowNanos) {
        return untilNanos != null && nowNanos - untilNanos >= 0;
    }

    /** Cancels the leave before the watchdog is disarmed. */
    void callOff(Why why) {
        if (commandId >= 0) {
            effects.add(new Effect.AnswerCommand(commandId, CommandResult.refused(why)));
            commandId = -1;
        }
        sinceNanos = Long.MIN_VALUE;
    }

    /** Whether this is a clean leave, during which the host stays visible to its peers until the end. */
    boolean isClean() {
        return clean;
    }

    /** Whether this host's section must now have the excluded flag. */
    boolean saysGoodbye() {
        return stage == Stage.SAYING_GOODBYE;
    }

    /**
     * Stops the agent without a reset and drops the earlier effects of this step. This host has lost a round while
     * disarmed, so no other host relies on its reset.
     */
    void stepAside() {
        effects.clear();
        effects.add(
                arming.doesWithout()
                        ? new Effect.Stopped(Code.INVALID_LOCALHOST_STATE, LOST_DISARMED)
                        : new Effect.Stopped(Code.CANNOT_JOIN_EXISTING_LIVESET, LOST_WITHOUT_HA));
    }

    /** Continues the departure. Returns whether the agent has ended. */
    boolean advance(long nowNanos, boolean durablyDisarmed) {
        if (stage == Stage.SAYING_GOODBYE) {
            // The last write is optional, because the watchdog is off and the manifest says so.
            return nowNanos - goodbyeNanos > timings.statefileTimeoutNanos() && end();
        }
        sinceNanos = sinceNanos == Long.MIN_VALUE ? nowNanos : sinceNanos;
        boolean isLate = arming.off() && nowNanos - sinceNanos > timings.statefileTimeoutNanos();
        if (clean && !durablyDisarmed && !isLate) {
            return false;
        }
        if (!arming.off()) {
            arming.disarm(effects);
            return false;
        }
        arming.deadMan().disarm(); // The switch keeps running while HA is off.
        stage = Stage.SAYING_GOODBYE;
        goodbyeNanos = nowNanos;
        return !clean && end();
    }

    /** Called when a write of this host's section has completed. Returns whether it was the final write. */
    boolean onSectionWritten(boolean saidExcluded) {
        return stage == Stage.SAYING_GOODBYE && saidExcluded && end();
    }

    private boolean end() {
        if (commandId >= 0) {
            effects.add(new Effect.AnswerCommand(commandId, CommandResult.OK));
        }
        effects.add(new Effect.Stopped(code, sentence));
        return true;
    }
}
