package dev.liveset.agent.step;

import dev.liveset.LivesetException.Code;
import dev.liveset.agent.watchdog.Arming;
import dev.liveset.answers.Why;
import dev.liveset.fencing.Evidence;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.internal.RuleBranch;

/** Holds the agent's {@link AgentState}. Every way of ending the agent goes through this class. */
final class Lifecycle {
    private final AgentParts parts;
    private final Arming arming;
    private final Departure departure;
    private AgentState state = AgentState.READING;

    Lifecycle(AgentParts parts) {
        this.parts = parts;
        arming = parts.arming;
        departure = new Departure(parts.config.pool().timings(), arming, parts.effects);
    }

    AgentState state() {
        return state;
    }

    boolean is(AgentState stage) {
        return state == stage;
    }

    /** Moves to the next stage of a successful start. */
    void enter(AgentState next) {
        state = next;
    }

    /** Whether the start has failed. The only remaining task is then to disarm the watchdog. */
    boolean hasFailed() {
        return state == AgentState.DEPARTING && !departure.isClean();
    }

    /** Whether the host sends heartbeats. It keeps sending them until a clean leave is complete. */
    boolean showsItself() {
        return state == AgentState.RUNNING
                || state == AgentState.DEPARTING
                        && (departure.isClean() || parts.quorum.saidGoodbye(parts.config.self()));
    }

    /** Fails the start. If the sentence is empty, the code's default sentence is used. */
    void giveUp(Code code, String sentence) {
        departure.giveUp(code, sentence);
        parts.link.view.suspends = false;
        state = AgentState.DEPARTING;
    }

    /** Starts a clean leave. The code is null if the operator asked for it. */
    void leave(Code code, String sentence) {
        departure.leave(code, sentence);
        parts.link.view.suspends = false;
        state = AgentState.DEPARTING;
    }

    /** Starts the leave that an operator asked for. A member stays if it is still armed at the deadline, if there is one. */
    void leaveBy(Long untilNanos) {
        boolean canStay = state == AgentState.RUNNING && parts.quorum.online();
        leave(null, "");
        departure.limit(canStay ? untilNanos : null);
    }

    /** Starts a leave after which the VMs keep running. The host stays if it is still armed at the deadline. */
    void suspendBy(long untilNanos) {
        leaveBy(untilNanos);
        departure.endWith(Departure.SUSPENDED);
        parts.link.view.suspends = true;
    }

    /** Called when the watchdog could not be stopped. */
    void onUnstoppable() {
        if (parts.link.view.suspends && parts.quorum.online()) {
            stay(Departure.UNSTOPPABLE);
        }
    }

    private void stay(Why why) {
        departure.callOff(why);
        parts.link.view.suspends = false;
        parts.publisher.setExcluded(false);
        state = AgentState.RUNNING;
    }

    /** Sets the command to answer once the host has left. */
    void answerAtTheEnd(long commandId) {
        departure.answers(commandId);
    }

    /** Continues a departure. */
    RuleBranch depart(long nowNanos) {
        boolean hasVms = parts.recovery.hostsPoolVms() && !parts.link.view.suspends;
        if (departure.isClean() && arming.armed() && (hasVms || departure.isOverdue(nowNanos))) {
            stay(departure.isOverdue(nowNanos) ? Departure.OVERDUE : Departure.VM_ARRIVED);
            return RuleBranch.LEAVE_CALLED_OFF;
        }
        // A host that has not announced itself has no goodbye to write.
        boolean isUnseen = !parts.statefile.writes();
        endIf(departure.advance(nowNanos, mayEnd(isUnseen)));
        if (isUnseen) {
            onSectionWritten(true);
        } else if (departure.saysGoodbye()) {
            parts.publisher.setExcluded(true);
            parts.quorum.sayGoodbye();
        }
        return null;
    }

    /** Whether the statefile says all that the pool must know once this agent is gone. */
    private boolean mayEnd(boolean isUnseen) {
        if (isUnseen && !parts.recovery.readyToJoin()) {
            // The agent has claimed nothing yet. But the pool would restart a VM that was started here at boot.
            return !parts.recovery.hasUnrecordedVms();
        }
        return parts.recovery.durablyDisarmed() && parts.proof.mayDisarm();
    }

    /** Called when a write of this host's section has completed. {@code saidExcluded} is the flag that it contained. */
    void onSectionWritten(boolean saidExcluded) {
        endIf(state == AgentState.DEPARTING && departure.onSectionWritten(saidExcluded));
    }

    private void endIf(boolean isOver) {
        state = isOver ? AgentState.ENDED : state;
    }

    void fence(long nowNanos, VerdictCode code, Evidence first) {
        if (arming.rests()) {
            departure.stepAside();
        } else {
            parts.selfFencing.fence(nowNanos, code, first);
        }
        state = AgentState.ENDED;
    }

    /** Ends the agent because of a bug, and drops the effects of this step. While HA is off, the machine keeps running. */
    void fail(long nowNanos, Evidence bug) {
        fence(nowNanos, VerdictCode.AGENT_FAILED, bug);
        if (arming.rests()) {
            parts.effects.clear();
            parts.effects.add(new Effect.Stopped(
                    Code.INVALID_LOCALHOST_STATE,
                    "The agent failed: " + bug.subject() + " " + bug.fact() + ". Please report this as a bug."));
        }
    }

    /**
     * Fences this host at another host's request. Does nothing if the notice is null, the operator has disarmed this
     * host, or it has left.
     */
    void obey(long nowNanos, Evidence notice) {
        if (notice != null && !arming.doesWithout() && !departure.saysGoodbye()) {
            fence(nowNanos, VerdictCode.FENCE_REQUESTED, notice);
        }
    }

    /** Called when the quorum has decided that this host does not survive. */
    RuleBranch lose(long nowNanos) {
        state = AgentState.ENDED;
        if (arming.doesWithout() || arming.rests()) {
            departure.stepAside();
            return RuleBranch.LOSER_STEPS_ASIDE_DISARMED;
        }
        parts.selfFencing.fenceByQuorum(nowNanos, parts.quorum);
        return null;
    }

    /** Called when the watchdog's deadline has passed before this step. */
    void standStill(long nowNanos, long lastStepNanos) {
        if (arming.runs()) {
            parts.selfFencing.standStill(nowNanos, lastStepNanos, arming.deadMan());
        } else {
            departure.stepAside();
        }
        state = AgentState.ENDED;
    }
}
