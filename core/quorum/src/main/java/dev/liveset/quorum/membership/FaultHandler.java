package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.internal.Phase;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.membership.SurvivalJudge.Decision;

/**
 * Runs a round of fault handling, which consists of five rendezvous (PROTOCOL.md §5). The members agree on one view,
 * each decides whether it survives, and the survivors remove a lost host once it is proven dead. Rounds are triggered
 * by state, not by events: another round follows as long as a member is missing from a domain.
 */
final class FaultHandler {
    private static final long SECOND = 1_000_000_000L;

    private final LivesetState state;
    private final Sightings seen;
    private final Timings timings;
    /** The timings that limit a round: during a change, the slower set, because its members answer later. */
    private final Timings limits;

    private final long capSlackNanos;
    private final FreshLook look;
    private final RemovalWait removal;
    private final NetworkLoss network;
    private final SilenceRule silence;
    private final SurvivalJudge judge;
    private final Blockers blockers;
    private final SurvivalView view = new SurvivalView();

    private Rendezvous rendezvous;
    private boolean inSecond;
    private boolean stepDone;
    private long roundNanos;
    private long stepNanos;
    private long capNanos = Long.MAX_VALUE;
    private boolean called;
    private boolean fenced;
    private boolean stuck;

    FaultHandler(LivesetState state, SilenceRule silence, SurvivalJudge judge, Blockers blockers) {
        this.state = state;
        this.seen = state.seen;
        this.timings = state.timings;
        Timings others = state.pool.edition().others();
        this.limits = others != null && others.longestTimeoutNanos() > timings.longestTimeoutNanos() ? others : timings;
        this.look = new FreshLook(state);
        this.removal = new RemovalWait(state, silence);
        this.network = new NetworkLoss(state);
        this.silence = silence;
        this.judge = judge;
        this.blockers = blockers;
        boolean besideXhad = state.pool.mode() == PoolConfig.Mode.INTEROP;
        long cycleOfXhad = timings.statefileIntervalNanos() + SECOND;
        // An xhad may see each phase a cycle late. If this host moved on before that, the xhad would wait forever.
        this.capSlackNanos = limits.capSlackNanos() + (besideXhad ? 4 * cycleOfXhad : 0);
    }

    /**
     * Starts a round because a member is waiting for this host in a round and has not yet taken its snapshot. Unlike in
     * xhad, every phase before the snapshot counts, because the member's FHREADY may have been lost.
     *
     * <p>A host that is already in a round ignores this: either it is the same round, or the member asks again later. A
     * starting host ignores it too, because the member's round may be over by the time this host joins. A new round
     * would then close the domains before all the hosts that joined with it have entered them.
     */
    void onRoundHeard(int host) {
        if (!inRound() && state.online() && HostSet.contains(state.current, host)) {
            called = true;
        }
    }

    /**
     * Starts a new round, because this incarnation's previous agent was in a round whose state is now lost.
     *
     * @param wasLastRendezvous whether to finish that round instead. Other members may still be waiting for a silent
     *     host, and would not come to a new round in time
     */
    void beginAgain(boolean wasLastRendezvous) {
        if (wasLastRendezvous) {
            enterFirst(Rendezvous.FIFTH);
        } else {
            called = true;
        }
    }

    /** Whether a round is in progress, including its last rendezvous. */
    boolean inRound() {
        return rendezvous != null;
    }

    /** Whether this host must fence itself, because of its verdict or because it reached no verdict in time. */
    boolean fenced() {
        return fenced;
    }

    /** Whether the reason for the fence is a missed rendezvous deadline. */
    boolean stuck() {
        return stuck;
    }

    /** Returns the snapshot on which the last verdict was based. */
    SurvivalView view() {
        return view;
    }

    /**
     * Returns the latest deadline that the watchdog may be given until this host has survived the round, or
     * {@link Long#MAX_VALUE} if there is no cap.
     *
     * <p>Only an interop pool needs this cap, because xhad removes a host after a fixed time (late feed, late loser).
     * Liveset measures from the last sign of life instead. Every feed is within Ws of a write that was read back, both
     * during and outside a round (PROTOCOL.md §3, <i>Silence rule</i>). Without xhad, the cap would protect nothing. It
     * would even reset survivors whose watchdog counts whole seconds and therefore fires early.
     */
    long feedCapNanos() {
        return state.pool.mode() == PoolConfig.Mode.INTEROP ? capNanos : Long.MAX_VALUE;
    }

