package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.fencing.Evidence;
import dev.liveset.fencing.PowerReport;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.membership.RendezvousQuorum;
import java.util.List;

/**
 * Asks the optional {@link dev.liveset.fencing.PowerFencer} about hosts that are waiting to be removed. Each host has
 * at most one open request, and requests are at least one deadline apart. Late answers and answers about an earlier
 * incarnation are ignored. A removal never waits for an answer.
 */
final class PowerFencing {
    private final PoolConfig pool;
    private final long deadlineNanos;
    private final RendezvousQuorum quorum;
    private final List<Effect> effects;
    private final long[] askedNanos = new long[HostSet.MAX_HOSTS];
    /** For each host: the latest request, and the incarnation that it refers to. */
    private final long[] callId = new long[HostSet.MAX_HOSTS];

    private final long[] boot = new long[HostSet.MAX_HOSTS];
    /** For each host: the outcome of the latest request, or null before the first request. */
    private final String[] outcome = new String[HostSet.MAX_HOSTS];
    /** Hosts whose latest request is unanswered. */
    private long open;

    private long lastCall;

    PowerFencing(AgentConfig config, RendezvousQuorum quorum, List<Effect> effects) {
        this.pool = config.pool();
        this.deadlineNanos = config.powerDeadlineNanos();
        this.quorum = quorum;
        this.effects = effects;
    }

    /**
     * Sends the requests that are due. {@code armed} is whether this host has an armed watchdog that peers may rely on.
     */
    RuleBranch advance(long nowNanos, boolean armed) {
        if (deadlineNanos == 0 || !armed) {
            return null;
        }
        RuleBranch late = giveUp(nowNanos);
        for (long rest = quorum.mayBeOff() & ~open; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (callId[host] == 0 || nowNanos - askedNanos[host] >= deadlineNanos) {
                ask(nowNanos, host);
            }
        }
        return late;
    }

    private RuleBranch giveUp(long nowNanos) {
        long before = open;
        for (long rest = open; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (nowNanos - askedNanos[host] > deadlineNanos) {
                open = HostSet.without(open, host);
                outcome[host] = "did not answer within " + deadlineNanos / 1_000_000 + " ms";
            }
        }
        return open == before ? null : RuleBranch.POWER_FENCER_LATE;
    }

    private void ask(long nowNanos, int host) {
        open = HostSet.with(open, host);
        callId[host] = ++lastCall;
        boot[host] = quorum.incarnation(host);
        askedNanos[host] = nowNanos;
        outcome[host] = "has not answered";
        effects.add(new Effect.PowerOff(host, lastCall));
    }

    RuleBranch onReported(long nowNanos, Event.PowerReported answer) {
        RuleBranch late = giveUp(nowNanos);
        int host = answer.host();
        if (!HostSet.contains(open, host) || answer.callId() != callId[host]) {
            return late;
        }
        open = HostSet.without(open, host);
        PowerReport report = answer.report();
        outcome[host] = "answered " + report.status() + " after " + (nowNanos - askedNanos[host]) / 1_000_000 + " ms: "
                + report.evidence();
        if (!report.status().isOff()) {
            return RuleBranch.POWER_FENCER_CONFIRMED_NOTHING;
        }
        quorum.onPowerOff(host, boot[host], askedNanos[host], nowNanos);
        return RuleBranch.POWER_FENCER_CONFIRMED;
    }

    /** Returns the power fencer's answer about the host's current incarnation, or null if it was not asked. */
    Evidence evidence(int host) {
        boolean asked = callId[host] != 0 && boot[host] == quorum.incarnation(host);
        return asked ? new Evidence("the power fencer of " + pool.host(host).name(), outcome[host]) : null;
    }
}
