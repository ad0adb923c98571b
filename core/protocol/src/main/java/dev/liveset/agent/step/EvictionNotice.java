package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.fencing.Evidence;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.membership.QuorumRules;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;

/**
 * Detects that a peer requires this host to fence itself. The peer may send a fence request, or may have removed this
 * host already. In interop pools, the state that an xhad publishes also counts.
 */
final class EvictionNotice {
    private final PoolConfig pool;
    private final int self;
    private final QuorumView quorum;
    private final QuorumRules rules;
    private final MembershipEvidence heard;
    private final MembershipEvidence read;
    /** When a read first found this host online. */
    private long onlineNanos = Long.MAX_VALUE;

    EvictionNotice(AgentConfig config, QuorumView quorum, QuorumRules rules) {
        this.rules = rules;
        this.pool = config.pool();
        this.self = config.self();
        this.quorum = quorum;
        heard = new MembershipEvidence(self);
        read = new MembershipEvidence(self);
    }

    /**
     * Checks a packet for an eviction. A fence request counts if its sender is in its own liveset and no longer
     * proposes this host (PROTOCOL.md §2, fence request).
     *
     * <p>Two survivors that ask each other to fence both keep running; otherwise one fault would take down both.
     * Liveset never removes a running host, and the next round decides with fresh views. An xhad removes hosts by its
     * own clock, so its request is obeyed even in that case.
     *
     * @return the notice, or null if there is none
     */
    Evidence byPacket(HeartbeatMessage beat) {
        return notice(judge(beat), beat.hostIndex);
    }

    private RuleBranch judge(HeartbeatMessage beat) {
        int sender = beat.hostIndex;
        // Under the majority policy, a host with the statefile does not obey a host without it.
        boolean blind = pool.policy() == PoolConfig.Policy.MAJORITY && beat.sfdomain == 0 && quorum.statefileAccess();
        boolean listens = quorum.online() && !blind;
        if (listens && heard.hasRemoved(sender, beat.incarnation, beat.currentLiveset)) {
            return RuleBranch.REMOVED_AND_STILL_ALIVE;
        }
        if (!beat.fenceRequest) {
            return null;
        }
        boolean meant = HostSet.contains(beat.currentLiveset, sender) && !HostSet.contains(beat.proposedLiveset, self);
        boolean mutual = HostSet.contains(quorum.currentLiveset(), sender)
                && !HostSet.contains(quorum.proposedLiveset(), sender)
                && beat.trailer;
        if (!meant) {
            return RuleBranch.FENCE_REQUEST_NOT_MEANT;
        }
        return mutual ? RuleBranch.FENCE_REQUEST_MUTUAL : listens ? RuleBranch.FENCE_REQUEST_MEANT : null;
    }

    /**
     * Checks the sections for an eviction. An xhad that has survived a round waits for a fixed time. It then treats
     * every host that it does not propose as dead, whatever it has seen in the meantime. Its fence request may be lost,
     * but its section is still visible. If both sides have survived, this host therefore yields (XHAD.md,
     * <i>Yielding</i>).
     *
     * <p>This host also yields if an xhad that it cannot hear runs a liveset without it. That xhad formed its liveset
     * from stale observations, and nothing else resolves two livesets on one statefile.
     *
     * @return the notice from a section that changed in this read, or null if there is none
     */
    Evidence bySection(long nowNanos, StatefileSnapshot snapshot) {
        if (pool.mode() != PoolConfig.Mode.INTEROP) {
            return removedInSection(nowNanos, snapshot);
        }
        if (!quorum.online()) {
            return null;
        }
        for (int host = 0; host < pool.hostCount(); host++) {
            boolean moved = host != self && quorum.movedNanos(host) == nowNanos;
            if (!moved || !snapshot.status[host].usable() || snapshot.section[host].trailer) {
                continue;
            }
            if (evicts(snapshot.section[host], host)) {
                return new Evidence(
                        pool.host(host).name(), "has written to the statefile that this host should leave the liveset");
            }
            if (isRival(snapshot.section[host], host)) {
                return new Evidence(pool.host(host).name(), "runs a liveset without this host, which does not hear it");
            }
        }
        return null;
    }

    /**
     * Ignores a read that started before this host was online, because its livesets may include this host's previous
     * incarnation.
     */
    private Evidence removedInSection(long nowNanos, StatefileSnapshot snapshot) {
        onlineNanos = quorum.online() ? Math.min(onlineNanos, nowNanos) : Long.MAX_VALUE;
        if (snapshot.beganNanos < onlineNanos) {
            return null;
        }
        for (int host = 0; host < pool.hostCount(); host++) {
            HostSection section = snapshot.section[host];
            boolean shown = host != self && snapshot.status[host].usable() && quorum.isNewest(host, section);
            if (shown && read.hasRemoved(host, section.incarnation, section.currentLiveset)) {
                return notice(RuleBranch.REMOVED_AND_STILL_ALIVE, host);
            }
        }
        return null;
    }

    /** Returns the evidence if the decision requires this host to fence itself, or else null. */
    private Evidence notice(RuleBranch decision, int host) {
        rules.hit(decision);
        if (decision == RuleBranch.FENCE_REQUEST_MEANT) {
            return new Evidence(pool.host(host).name(), "asked for it and no longer wants this host in the liveset");
        }
        if (decision == RuleBranch.REMOVED_AND_STILL_ALIVE) {
            return new Evidence(
                    pool.host(host).name(),
                    "has removed this host from its liveset, as it does with a host that was silent for its whole watchdog timeout");
        }
        return null;
    }

    private boolean evicts(HostSection section, int host) {
        boolean judged = section.phase >= Phase.FH3.ordinal() && section.phase <= Phase.FH4DONE.ordinal();
        return judged
                && HostSet.contains(section.currentLiveset, host)
                && HostSet.contains(quorum.currentLiveset(), host)
                && !HostSet.contains(section.proposedLiveset, self);
    }

    private boolean isRival(HostSection section, int host) {
        return !section.starting
                && HostSet.contains(section.currentLiveset, host)
                && !HostSet.contains(section.currentLiveset, self)
                && !HostSet.contains(quorum.currentLiveset() | quorum.hbdomain(), host);
    }
}