    /** Returns when a round without a verdict ends in a fence, or {@link Long#MAX_VALUE} outside such a round. */
    long capNanos() {
        return capNanos;
    }

    boolean endsSilence(long afterNanos, long untilNanos) {
        return rendezvous == Rendezvous.FOURTH && stepDone && removal.endsSilence(afterNanos, untilNanos);
    }

    /** Returns the hosts awaiting removal that a power fencer may be asked about. */
    long mayBeOff() {
        return rendezvous == Rendezvous.FOURTH && stepDone ? removal.mayBeOff() : 0;
    }

    /** Returns the hosts awaiting removal whose sections this host must overwrite now. */
    long toOverwrite(long nowNanos) {
        return rendezvous == Rendezvous.FOURTH && stepDone && !fenced ? removal.toOverwrite(nowNanos) : 0;
    }

    /** Returns the hosts awaiting removal whose sections this host skips in its turn. */
    long leftUnreadable() {
        return rendezvous == Rendezvous.FOURTH && stepDone ? removal.leftUnreadable() : 0;
    }

    void advance(long nowNanos) {
        if (fenced || !state.online()) {
            return;
        }
        if (rendezvous == null) {
            state.rules.hit(beginIfDue(nowNanos));
        }
        // Each transition may satisfy the next wait immediately. A round has fewer than 16 transitions.
        boolean moved = true;
        for (int move = 0; move < 16 && moved && rendezvous != null && !fenced; move++) {
            Phase phase = state.phase;
            boolean wasDone = stepDone;
            state.rules.hit(advanceOnce(nowNanos));
            moved = state.phase != phase || stepDone != wasDone;
        }
        RuleBranch limit = passedLimit(nowNanos);
        if (limit != null) {
            state.rules.hit(limit);
            fenced = true;
            stuck = true;
            ViewAgreement.takeSnapshot(state, view);
        }
    }

    /** Returns why a round starts, or why none starts although a member is missing. */
    private RuleBranch beginIfDue(long nowNanos) {
        network.advance(nowNanos);
        called |= network.isCalled();
        letGoOfTheDead(nowNanos);
        if (called) {
            begin(nowNanos);
            return RuleBranch.ROUND_CALLED;
        }
        long missing = missing();
        long awaited = awaited(nowNanos);
        if ((missing & ~awaited) != 0 || blockers.find() != 0) {
            begin(nowNanos);
            return RuleBranch.ROUND_BY_LOSS;
        }
        return awaited == 0 ? null : RuleBranch.ROUND_WAITS_FOR_FIRST_SIGHT;
    }

    /**
     * A disarmed host does not remove hosts based on its verdict, because the others may have removed it in the
     * meantime. Unlike xhad, it does remove hosts that are proven dead or have left. Otherwise neither they nor any
     * other host could join.
     */
    private void letGoOfTheDead(long nowNanos) {
        for (long rest = state.kept & state.current; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            boolean endsSilent = seen.watchdogNanos[host] > 0 || HostSet.contains(seen.excluded, host);
            boolean isReplaced = seen.incarnation(host) > seen.livesetIncarnation(host);
            if (HostSet.contains(seen.restarted, host) || (endsSilent || isReplaced) && silence.isSilent(host)) {
                state.letGo(host, nowNanos);
            }
        }
    }

    /**
     * Returns the members that are missing from a domain. The statefile domain is ignored under rule 2, and the
     * heartbeat domain under rule 3. In a strict pool, a member that is heard has a grace period for the statefile.
     */
    private long missing() {
        state.withoutStatefile &= ~state.sfdomain | state.grace.overdue();
        long writing = state.sfdomain | state.withoutStatefile;
        long inGrace = state.isStrict() ? ~state.grace.overdue() : HostSet.EMPTY;
        long present = state.sr2 ? state.hbdomain : state.networkLost ? writing : state.hbdomain & (writing | inGrace);
        state.kept &= ~present;
        return state.current & ~present & ~state.kept;
    }

