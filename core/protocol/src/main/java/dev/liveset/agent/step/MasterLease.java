package dev.liveset.agent.step;

import dev.liveset.agent.watchdog.Arming;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.recovery.table.LivesetOnlyRecovery;
import dev.liveset.recovery.table.VmRecovery;

/**
 * Tells the application whether this host is master, and until when (PROTOCOL.md §5, <i>Acting as master</i>). No
 * decision of the agent depends on it. It also tells the runtime what a planned restart needs to know.
 */
final class MasterLease {
    private final int self;
    private final RendezvousQuorum quorum;
    private final VmRecovery recovery;
    private final Arming arming;
    private final Lifecycle lifecycle;
    private final FateLink out;
    private long endNanos;
    /** A host that an operator has disarmed outlives its deadline, but may have been removed meanwhile. */
    private boolean hasLapsed;
    /** Numbers the masterships in a pool without epochs. */
    private long count = 1;

    MasterLease(AgentParts parts, Lifecycle lifecycle) {
        this.lifecycle = lifecycle;
        self = parts.config.self();
        quorum = parts.quorum;
        recovery = parts.recovery;
        arming = parts.arming;
        out = parts.config.fates();
    }

    /** Call this at the end of every step, so that the answer has changed before any effect tells the other hosts. */
    void publish(long nowNanos) {
        hasLapsed |= arming.doesWithout() && nowNanos >= endNanos;
        endNanos = arming.deadMan().allowedDeadlineNanos(quorum.feedCapNanos());
        if (!hasLapsed && lifecycle.is(AgentState.RUNNING) && quorum.master() == self) {
            out.lead(recovery instanceof LivesetOnlyRecovery ? count : recovery.masterEpoch(), endNanos);
        } else {
            count++;
            out.lead(FateLink.NO_LOCK, endNanos);
        }
        int master = quorum.master();
        out.backAnotherMaster(
                master >= 0 && master != self && quorum.hasShownGrant(master) && recovery.hasPromised(master));
        boolean hasDeadline = lifecycle.is(AgentState.RUNNING) && !arming.doesWithout();
        out.liveUntil(hasDeadline ? arming.deadMan().deadlineNanos() : 0, arming.rests());
    }
}
