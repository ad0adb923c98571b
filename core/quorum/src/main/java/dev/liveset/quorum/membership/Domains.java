package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.internal.RuleBranch;

/**
 * Maintains the heartbeat domain and the statefile domain (PROTOCOL.md §4). The first holds the hosts heard within T1,
 * the second those whose sections changed within T2. A host can enter a domain only between rounds. It can drop out at
 * any time except just after this host was paused, when silence proves nothing.
 */
final class Domains {
    private final LivesetState state;
    private final Sightings seen;

    // The result of the last full check, and how long time alone cannot change it. Most steps need no full check.
    private long settledHbdomain;
    private long settledSfdomain;
    private boolean settledBlock;
    private long settledUntilNanos = Sightings.NEVER;

    // When the latest statefile read started, and up to when reads prove that a section has not changed.
    private long lookNanos = Sightings.NEVER;
    private long shownUntilNanos = Sightings.NEVER;

    Domains(LivesetState state) {
        this.state = state;
        this.seen = state.seen;
    }

    void update(long nowNanos) {
        long absent = state.goodbyes.absent() | state.finalFeeds.ending();
        state.hbdomain &= ~absent;
        state.sfdomain &= ~absent;
        if (!isSettled(nowNanos)) {
            lookAtAll(nowNanos, absent);
            settle(nowNanos);
        }
        if (!HostSet.contains(state.sfdomain, state.self)) {
            state.statefileAccess = false;
        }
    }

    /** Whether the host's section has changed recently enough for it to enter the statefile domain. */
    boolean hasMoved(int host, long nowNanos) {
        return seen.movedNanos[host] > nowNanos - state.timings.statefileTimeoutNanos();
    }

    /**
     * Whether a full check would change nothing. That is the case if, since the last one, there was no read and no
     * packet from outside the domain, and no age has reached its limit.
     */
    private boolean isSettled(long nowNanos) {
        return nowNanos < settledUntilNanos
                && !seen.readSinceLook
                && (seen.heardSinceLook & ~settledHbdomain) == 0
                && state.hbdomain == settledHbdomain
                && state.sfdomain == settledSfdomain
                && state.joinBlock == settledBlock;
    }

    private void settle(long nowNanos) {
        settledHbdomain = state.hbdomain;
        settledSfdomain = state.sfdomain;
        settledBlock = state.joinBlock;
        seen.heardSinceLook = 0;
        seen.readSinceLook = false;
        long until = Long.MAX_VALUE;
        for (long rest = HostSet.without(state.hbdomain, state.self); rest != 0; rest &= rest - 1) {
            until = Math.min(until, seen.heardNanos[HostSet.lowest(rest)] + state.timings.heartbeatTimeoutNanos());
        }
        for (long rest = state.sfdomain; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long untilNanos = host == state.self ? nowNanos : lastLookNanos(nowNanos);
            boolean ages = untilNanos == nowNanos;
            boolean isOver = untilNanos - wroteNanos(host) >= state.timings.statefileTimeoutNanos();
            if (ages || isOver) {
                until = Math.min(until, wroteNanos(host) + state.timings.statefileTimeoutNanos());
            }
        }
        settledUntilNanos = until;
    }

    private void lookAtAll(long nowNanos, long absent) {
        noteLook();
        boolean mayJudge = nowNanos >= state.noJudgementUntilNanos;
        boolean mayEnter = !state.joinBlock;
        updateStatefile(state.self, nowNanos, nowNanos, mayEnter, mayJudge);
        for (int host = 0; host < seen.hostCount; host++) {
            if (host != state.self && !HostSet.contains(absent, host)) {
                long age = nowNanos - seen.heardNanos[host];
                state.hbdomain =
                        judge(state.hbdomain, host, age, state.timings.heartbeatTimeoutNanos(), mayEnter, mayJudge);
                updateStatefile(host, nowNanos, lastLookNanos(nowNanos), mayEnter, mayJudge);
            }
        }
    }

    /** A slow read does not drop other hosts from the domain. A host enters only if its section changed within T2. */
    private void updateStatefile(int host, long nowNanos, long untilNanos, boolean mayEnter, boolean mayJudge) {
        long timeout = state.timings.statefileTimeoutNanos();
        long age = untilNanos - wroteNanos(host);
        state.sfdomain = judge(state.sfdomain, host, age, timeout, mayEnter && hasMoved(host, nowNanos), mayJudge);
    }

    /**
     * Returns when the host's last write was seen. Outside a round, a torn section counts too, because the next write
     * repairs it. During a round, only readable sections count. This host's own writes never count unless they are
     * readable, because its peers must be able to read them.
     */
    private long wroteNanos(int host) {
        boolean tornWillDo = host != state.self && !state.joinBlock;
        return tornWillDo ? Math.max(seen.movedNanos[host], seen.tornNanos[host]) : seen.movedNanos[host];
    }

    /**
     * Records the latest read. The first read after a long gap drops no host, because it may happen to have returned an
     * older write.
     */
    private void noteLook() {
        long newest = seen.observedNanos[state.self];
        if (newest != lookNanos) {
            boolean afterGap = newest - lookNanos > state.timings.statefileTimeoutNanos() / 2;
            shownUntilNanos = afterGap ? lookNanos : newest;
            lookNanos = newest;
        }
    }

    /**
     * Returns the time up to which a peer's section is known to be unchanged: the start of the last read. If this
     * host's reads are slow, it therefore drops itself from the domain, not all its peers. After that, the peers age by
     * the clock.
     */
    private long lastLookNanos(long nowNanos) {
        boolean looking = HostSet.contains(state.sfdomain, state.self);
        return looking ? shownUntilNanos : nowNanos;
    }

    /**
     * Drops a peer from the heartbeat domain if both hosts are in a round and the peer does not hear this host. The
     * link then works in only one direction.
     */
    RuleBranch dropOneWay(int host) {
        boolean isOneWay = state.handlingFault()
                && Sightings.inFaultHandling(seen.heardPhase[host])
                && HostSet.contains(state.hbdomain, host)
                && !HostSet.contains(seen.heardHbdomain[host], state.self);
        if (!isOneWay) {
            return null;
        }
        state.hbdomain = HostSet.without(state.hbdomain, host);
        return RuleBranch.ONE_WAY_LINK_DROPPED;
    }

    /** Returns the domain after checking the given host, whose last packet or write has the given age. */
    private long judge(long domain, int host, long age, long timeout, boolean mayEnter, boolean mayJudge) {
        boolean isIn = HostSet.contains(domain, host);
        if (isIn == (age < timeout)) {
            return domain;
        }
        // After this host has stalled, the decision is delayed by at most the pause budget.
        if (isIn && (mayJudge || age >= timeout + state.timings.pauseBudgetNanos())) {
            return HostSet.without(domain, host);
        }
        RuleBranch entry = mayEnter ? RuleBranch.DOMAIN_ENTERED : RuleBranch.DOMAIN_ENTRY_BLOCKED;
        RuleBranch decision = isIn ? RuleBranch.JUDGEMENT_WAITS_AFTER_OWN_STALL : entry;
        state.rules.hit(decision);
        return decision == RuleBranch.DOMAIN_ENTERED ? HostSet.with(domain, host) : domain;
    }
}
