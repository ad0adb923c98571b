package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.internal.RuleBranch;

/**
 * Elects the master: a host is master when every liveset member grants it the lock (PROTOCOL.md §5). This host's grants
 * come from memory, the others' from the statefile. A host starts with every grant set, so that a join does not unseat
 * the current master.
 */
final class MasterLock {
    static final int NOBODY = -1;

    private final LivesetState state;
    private final Sightings seen;
    private final LateGrants late;
    private boolean wanted;
    private boolean request;
    private boolean hurried;
    private long grants = -1L;

    // The inputs from which the holder was computed, so that it is recomputed only when they change.
    private long knownNews = -1;
    private long knownCurrent;
    private long knownGrants;
    private boolean knownRequest;
    private int holder = NOBODY;

    // The state in which the last advance changed nothing. Until that state changes, advancing again has no effect.
    private boolean settled;
    private long settledNews;
    private long settledCurrent;

    MasterLock(LivesetState state, boolean wanted) {
        this.state = state;
        this.seen = state.seen;
        this.late = new LateGrants(state);
        this.wanted = wanted;
    }

    void want(boolean master) {
        wanted = master;
        settled = false;
    }

    /**
     * Takes over the grants of this incarnation's previous agent. That agent's request is treated as withdrawn. A grant
     * stands until its holder's section has been read: granted twice, one request could get a grant after its end.
     */
    void resume(long formerGrants) {
        grants = formerGrants;
        seen.lockRequest |= HostSet.without(formerGrants & state.all, state.self);
        late.onRequestTakenBack();
    }

    boolean isWanted() {
        return wanted;
    }

    boolean request() {
        return request;
    }

    long grants() {
        return grants;
    }

    /** Returns the index of the master as far as this host knows, or -1 if there is none. */
    int holder() {
        if (!state.online()) {
            return NOBODY;
        }
        if (!isKnown()) {
            knownNews = seen.lockNews;
            knownCurrent = state.current;
            knownGrants = grants;
            knownRequest = request;
            holder = find();
        }
        return holder;
    }

    private boolean isKnown() {
        return knownNews == seen.lockNews
                && knownCurrent == state.current
                && knownGrants == grants
                && knownRequest == request;
    }

    private int find() {
        long candidates = state.current & grants;
        for (long rest = HostSet.without(state.current, state.self); rest != 0; rest &= rest - 1) {
            candidates &= seen.lockGrant[HostSet.lowest(rest)];
        }
        if (isCountedWithoutUs(holder == state.self)) {
            candidates = HostSet.without(candidates, state.self);
        }
        for (long rest = candidates; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (requests(host)) {
                return host;
            }
        }
        return NOBODY;
    }

    /**
     * Whether a member counts a running host that this host does not count. Such a host may have joined while this host
     * was stalled, before this host could report that it had joined. A member may have granted the lock to both, and
     * nothing would decide between them. Each host publishes its grants and its liveset in the same section, so the
     * later of the two sees the other. xhad does not make this check, so the current master also steps down if the
     * other host may be an xhad.
     */
    private boolean isCountedWithoutUs(boolean isMaster) {
        long counted = 0;
        for (long rest = HostSet.without(state.current, state.self); rest != 0; rest &= rest - 1) {
            counted |= seen.readCurrent[HostSet.lowest(rest)];
        }
        for (long rest = counted & ~state.current; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            boolean isStarting = HostSet.contains(seen.starting, host);
            // An xhad may already be master when its section first shows that it has started.
            boolean mayAct = state.isXhad(host) || !isMaster && !isStarting;
            if (mayAct && state.isOtherThanRemoved(host)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether to use hurry mode for an election, which takes four cycles. This applies in interop pools, as in xhad,
     * while this host wants the lock and there is no master. Every host that hears of it speeds up its cycles too.
     */
    boolean hurries() {
        return wanted
                && state.pool.mode() == PoolConfig.Mode.INTEROP
                && state.online()
                && state.statefileAccess
                && !state.sr2
                && holder() == NOBODY;
    }

    void advance() {
        boolean hurries = hurries();
        state.bursts += hurries && !hurried ? 1 : 0;
        hurried = hurries;
        if (!state.online() || !state.statefileAccess || state.sr2 || isSettled()) {
            return;
        }
        late.advance();
        long grantsBefore = grants;
        boolean requestBefore = request;
        for (int host = 0; host < seen.hostCount; host++) {
            if (!HostSet.contains(state.current, host) || !requests(host)) {
                grants = HostSet.without(grants, host);
            } else if (!HostSet.contains(grants, host)) {
                boolean yields = !request || host <= state.self;
                act(host, yields ? RuleBranch.LOCK_GRANTED : RuleBranch.LOCK_GRANT_KEPT_BACK);
            }
        }
        act(state.self, judgeOwnRequest());
        settled = grants == grantsBefore && request == requestBefore && !late.mayCome();
        settledNews = seen.lockNews;
        settledCurrent = state.current;
    }

    /** Applies a decision about this host's or another host's request. */
    private void act(int host, RuleBranch decision) {
        state.rules.hit(decision);
        if (decision == RuleBranch.LOCK_GRANTED) {
            grants = HostSet.with(grants, host);
        } else if (decision == RuleBranch.LOCK_REQUESTED) {
            request = true;
        } else if (decision == RuleBranch.LOCK_CANCELLED_BY_LOSER || decision == RuleBranch.LOCK_GIVEN_UP) {
            request = false;
            late.onRequestTakenBack();
        }
    }

    private boolean isSettled() {
        return settled && settledNews == seen.lockNews && settledCurrent == state.current;
    }

    private boolean requests(int host) {
        return host == state.self ? request : HostSet.contains(seen.lockRequest, host);
    }

    /** Decides whether this host makes a request, withdraws it, or waits. */
    private RuleBranch judgeOwnRequest() {
        int master = holder();
        if (!wanted) {
            return request ? RuleBranch.LOCK_GIVEN_UP : null;
        }
        if (master != NOBODY && master != state.self) {
            return request ? RuleBranch.LOCK_CANCELLED_BY_LOSER : null;
        }
        if (request) {
            return null;
        }
        for (long rest = HostSet.without(state.current, state.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (isOfEarlierIncarnation(host)) {
                return null;
            }
            if (HostSet.contains(seen.lockGrant[host], state.self)) {
                return RuleBranch.LOCK_REQUEST_WAITS_FOR_OLD_GRANTS;
            }
            if (host > state.self && HostSet.contains(grants, host)) {
                return RuleBranch.LOCK_REQUEST_WAITS_FOR_HIGHER;
            }
        }
        return late.mayCome() ? null : RuleBranch.LOCK_REQUESTED;
    }

    /**
     * Whether the host is an xhad whose grant may still answer a request from this host's previous incarnation. xhad
     * does not know about incarnations. It reads between any two writes, so its second write after this host's first
     * one reflects that the old request is gone.
     */
    private boolean isOfEarlierIncarnation(int host) {
        return state.isXhad(host) && seen.movesBesideOwn[host] < 2;
    }
}
