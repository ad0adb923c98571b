package dev.liveset.member.lifecycle;

import dev.liveset.agent.step.PoolStatus;
import dev.liveset.member.MemberState;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.table.PoolIntent;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A member's state machine: whether an agent may start, what follows when one ends, and the next step of each call that
 * is under way. Pure; {@code Supervisor} and {@code ProcedureRunner} carry out its decisions. Thread-safe.
 */
public final class MemberLifecycle {
    /** How long a new agent may take to read that its host is still in maintenance. */
    private static final long READING_NANOS = 5 * Procedure.SECOND;

    /** Why the member itself starts no agent. Maintenance that the pool table records is left to the agent. */
    public enum Absence {
        NONE,
        UNTIL_REBOOT,
        /** Maintenance that no master could record. It is stored in the state directory. */
        UNTIL_RECALLED
    }

    /** What follows when an agent has stopped, or could not start. */
    public enum Sequel {
        END,
        /** The host is out on purpose, and the member waits for its return. */
        STAY,
        /** The start is tried again, if waiting can help. */
        RETRY
    }

    private enum Presence {
        UNTRIED,
        /** An agent is running or is being replaced, so the watchdog may be armed. */
        ACTIVE,
        FAILED,
        LEFT,
        HANDED_OVER,
        ENDED
    }

    private final boolean outlivesDrain;
    /** The calls that are under way, oldest first, each with its current step. */
    private final Map<Procedure, Step> calls = new LinkedHashMap<>();

    private Presence presence = Presence.UNTRIED;
    private Absence absence = Absence.NONE;
    private Procedure.Ending ending = Procedure.Ending.LEFT;
    /** Whether a recall in the table may be older than the absence. */
    private boolean isRecallStale;

    private boolean isLetIn;
    /** When the last agent ended, if its table had this host in maintenance; otherwise null. */
    private Long parkedNanos;

    /** @param outlivesDrain whether the member also stays after a reboot that was not asked of the member itself */
    public MemberLifecycle(boolean outlivesDrain) {
        this.outlivesDrain = outlivesDrain;
    }

    /** @param agent the stage of the newest agent, which counts only while one is active */
    public synchronized Situation.Stage stage(Situation.Stage agent) {
        return switch (presence) {
            case UNTRIED -> absence == Absence.NONE ? Situation.Stage.UNTRIED : Situation.Stage.IDLE;
            case ACTIVE -> agent;
            case FAILED -> Situation.Stage.IDLE;
            case LEFT -> Situation.Stage.LEFT;
            case HANDED_OVER, ENDED -> Situation.Stage.ENDED;
        };
    }

    /** @param status that of the newest agent, or null */
    public synchronized MemberState state(long nowNanos, Situation.Stage agent, PoolStatus status) {
        Situation.Stage stage = stage(agent);
        if (stage == Situation.Stage.ENDED) {
            return presence == Presence.HANDED_OVER ? MemberState.HANDED_OVER : MemberState.ENDED;
        } else if (stage.isInPool() || stage == Situation.Stage.SWITCHING && status != null) {
            if (pursues(Procedure.Goal.HAND_OVER)) {
                return MemberState.HANDING_OVER;
            }
            boolean drains =
                    pursues(Procedure.Goal.STAY_OUT) || status.table().intent().isDraining(status.host());
            return drains ? MemberState.DRAINING : MemberState.ONLINE;
        } else if (absence == Absence.UNTIL_RECALLED
                || stage == Situation.Stage.PARKED
                || parkedNanos != null && (stage.hasNoAgent() || nowNanos - parkedNanos < READING_NANOS)) {
            return MemberState.IN_MAINTENANCE;
        }
        return absence == Absence.UNTIL_REBOOT ? MemberState.OUT_UNTIL_REBOOT : MemberState.JOINING;
    }

    public synchronized void begin(Procedure call) {
        calls.put(call, Step.Plain.WAIT);
    }

    /** Of two calls that oppose each other, the earlier one ends after its current step, and the later one then begins. */
    public synchronized Step next(Procedure call, Situation now, CommandResult answer) {
        boolean isLater = false;
        for (Procedure other : calls.keySet()) {
            isLater |= other.equals(call);
            if (other.goal().opposes(call.goal())) {
                return isLater ? Step.unknown("A later command for this host has replaced this one.") : Step.Plain.WAIT;
            }
        }
        Step step = call.next(now, calls.get(call), answer);
        if (hasEnded()
                && step instanceof Step.Finish finish
                && finish.result().status() == CommandResult.Status.DONE
                && !call.isMetBy(ending)) {
            step = Step.refused(ending.sentence + " Start a new member first.");
        }
        calls.put(call, step);
        return step;
    }

