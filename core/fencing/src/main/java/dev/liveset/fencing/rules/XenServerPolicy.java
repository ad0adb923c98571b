package dev.liveset.fencing.rules;

import dev.liveset.HostSet;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.fencing.SurvivalFacts;
import dev.liveset.fencing.VerdictCode;

/**
 * The default policy, which follows XenServer. A host survives if it is in the best partition (survival rule 1) or if
 * no host has the statefile (survival rule 2). Otherwise it fences itself.
 */
public final class XenServerPolicy implements FencingPolicy {
    @Override
    public Decision decide(SurvivalFacts facts) {
        if (facts.rule1()) {
            return Decision.SURVIVE_BY_RULE1;
        }
        return facts.rule2() ? Decision.SURVIVE_BY_RULE2 : Decision.FENCE_SELF;
    }

    @Override
    public VerdictCode reason(SurvivalFacts facts) {
        boolean statefile = HostSet.contains(facts.sfd(), facts.self());
        boolean heard = HostSet.without(facts.hbd(), facts.self()) != 0;
        if (facts.sr2()) {
            return VerdictCode.RULE2_BROKEN;
        }
        if (!statefile) {
            return heard || facts.liveset() == HostSet.of(facts.self())
                    ? VerdictCode.STATEFILE_LOST
                    : VerdictCode.BOTH_LOST;
        }
        return VerdictCode.NETWORK_LOST;
    }
}
