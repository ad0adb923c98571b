package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.internal.RuleBranch;
import dev.liveset.internal.RuleTally;
import dev.liveset.quorum.membership.SurvivalRules.Rule1;

/** Receives the branch that each rule of the quorum and the agent took, so that a simulation can measure coverage. */
public final class QuorumRules {
    /** The instance that real hosts use. It counts nothing. */
    public static final QuorumRules OURS = new QuorumRules(null);

    private final RuleTally tally;

    private QuorumRules(RuleTally tally) {
        this.tally = tally;
    }

    /** Returns an instance that counts branches in the given tally. */
    public QuorumRules countedIn(RuleTally branches) {
        return new QuorumRules(branches);
    }

    /** Counts a branch that a rule took. Does nothing if the branch is null. */
    public void hit(RuleBranch branch) {
        if (tally != null && branch != null) {
            tally.hit(branch);
        }
    }

    void hitRule1(SurvivalView view, Rule1 found) {
        hit(found.branch);
        if (tally != null && found != Rule1.HEARS_ALL && found != Rule1.NOT_IN_OWN_RESULT) {
            hit(ScoreMargins.ofBestPartition(view));
        }
    }

    void hitMergeWithout(long lostStatefile) {
        for (int i = HostSet.size(lostStatefile); i > 0; i--) {
            hit(RuleBranch.MERGE_DROPS_LOST_STATEFILE);
        }
    }

    void hitMergedAway(SurvivalView view, long hosts, int lowest) {
        if (tally != null) {
            hit(ScoreMargins.ofLowestScore(view, hosts, lowest));
        }
    }
}
