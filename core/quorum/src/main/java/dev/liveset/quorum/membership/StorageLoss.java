package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.membership.SurvivalJudge.Decision;

/**
 * Decides what the loss of the statefile means between rounds (PROTOCOL.md §5, <i>Storage trouble</i>). While all
 * members hear each other, a host of a strict pool asks its policy alone: when all have lost the statefile, and when its
 * own grace has run out. In an interop pool, rule 2 begins in a round and then spreads, as in xhad.
 */
final class StorageLoss {
    private final LivesetState state;
    private final SurvivalJudge judge;
    private final SurvivalView view = new SurvivalView();
    private boolean fenced;

    StorageLoss(LivesetState state, SurvivalJudge judge) {
        this.state = state;
        this.judge = judge;
    }

    /** Whether this host must fence itself. {@link #view} is the reason. */
    boolean fenced() {
        return fenced;
    }

    SurvivalView view() {
        return view;
    }

    /** Called when a member reports that it is under rule 2. */
    RuleBranch onHeardOfMember() {
        if (state.sr2 || !state.online() || state.isStrict()) {
            return null;
        }
        state.sr2 = true;
        return RuleBranch.RULE_2_SPREADS;
    }

    /** Asks the policy if that is due. A round decides by itself whether rule 2 holds. */
    RuleBranch judgeAlone(long nowNanos, boolean inRound) {
        boolean isDue = state.grace.isOver() || !inRound && isLostByAll();
        if (!isDue || !state.isStrict() || !state.online() || state.networkLost) {
            return null;
        }
        ViewAgreement.takeSnapshot(state, view);
        view.sfdomain = HostSet.without(view.sfdomain, state.self);
        view.statefileAccess = false;
        boolean rule2 = SurvivalRules.rule2(view);
        if (rule2 ? inRound : !state.grace.isOver()) {
            return null; // If a host is not accounted for, perhaps only while it joins, the lease sets the limit.
        }
        view.sr2 &= rule2;
        view.lackedNanos = rule2 ? 0 : nowNanos - state.grace.timelyNanos();
        state.grace.renew();
        Decision decision = state.withLeases(judge.judge(view, false, rule2), rule2);
        if (decision == Decision.FENCE) {
            fenced = true;
            return RuleBranch.SURVIVAL_LOST;
        }
        if (rule2 && decision != Decision.MAJORITY) {
            state.sr2 = true;
            return RuleBranch.RULE_2_ENTERED;
        }
        state.withoutStatefile |= rule2 ? state.current : HostSet.of(state.self);
        return null;
    }

    /** Whether every member has lost the statefile, and the policy has not been asked about that yet. */
    private boolean isLostByAll() {
        if (state.sr2 || HostSet.contains(state.sfdomain | state.withoutStatefile, state.self)) {
            return false;
        }
        for (long rest = HostSet.without(state.current, state.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (HostSet.contains(state.seen.heardSfdomain[host], host)) {
                return false;
            }
        }
        return true;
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
     * Rule 2 ends when this host and all hosts that it hears have regained the statefile or are overdue, and all other
     * hosts are out. Unlike in xhad, this host must also see their sections change. Otherwise a host that is merely
     * slower to recover would be lost as soon as rule 2 ends.
     */
    private RuleBranch judgeEnd() {
        boolean isSlow = state.isStrict() && !state.grace.keepsUp();
        if (!state.statefileAccess || !HostSet.contains(state.sfdomain, state.self) || isSlow) {
            return null;
        }
        for (long rest = awaited(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (!HostSet.contains(state.seen.heardSfdomain[host] & state.sfdomain, host)) {
                return RuleBranch.RULE_2_WAITS_FOR_OTHERS;
            }
        }
        // A removed host without a watchdog may still run, but with the statefile its claims protect its VMs again.
        long accounted = state.hbdomain | state.listed() | state.leftBehind(true);
        return HostSet.isSubset(state.counted, accounted) ? RuleBranch.RULE_2_ENDS : null;
    }

    private long awaited() {
        return HostSet.without(state.hbdomain, state.self) & ~(state.isStrict() ? state.grace.overdue() : 0);
    }
}
