package dev.liveset.agent.step;

import dev.liveset.LivesetException.Code;
import dev.liveset.internal.PoolState;
import dev.liveset.internal.RuleBranch;

/**
 * Makes an online host leave without a command. This happens when the pool is declared invalid, or when an offline tool
 * sets this host's excluded flag (PROTOCOL.md §6, <i>Leaving</i>). The host leaves once no VM can be running on it.
 * Until then it stays armed, and warns once for each cause.
 *
 * <p>It never leaves during a round. Its peers would consider it lost, which could make another host lose the round
 * while that host still has VMs.
 */
final class ForcedLeave {
    /** Why the host leaves: a code for programs, and messages for the operator. */
    enum Order {
        INVALID(
                RuleBranch.LEAVES_INVALID_POOL,
                Code.INVALID_POOL_STATE,
                "The pool was declared invalid, so this host stopped.",
                "The pool was declared invalid, which tells Liveset to stop on every host. It stops here once this host's protected VMs are shut down."),
        EXCLUDED(
                RuleBranch.LEAVES_EXCLUDED,
                Code.EXCLUDED_SET_WHILE_RUNNING,
                "This host was excluded while it ran (the statefile marks it as out of the pool), so it stopped; start it again if it should rejoin.",
                "This host was excluded on the statefile while it runs, but protected VMs run on it;"
                        + " it stops once they are moved or shut down.");

        final RuleBranch reason;
        final Code code;
        final String whenLeft;
        final String whileItWaits;

        Order(RuleBranch reason, Code code, String whenLeft, String whileItWaits) {
            this.reason = reason;
            this.code = code;
            this.whenLeft = whenLeft;
            this.whileItWaits = whileItWaits;
        }
    }

    private final RecoveryLink link;
    private boolean excluded;
    private Order warned;

    ForcedLeave(RecoveryLink link) {
        this.link = link;
    }

    /** Called when a read shows that an offline tool has set the excluded flag in this host's section. */
    void onExcludedByAnother() {
        excluded = true;
    }

    /** Whether the host must leave as soon as it can. */
    boolean isGiven(PoolState poolState) {
        return excluded || poolState == PoolState.INVALID;
    }

    /**
     * Returns the reason to leave now. Returns null if there is none, VMs may be running here, or a round is in
     * progress.
     */
    Order toLeave(PoolState poolState, boolean claimsNothing, boolean inRound) {
        if (!isGiven(poolState)) {
            return null;
        }
        Order order = poolState == PoolState.INVALID ? Order.INVALID : Order.EXCLUDED;
        if (claimsNothing) {
            return inRound ? null : order;
        }
        if (warned != order) {
            warned = order;
            link.warn(order.whileItWaits);
        }
        return null;
    }
}