    /**
     * Returns the members that were added because another member counts them, and whose sections this host has not yet
     * seen change. Unlike in xhad, such a member is given T2 to appear. An immediate round would evict it, because no
     * host enters a domain during a round.
     */
    private long awaited(long nowNanos) {
        // A write of the host's previous incarnation keeps it in the domain only until that write is too old.
        state.unseen &= state.current & ~(state.sfdomain & ~seen.unwritten);
        long awaited = 0;
        for (long rest = state.unseen & state.hbdomain & ~state.sfdomain; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (nowNanos - state.unseenSinceNanos[host] < timings.statefileTimeoutNanos()) {
                awaited = HostSet.with(awaited, host);
            }
        }
        return awaited;
    }

    private void begin(long nowNanos) {
        called = false;
        roundNanos = nowNanos;
        capNanos = nowNanos + limits.rendezvous2LimitNanos() + capSlackNanos;
        state.joinBlock = true;
        state.meetsOnStatefile = false;
        enterFirst(Rendezvous.FIRST);
    }

    /** Makes the round's next transition if its wait is over: into a second phase, into a step, or out of a step. */
    private RuleBranch advanceOnce(long nowNanos) {
        if (stepDone) {
            return finishStep(nowNanos);
        }
        boolean alone = rendezvous.awaited(state, inSecond) != 0;
        if (alone && !overdue(nowNanos)) {
            return null;
        }
        if (!inSecond) {
            inSecond = true;
            state.enter(rendezvous.second);
            return null;
        }
        stepDone = true;
        stepNanos = nowNanos;
        switch (rendezvous) {
            case FIRST -> look.begin(nowNanos);
            case SECOND -> capNanos = nowNanos + limits.longestTimeoutNanos() + capSlackNanos;
            case FOURTH -> state.rules.hit(removal.begin(nowNanos));
            case THIRD, FIFTH -> {}
        }
        return alone ? RuleBranch.RENDEZVOUS_3_ALONE : RuleBranch.RENDEZVOUS_BY_ALL;
    }

    /**
     * Whether the third rendezvous has lasted long enough. It only synchronizes the verdicts, so this host continues
     * alone shortly before the cap.
     */
    private boolean overdue(long nowNanos) {
        return rendezvous == Rendezvous.THIRD
                && nowNanos >= capNanos - (capSlackNanos + timings.watchdogGranularityNanos()) / 2;
    }

    private RuleBranch finishStep(long nowNanos) {
        return switch (rendezvous) {
            case FIRST -> finishFreshLook();
            case SECOND -> finishViews(nowNanos);
            case THIRD -> decide(nowNanos);
            case FOURTH -> finishRemoval(nowNanos);
            case FIFTH -> {
                rendezvous = null;
                yield null;
            }
        };
    }

    private RuleBranch finishFreshLook() {
        if (!look.isDone()) {
            return RuleBranch.FRESH_LOOK_WAITS;
        }
        state.commitWeight();
        enterFirst(Rendezvous.SECOND);
        return null;
    }

    private RuleBranch finishViews(long nowNanos) {
        boolean consistent = ViewAgreement.isConsistent(state);
        boolean split = !consistent && SplitViews.areSettled(state);
        long waitNanos = ViewAgreement.allShareTheStatefile(state)
                ? limits.heartbeatTimeoutNanos()
                : limits.longestTimeoutNanos();
        if (!consistent && !split && nowNanos - stepNanos < waitNanos) {
            return null;
        }
        state.meetsOnStatefile = ViewAgreement.settle(state, network, view);
        enterFirst(Rendezvous.THIRD);
        return consistent ? RuleBranch.VIEWS_CONSISTENT : split ? RuleBranch.VIEWS_SPLIT : RuleBranch.VIEWS_MERGED;
    }

    private RuleBranch finishRemoval(long nowNanos) {
        if (removal.advance(nowNanos)) {
            state.fenceRequests = 0;
            state.joinBlock = false;
            enterFirst(Rendezvous.FIFTH);
        } else if (isBlindBesideXhad(nowNanos)) {
            fenced = true;
            ViewAgreement.takeSnapshot(state, view);
            return RuleBranch.BLIND_BESIDE_XHAD;
        }
        return null;
    }

