package dev.liveset.quorum.membership;

/** Turns the results of the survival rules into a decision. The agent implements it with the pool's fencing policy. */
@FunctionalInterface
public interface SurvivalJudge {
    /** What a host does after the hosts have agreed on their view of a failure (after the third rendezvous). */
    enum Decision {
        /** The host survives because it is in the best partition (survival rule 1). */
        RULE1,
        /** The host survives without the statefile because all hosts have lost it (survival rule 2). */
        RULE2,
        /** The host survives together with all hosts that it hears, with or without the statefile. */
        MAJORITY,
        /** The host must fence itself. */
        FENCE
    }

    /** Decides whether this host survives, given the merged view and the results of survival rules 1 and 2. */
    Decision judge(SurvivalView view, boolean rule1, boolean rule2);
}
