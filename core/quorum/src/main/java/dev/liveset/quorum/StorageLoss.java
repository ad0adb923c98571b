package dev.liveset.quorum;

import dev.liveset.HostSet;
import dev.liveset.RuleBranch;

/**
 * Decides how survival rule 2 spreads and ends between rounds (PROTOCOL.md, <i>Survival rule 2</i>). The rule always
 * begins in a round, through {@link SurvivalRules#rule2}.
 */
final class StorageLoss {
    private final LivesetState state;

    StorageLoss(LivesetState state) {
        this.state = state;
    }

    /** Called when a member reports that it is under rule 2. */
    RuleBranch onHeardOfMember() {
        if (state.sr2 || !state.online()) {
            return null;
        }
        state.sr2 = true;
        return RuleBranch.RULE_2_SPREADS;
    }

    RuleBranch advance(long nowNanos) {
        if (!state.sr2) {
            return null;
        }
        RuleBranch decision = judgeEnd();
        state.sr2 = decision != RuleBranch.RULE_2_ENDS;
        state.ruledNanos = state.sr2 ? nowNanos : state.ruledNanos;
        return decision;
    }

    /**
     * Rule 2 ends when this host and all hosts that it hears have regained the statefile, and all other hosts are out.
     * Unlike in xhad, this host must also see their sections change. Otherwise a host that is merely slower to recover
     * would be lost as soon as rule 2 ends.
     */
    private RuleBranch judgeEnd() {
        if (!state.statefileAccess || !HostSet.contains(state.sfdomain, state.self)) {
            return null;
        }
        for (long rest = HostSet.without(state.hbdomain, state.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (!HostSet.contains(state.seen.heardSfdomain[host] & state.sfdomain, host)) {
                return RuleBranch.RULE_2_WAITS_FOR_OTHERS;
            }
        }
        // A removed host without a watchdog may still run, but with the statefile its claims protect its VMs again.
        long accounted = state.hbdomain | state.listed() | state.leftBehind(true);
        return HostSet.isSubset(state.counted, accounted) ? RuleBranch.RULE_2_ENDS : null;
    }
}
