package dev.liveset.member.lifecycle;

import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import dev.liveset.recovery.PoolCommand;

/**
 * Lets this host join again. Ending its maintenance needs a master, and there may be none until this host has started,
 * so each new agent gets the command until the table has the change.
 */
public final class Rejoin implements Procedure {
    private boolean isLetIn;

    @Override
    public Goal goal() {
        return Goal.COME_BACK;
    }

    @Override
    public boolean wantsStoredIntent() {
        return isLetIn;
    }

    @Override
    public Step next(Situation now, Step last, CommandResult answer) {
        boolean isDone = answer.status() == Status.DONE;
        if (now.stage() == Situation.Stage.ENDED) {
            return Step.refused("The member has ended; start a new one.");
        } else if (!isLetIn) {
            isLetIn = true;
            return Step.Plain.LET_IN;
        } else if (last == Step.Plain.LET_IN && !isDone) {
            return new Step.Finish(answer);
        } else if (last instanceof Step.Order && isDone || !isKeptOut(now)) {
            return Step.done();
        }
        return now.stage().hasNoAgent() || now.status() == null
                ? Step.Plain.WAIT
                : new Step.Order(PoolCommand.hostOn(now.self()), SECOND);
    }

    /** The master clears the reboot flag by itself once the host has left. An agent that is leaving must end first. */
    private static boolean isKeptOut(Situation now) {
        return now.stored() == null
                || now.stage() == Situation.Stage.SWITCHING
                || now.stored().isInMaintenance(now.self())
                || now.stored().isRebooting(now.self()) && now.stage().isInPool();
    }
}
