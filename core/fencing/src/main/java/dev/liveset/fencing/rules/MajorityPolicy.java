package dev.liveset.fencing.rules;

import dev.liveset.HostSet;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.fencing.SurvivalFacts;
import dev.liveset.fencing.VerdictCode;

/**
 * Lets a host survive if it hears more than half of the pool, including itself, with or without the statefile. Exactly
 * half is enough for a host that has the statefile and wins by survival rule 1. A pool therefore survives an even
 * split, and a pool of two survives the loss of one host. Members that are too few for a majority outlive a storage
 * outage by survival rule 2. <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a> proves that two sides never both
 * survive.
 */
public final class MajorityPolicy implements FencingPolicy {
    @Override
    public Decision decide(SurvivalFacts facts) {
        if (!HostSet.contains(facts.hbd(), facts.self())) {
            return Decision.FENCE_SELF; // This host was dropped when the views were merged.
        }
        int pool = HostSet.size(facts.configuredHosts());
        int heard = HostSet.size(facts.hbd() & facts.configuredHosts());
        boolean statefile = HostSet.contains(facts.sfd(), facts.self());
        boolean half = 2 * (heard + HostSet.size(facts.gone() & facts.configuredHosts())) >= pool;
        boolean survives = 2 * heard > pool || statefile && half && facts.rule1();
        if (survives) {
            return Decision.SURVIVE_BY_MAJORITY;
        }
        // Hosts that are out may leave too few members for a majority.
        return facts.rule2() ? Decision.SURVIVE_BY_RULE2 : Decision.FENCE_SELF;
    }

    @Override
    public VerdictCode reason(SurvivalFacts facts) {
        if (HostSet.contains(facts.sfd(), facts.self())) {
            return VerdictCode.NETWORK_LOST;
        }
        boolean heard = HostSet.without(facts.hbd(), facts.self()) != 0;
        return heard ? VerdictCode.STATEFILE_LOST : VerdictCode.BOTH_LOST;
    }
}
