package dev.liveset.member.lifecycle;

import dev.liveset.agent.ReplacementRule.Occasion;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;

/** Ends a member. The host leaves the pool and disarms its watchdog only if no VM may be running on it. */
public final class LeaveProcedure implements Procedure {
    private static final long LIMIT_NANOS = 30 * SECOND;
    /** How long to wait for a quiet moment. A process that closes its member is about to exit in any case. */
    private static final long QUIET_NANOS = 25 * SECOND;

    private final long begunNanos;
    private final boolean mayHandOver;
    private final long quietNanos;

    /** @param mayHandOver whether a host with VMs leaves them to the next process, instead of refusing */
    public LeaveProcedure(long nowNanos, boolean mayHandOver) {
        this(nowNanos, mayHandOver, QUIET_NANOS);
    }

    /** Hands over without waiting for a quiet moment, because an attempt to suspend has waited already. */
    public static LeaveProcedure atOnce(long nowNanos) {
        return new LeaveProcedure(nowNanos, true, 0);
    }

    private LeaveProcedure(long nowNanos, boolean mayHandOver, long quietNanos) {
        this.quietNanos = quietNanos;
        begunNanos = nowNanos;
        this.mayHandOver = mayHandOver;
    }

    @Override
    public Goal goal() {
        return Goal.END;
    }

    @Override
    public boolean isMetBy(Ending ending) {
        return mayHandOver || ending == Ending.LEFT;
    }

    @Override
    public Step next(Situation now, Step last, CommandResult answer) {
        Situation.Stage stage = now.stage();
        long spentNanos = now.nowNanos() - begunNanos;
        if (stage == Situation.Stage.ENDED) {
            return Step.done();
        } else if (stage.isBlind() && spentNanos < BLIND_NANOS && !(mayHandOver && stage.hasNoAgent())) {
            return Step.Plain.WAIT;
        } else if (stage.hasNoAgent()) {
            return Step.Plain.END;
        } else if (spentNanos >= LIMIT_NANOS) {
            return answer.status() == Status.REFUSED
                    ? Step.refused("The host could not stop in time, and is still in the pool. " + answer.sentence())
                    : Step.unknown("The host has not stopped in time, but may still do so. Check its access to the"
                            + " statefile.");
        } else if (stage == Situation.Stage.PARKED) {
            return new Step.HandOver(Occasion.NEEDED); // It has nothing to disarm, and no goodbye to write.
        }
        // Only the agent can tell whether VMs may run here that it has not read yet.
        boolean mustStay = last instanceof Step.Leave && answer.status() == Status.REFUSED;
        if (mayHaveVms(now) || mustStay && stage == Situation.Stage.LEARNING) {
            boolean canWait = stage == Situation.Stage.ONLINE && spentNanos < quietNanos;
            // A VM that is stopping may be gone by the agent's next tick, and the host must then leave instead.
            boolean isBusy =
                    canWait && now.status().claims().stream().anyMatch(claim -> claim.state() != ClaimState.RUNNING);
            Step handOver = isBusy ? Step.Plain.WAIT : new Step.HandOver(canWait ? Occasion.PLANNED : Occasion.NEEDED);
            return mayHandOver ? handOver : Step.refused(VMS_RUN);
        } else if (mustStay && stage.isInPool() && !mayHandOver) {
            return Step.refused(answer.sentence());
        }
        return new Step.Leave(LIMIT_NANOS - spentNanos);
    }

    static boolean mayHaveVms(Situation now) {
        return now.stage().isInPool()
                ? !now.status().claims().isEmpty() || now.schedulerHasVms()
                : now.stage() == Situation.Stage.SWITCHING;
    }
}