    /**
     * Whether this host is waiting for a removal in an interop pool, has lost the statefile, and cannot be under rule
     * 2. Without the statefile it cannot remove any host. In a strict pool it would wait for the storage until its
     * watchdog fired. But an xhad that starts in the meantime sees no liveset on the statefile, and starts this host's
     * VMs without asking any peer. This host therefore fences itself.
     */
    private boolean isBlindBesideXhad(long nowNanos) {
        if (state.pool.mode() != PoolConfig.Mode.INTEROP
                || state.sr2
                || state.disarmed
                || HostSet.contains(state.sfdomain, state.self)) {
            return false;
        }
        for (long rest = HostSet.without(state.counted, state.self) & ~seen.excluded; rest != 0; rest &= rest - 1) {
            if (nowNanos - seen.heardNanos[HostSet.lowest(rest)] > timings.heartbeatTimeoutNanos()) {
                return true;
            }
        }
        return false;
    }

    private void enterFirst(Rendezvous next) {
        rendezvous = next;
        inSecond = false;
        stepDone = false;
        state.enter(next.first);
    }

    /** Step 3: this host either fences itself or continues with the other survivors. */
    private RuleBranch decide(long nowNanos) {
        state.networkLost = state.meetsOnStatefile;
        if (state.networkLost) {
            state.withoutStatefile = 0;
            return resumeWith(view.sfdomain, null, nowNanos);
        }
        boolean rule2 = SurvivalRules.rule2(view);
        Decision decision = state.withLeases(judge.judge(view, SurvivalRules.rule1(view, state.rules), rule2), rule2);
        RuleBranch reason = switch (decision) {
            case FENCE -> state.sr2 ? RuleBranch.RULE_2_LOST_AGAIN : RuleBranch.SURVIVAL_LOST;
            case RULE1 -> state.sr2 ? RuleBranch.RULE_1_UNDER_RULE_2 : null;
            case RULE2 -> state.sr2 ? RuleBranch.RULE_2_HOLDS_AGAIN : RuleBranch.RULE_2_ENTERED;
            case MAJORITY -> null;
        };
        if (decision == Decision.FENCE) {
            fenced = true;
            return reason;
        }
        state.sr2 |= decision == Decision.RULE2;
        boolean byMajority = decision == Decision.MAJORITY;
        long survivors = state.sr2 || byMajority ? view.hbdomain : view.hbdomain & view.sfdomain;
        survivors &= ~blockers.find();
        state.withoutStatefile = byMajority ? survivors & ~view.sfdomain : 0;
        return resumeWith(survivors, reason, nowNanos);
    }

    /**
     * Evicts all hosts except the survivors, and returns {@code reason}. A disarmed host evicts none, and returns the
     * branch that says so.
     */
    private RuleBranch resumeWith(long survivors, RuleBranch reason, long nowNanos) {
        capNanos = Long.MAX_VALUE;
        enterFirst(Rendezvous.FOURTH);
        long evicted = state.all & ~survivors;
        if (state.disarmed) {
            state.kept |= evicted & state.current;
            return RuleBranch.EVICTS_NOBODY_DISARMED;
        }
        removal.judged(nowNanos, (evicted & (state.hbdomain | state.sfdomain)) != 0);
        state.proposed &= ~evicted;
        state.acked &= ~evicted;
        state.hbdomain &= ~evicted;
        state.sfdomain &= ~evicted;
        return reason;
    }

    /** Returns the deadline that the round has missed without a verdict, or null. */
    private RuleBranch passedLimit(long nowNanos) {
        if (rendezvous == null || fenced) {
            return null;
        }
        long sinceRound = nowNanos - roundNanos;
        if (rendezvous == Rendezvous.FIRST && !stepDone && sinceRound > limits.rendezvous1LimitNanos()) {
            return RuleBranch.RENDEZVOUS_1_LIMIT;
        }
        boolean second = rendezvous == Rendezvous.FIRST || (rendezvous == Rendezvous.SECOND && !stepDone);
        if (second && sinceRound > limits.rendezvous2LimitNanos()) {
            return RuleBranch.RENDEZVOUS_2_LIMIT;
        }
        return nowNanos > capNanos ? RuleBranch.ROUND_CAP : null;
    }
}