    /** Called as soon as a step was refused, so that an agent that ends for another reason is replaced as usual. */
    public synchronized void onRefused(Procedure call) {
        calls.computeIfPresent(call, (any, step) -> step instanceof Step.HandOver ? Step.Plain.WAIT : step);
    }

    public synchronized void finish(Procedure call) {
        calls.remove(call);
    }

    private boolean pursues(Procedure.Goal goal) {
        return calls.keySet().stream().anyMatch(call -> call.goal() == goal);
    }

    /** No call holds up the first agent, which may have to feed the watchdog of an earlier process. */
    public synchronized boolean mayStart() {
        return switch (presence) {
            case ACTIVE -> true;
            case UNTRIED -> absence == Absence.NONE;
            case FAILED, LEFT ->
                absence == Absence.NONE
                        && !pursues(Procedure.Goal.END)
                        && calls.keySet().stream()
                                .allMatch(call -> call.goal() != Procedure.Goal.STAY_OUT || call.needsAgent());
            case HANDED_OVER, ENDED -> false;
        };
    }

    /** Records that an agent starts, if it may. */
    public synchronized boolean tryStart() {
        boolean may = mayStart();
        presence = may ? Presence.ACTIVE : presence;
        return may;
    }

    public synchronized boolean isActive() {
        return presence == Presence.ACTIVE;
    }

    /** Whether the member ends with its current agent, even if the pool's configuration has changed. */
    public synchronized boolean handsOver() {
        return calls.values().stream().anyMatch(Step.HandOver.class::isInstance);
    }

    /** @param last the last status of the agent that has stopped; null if none could start */
    public synchronized Sequel onStopped(long nowNanos, boolean isClean, PoolStatus last) {
        if (hasEnded()) {
            return Sequel.END;
        }
        presence = isClean ? Presence.LEFT : Presence.FAILED;
        boolean wasOut = last != null && !last.online();
        parkedNanos = wasOut && last.table().intent().isInMaintenance(last.host()) ? nowNanos : null;
        if (isClean && pursues(Procedure.Goal.END)) {
            boolean suspends = calls.values().stream().anyMatch(Step.Suspend.class::isInstance);
            ending = suspends ? Procedure.Ending.SUSPENDED : ending;
            return Sequel.END;
        } else if (isClean && (pursues(Procedure.Goal.STAY_OUT) || pursues(Procedure.Goal.COME_BACK))) {
            return Sequel.STAY;
        } else if (outlivesDrain && wasOut && last.table().intent().isRebooting(last.host())) {
            stayOut(Absence.UNTIL_REBOOT, false);
        }
        if (absence != Absence.NONE || parkedNanos != null) {
            return Sequel.STAY;
        }
        return isClean ? Sequel.END : Sequel.RETRY;
    }

    /** @param isRecalled whether the table has a recall of this host already */
    public synchronized void stayOut(Absence wanted, boolean isRecalled) {
        absence = absence == Absence.UNTIL_RECALLED ? absence : wanted;
        isRecallStale = isRecalled;
    }

    public synchronized Absence absence() {
        return absence;
    }

    public synchronized void letIn() {
        absence = Absence.NONE;
        parkedNanos = null;
        isLetIn = true;
    }

    /** Whether an operator has called this host back. It may then join even if it has reset itself again and again. */
    public synchronized boolean isLetIn() {
        return isLetIn;
    }

    /** Follows the pool table while the host is out. A newer command there overrides the absence. */
    public synchronized void follow(long nowNanos, PoolIntent intent, int self) {
        isRecallStale &= intent.isRecalled(self);
        if (intent.isRecalled(self) && !isRecallStale) {
            letIn();
        } else if (intent.isInMaintenance(self) && absence != Absence.NONE) {
            absence = Absence.NONE;
            parkedNanos = nowNanos;
        }
    }

    /** Ends the member unless an agent is active. Returns whether it has ended. */
    public synchronized boolean endIfIdle() {
        if (!isActive()) {
            end(false);
        }
        return hasEnded();
    }

    /** Ends a member that has fenced its host, or cannot run an agent any more. */
    public synchronized void fail() {
        ending = isActive() ? Procedure.Ending.FAILED : ending;
        end(false);
    }

    public synchronized void end(boolean isHandedOver) {
        if (!hasEnded()) {
            if (isHandedOver) {
                ending = Procedure.Ending.HANDED_OVER;
            }
            presence = isHandedOver ? Presence.HANDED_OVER : Presence.ENDED;
        }
    }

    private boolean hasEnded() {
        return presence == Presence.ENDED || presence == Presence.HANDED_OVER;
    }
}
