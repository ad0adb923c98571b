package dev.liveset.member.lifecycle;

import dev.liveset.agent.ReplacementRule.Occasion;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;

/**
 * Ends a member for any length of time, while its VMs keep running without a watchdog. It prefers a moment without a
 * fault and without a VM that starts, stops or moves. A refusal leaves the host as it was.
 */
public final class Suspension implements Procedure {
    private static final long QUIET_NANOS = 10 * SECOND;
    private static final long LIMIT_NANOS = 20 * SECOND;
    /** The manifest says "not armed" for this long at most, if the watchdog cannot be disarmed after all. */
    private static final long DISARM_NANOS = 10 * SECOND;

    private final long begunNanos;
    private final boolean leavesIfEmpty;
    /** Whether the agent was asked to suspend, and has not refused. */
    private boolean mayTakeEffect;

    public Suspension(long nowNanos) {
        this(nowNanos, false);
    }

    private Suspension(long nowNanos, boolean leavesIfEmpty) {
        begunNanos = nowNanos;
        this.leavesIfEmpty = leavesIfEmpty;
    }

    /** Lets a host without VMs leave instead, which opens no problem. */
    public static Suspension unlessEmpty(long nowNanos) {
        return new Suspension(nowNanos, true);
    }

    @Override
    public Goal goal() {
        return Goal.END;
    }

    @Override
    public boolean isMetBy(Ending ending) {
        return leavesIfEmpty || ending == Ending.LEFT || ending == Ending.SUSPENDED;
    }

    @Override
    public Step next(Situation now, Step last, CommandResult answer) {
        Situation.Stage stage = now.stage();
        long spentNanos = now.nowNanos() - begunNanos;
        boolean isBusy = answer.equals(CommandResult.POOL_BUSY);
        mayTakeEffect = last instanceof Step.Suspend ? answer.status() != Status.REFUSED : mayTakeEffect;
        if (stage == Situation.Stage.ENDED) {
            return last instanceof Step.Suspend && answer.status() != Status.DONE
                    ? Step.unknown("The member has ended before the host was suspended.")
                    : Step.done();
        } else if (last instanceof Step.Suspend && answer.status() == Status.REFUSED && !isBusy && stage.isInPool()) {
            return Step.refused(answer.sentence());
        } else if (stage.hasNoAgent() && !stage.isBlind()) {
            return Step.Plain.END;
        } else if (spentNanos >= LIMIT_NANOS) {
            return mayTakeEffect
                    ? Step.unknown("The host has not stopped in time, but may still do so.")
                    : Step.refused("The host cannot record its suspension, so it stays in the pool. Try again when it"
                            + " is online and the pool has no problems.");
        } else if (stage == Situation.Stage.PARKED) {
            return new Step.HandOver(Occasion.NEEDED);
        } else if (stage == Situation.Stage.STARTING) {
            // The pool has never relied on this watchdog, and the next member finds the VMs as this one did.
            return new Step.Suspend(DISARM_NANOS);
        } else if (stage != Situation.Stage.ONLINE) {
            return Step.Plain.WAIT;
        } else if (leavesIfEmpty && !LeaveProcedure.mayHaveVms(now) && !(last instanceof Step.Leave)) {
            return new Step.Leave(disarmNanos(now));
        }
        boolean isQuiet = last == Step.Plain.CHECK_MOMENT && answer.status() == Status.DONE;
        return isQuiet || spentNanos >= QUIET_NANOS ? new Step.Suspend(disarmNanos(now)) : Step.Plain.CHECK_MOMENT;
    }

    private static long disarmNanos(Situation now) {
        return Math.max(DISARM_NANOS, now.pool().timings().statefileTimeoutNanos());
    }
}
