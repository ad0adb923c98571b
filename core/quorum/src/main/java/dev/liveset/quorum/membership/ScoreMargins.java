package dev.liveset.quorum.membership;

import static dev.liveset.quorum.membership.SurvivalRules.partitionScore;
import static dev.liveset.quorum.membership.SurvivalRules.sees;

import dev.liveset.HostSet;
import dev.liveset.internal.RuleBranch;

/**
 * Finds which component of a survival score decided the result. It affects no decision; simulations use it to show that
 * every component sometimes matters.
 */
final class ScoreMargins {
    private ScoreMargins() {}

    /** Returns what makes the best partition better than the next best, or null if there is no other. */
    static RuleBranch ofBestPartition(SurvivalView view) {
        int best = SurvivalRules.bestPartition(view);
        long winners = best < 0 ? 0 : sees(view, best);
        int next = -1;
        for (long rest = view.sfd(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            boolean other = sees(view, host) != winners;
            if (other && (next < 0 || partitionScore(view, host) > partitionScore(view, next))) {
                next = host;
            }
        }
        if (best < 0 || next < 0) {
            return null;
        }
        if (partitionScore(view, best) / 256 == partitionScore(view, next) / 256) {
            return RuleBranch.RULE_1_TIE_BY_INDEX;
        }
        boolean isLarger = HostSet.size(winners) > HostSet.size(sees(view, next));
        return isLarger ? RuleBranch.RULE_1_BY_SIZE : RuleBranch.RULE_1_BY_WEIGHT;
    }

    /** Returns the first score component in which the host dropped by the merge differs from the next lowest host. */
    static RuleBranch ofLowestScore(SurvivalView view, long hosts, int lowest) {
        long score = ViewMerge.score(view, lowest);
        long next = Long.MAX_VALUE;
        for (long rest = HostSet.without(hosts, lowest); rest != 0; rest &= rest - 1) {
            next = Math.min(next, ViewMerge.score(view, HostSet.lowest(rest)));
        }
        if (score == next) {
            return RuleBranch.MERGE_REMOVES_BY_INDEX;
        }
        if (score / 256 == next / 256) {
            return RuleBranch.MERGE_REMOVES_BY_LOWEST_INDEX_HEARD;
        }
        return score / 65_536 == next / 65_536 ? RuleBranch.MERGE_REMOVES_BY_SIZE : RuleBranch.MERGE_REMOVES_BY_WEIGHT;
    }
}
