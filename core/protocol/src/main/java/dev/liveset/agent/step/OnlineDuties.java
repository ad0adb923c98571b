package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.fencing.Evidence;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.roles.QuorumView;

/**
 * The work that an online host does in every step: it leaves when it must, helps to remove lost hosts, and checks its
 * management agent.
 */
final class OnlineDuties {
    private final AgentParts parts;
    private final Lifecycle lifecycle;
    private final QuorumView quorum;
    private final boolean hasPowerFencer;
    private final boolean checksHealth;
    private boolean wasOnline;
    private boolean evacuates;

    OnlineDuties(AgentParts parts, Lifecycle lifecycle) {
        this.parts = parts;
        this.lifecycle = lifecycle;
        quorum = parts.quorum;
        hasPowerFencer = parts.config.powerDeadlineNanos() != 0;
        checksHealth = parts.config.health() != null;
    }

    /** Makes the host leave as soon as its VMs have stopped. */
    void evacuate() {
        parts.recovery.evacuate();
        evacuates = true;
    }

    RuleBranch advance(long nowNanos) {
        if (!wasOnline) {
            wasOnline = true;
            parts.publisher.setExcluded(false);
        }
        if (parts.link.hung() != null) {
            Evidence hangs = new Evidence("the storage of VM " + parts.link.hung(), "hangs here, but works elsewhere");
            lifecycle.fence(nowNanos, VerdictCode.HEALTH_CHECK_FAILED, hangs);
            return null;
        }
        parts.confirmations.passOn();
        if (evacuates || parts.recovery.isDrained() || parts.orders.isGiven(parts.intake.poolState())) {
            RuleBranch reason = leaveIfFree();
            if (lifecycle.is(AgentState.DEPARTING)) {
                return reason;
            }
        }
        RuleBranch ofPower = null;
        if (hasPowerFencer || quorum.inRound()) {
            boolean armed = parts.arming.trustedTimeoutMillis() > 0;
            ofPower = parts.power.advance(nowNanos, armed);
            parts.sectionRepair.advance(nowNanos, armed);
        }
        RuleBranch ofHealth = checksHealth ? checkHealth(nowNanos) : null;
        return ofPower == null ? ofHealth : ofPower;
    }

    private RuleBranch leaveIfFree() {
        boolean claimsNothing = !parts.recovery.hostsPoolVms();
        ForcedLeave.Order order = parts.orders.toLeave(parts.intake.poolState(), claimsNothing, quorum.inRound());
        if (order != null) {
            lifecycle.leave(order.code, order.whenLeft);
            return order.reason;
        }
        if ((evacuates || parts.recovery.isDrained()) && claimsNothing && !quorum.inRound()) {
            lifecycle.leave(null, "");
        }
        return null;
    }

    private RuleBranch checkHealth(long nowNanos) {
        long others = HostSet.without(quorum.currentLiveset() & quorum.hbdomain(), parts.config.self());
        long ill = parts.reporter.ill();
        RuleBranch reason = parts.health.advance(nowNanos, others & ill);
        Evidence unwell = parts.health.toFence(nowNanos, others & ~ill);
        if (unwell != null && parts.arming.armed()) {
            lifecycle.fence(nowNanos, VerdictCode.HEALTH_CHECK_FAILED, unwell);
        }
        return reason;
    }
}
