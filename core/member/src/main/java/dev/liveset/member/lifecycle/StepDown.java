package dev.liveset.member.lifecycle;

import dev.liveset.recovery.CommandResult;

/** Lets another host become master, while this one stays in the pool and may be elected again later. */
public final class StepDown implements Procedure {
    public static final CommandResult NO_SUCCESSOR =
            CommandResult.refused("No other host has taken over as master. Check the pool's problems.");

    private enum Progress {
        MASTER,
        YIELDED,
        /** The host competes again, and the outcome is known. */
        OVER
    }

    private Progress progress = Progress.MASTER;
    private long sinceNanos;
    private Step outcome;

    public StepDown(long nowNanos) {
        sinceNanos = nowNanos;
    }

    @Override
    public Goal goal() {
        return Goal.NOTHING;
    }

    @Override
    public Step next(Situation now, Step last, CommandResult answer) {
        return switch (progress) {
            case MASTER -> begin(now, last, answer);
            case YIELDED -> awaitSuccessor(now, last == Step.Plain.CHECK_SUCCESSOR && answer.equals(CommandResult.OK));
            case OVER -> outcome;
        };
    }

    private Step begin(Situation now, Step last, CommandResult answer) {
        if (!now.stage().isInPool() || now.status().master() != now.self()) {
            return Step.done();
        } else if (now.isAlone()) {
            return Step.refused("No other host is in the liveset, so this one stays master.");
        }
        // An election needs every member, so during a fault the pool would be left without a master.
        if (last != Step.Plain.CHECK_MOMENT) {
            return Step.Plain.CHECK_MOMENT;
        } else if (!answer.equals(CommandResult.OK)) {
            return now.nowNanos() - sinceNanos < now.electionNanos() ? last : Step.refused(answer);
        }
        progress = Progress.YIELDED;
        sinceNanos = now.nowNanos();
        // The agent competes again by itself if this procedure is held up.
        return new Step.YieldMaster(2 * now.electionNanos());
    }

    private Step awaitSuccessor(Situation now, boolean canAct) {
        if (!now.stage().isInPool()) {
            return Step.done(); // The agent has ended, and its mastership with it.
        } else if (!canAct && now.nowNanos() - sinceNanos < now.electionNanos()) {
            return Step.Plain.CHECK_SUCCESSOR;
        }
        int master = now.status().master();
        progress = Progress.OVER;
        outcome = master >= 0 && master != now.self() ? Step.done() : Step.refused(NO_SUCCESSOR);
        return Step.Plain.RECLAIM_MASTER;
    }
}
