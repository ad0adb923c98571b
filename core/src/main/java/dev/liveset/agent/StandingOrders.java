package dev.liveset.agent;

import dev.liveset.LivesetException.Code;
import dev.liveset.PoolState;
import dev.liveset.RuleBranch;
import dev.liveset.quorum.QuorumRules;

/**
 * What makes an online host leave without a command: the pool was declared invalid, or an offline tool has set this
 * host's excluded flag (HOSTS.md, <i>Leaving</i>). The host leaves once no VM may run here. Until then it
 * stays armed and warns, once for each order.
 *
 * <p>It does not leave during a round. The others would take it for lost, and another host that stays because of its
 * VMs could lose the round by that.
 */
final class StandingOrders {
    private static final String INVALID = "The pool was declared invalid, so this host stopped.";
    private static final String INVALID_WAITS =
            "The pool was declared invalid, but protected VMs run on this host; it stops once they are shut down.";
    private static final String EXCLUDED =
            "This host was excluded while it ran, so it stopped;" + " start it again if it is to take part.";
    private static final String EXCLUDED_WAITS =
            "This host was excluded on the heartbeat disk while it runs, but protected VMs run on it;"
                    + " it stops once they are moved or shut down.";

    private final RecoveryLink link;
    private final QuorumRules rules;
    private boolean excluded;
    private Code warned;

    StandingOrders(RecoveryLink link, QuorumRules rules) {
        this.link = link;
        this.rules = rules;
    }

    /** A read shows that an offline tool has set the excluded flag in the own section. */
    void onExcludedByAnother() {
        excluded = true;
    }

    /** Whether the host is to leave as soon as it can. */
    boolean isGiven(PoolState poolState) {
        return excluded || poolState == PoolState.INVALID;
    }

    /** The order to leave now, or null: there is none, or VMs may run here, or a round is under way. */
    Code toLeave(PoolState poolState, boolean claimsNothing, boolean inRound) {
        boolean invalid = poolState == PoolState.INVALID;
        if (!isGiven(poolState)) {
            return null;
        }
        Code order = invalid ? Code.INVALID_POOL_STATE : Code.EXCLUDED_SET_WHILE_RUNNING;
        if (claimsNothing && inRound) {
            return null;
        }
        if (claimsNothing) {
            rules.hit(invalid ? RuleBranch.LEAVES_INVALID_POOL : RuleBranch.LEAVES_EXCLUDED);
            return order;
        }
        if (warned != order) {
            warned = order;
            link.warn(invalid ? INVALID_WAITS : EXCLUDED_WAITS);
        }
        return null;
    }

    static String sentence(Code order) {
        return order == Code.INVALID_POOL_STATE ? INVALID : EXCLUDED;
    }
}
