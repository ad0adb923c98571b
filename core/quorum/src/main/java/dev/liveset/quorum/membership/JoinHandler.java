package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.internal.RuleBranch;
import java.util.Arrays;

/**
 * The members' side of a join: they accept a joining host and add it to the liveset (PROTOCOL.md §5, <i>Join</i>).
 *
 * <p>This class also handles strangers, which are hosts that consider themselves members but are not in this host's
 * liveset. A stranger may have been removed without dying, and then it must not return. A stranger that cannot be heard
 * is judged by its section. For example, two hosts with no link between them can join at the same time. They discover
 * each other in the statefile, and the next round decides which one stays.
 */
final class JoinHandler {
    private final LivesetState state;
    private final Sightings seen;
    private final long[] strangerSinceNanos = new long[HostSet.MAX_HOSTS];
    private final long[] ackedNanos = new long[HostSet.MAX_HOSTS];
    private long strangers;

    JoinHandler(LivesetState state) {
        this.state = state;
        this.seen = state.seen;
        Arrays.fill(strangerSinceNanos, Sightings.NEVER);
        Arrays.fill(ackedNanos, Sightings.NEVER);
    }

    /**
     * Returns the strangers that must fence themselves, because they have been strangers for longer than a delayed
     * packet can explain.
     */
    long toBeFenced(long nowNanos) {
        long fence = 0;
        for (long rest = strangers; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (nowNanos - strangerSinceNanos[host] > state.timings.heartbeatTimeoutNanos() / 2) {
                fence = HostSet.with(fence, host);
            }
        }
        return fence;
    }

    void advance(long nowNanos, boolean inRound) {
        if (!state.online()) {
            return;
        }
        long outside = state.hbdomain & ~state.current;
        strangers &= outside;
        for (long rest = outside; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (HostSet.contains(seen.heardCurrent[host], host)) {
                act(nowNanos, host, judgeStranger(host));
            } else {
                strangers = HostSet.without(strangers, host);
                state.removed = HostSet.without(state.removed, host); // It has restarted.
                act(nowNanos, host, judgeJoiner(nowNanos, host, inRound));
            }
        }
        for (long rest = state.sfdomain & ~state.current & ~state.hbdomain; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            act(nowNanos, host, judgeUnheard(nowNanos, host));
        }
        long gone = state.proposed & ~state.current & ~state.hbdomain;
        state.proposed &= ~gone;
        for (; gone != 0; gone &= gone - 1) {
            state.goneNanos[HostSet.lowest(gone)] = nowNanos;
        }
        state.acked &= state.current | state.hbdomain;
    }

    /**
     * Adds the hosts that a member has invited and that now list themselves in their own liveset, on either channel.
     * xhad does not have this rule.
     *
     * <p>Two hosts that joined at the same time may not count each other, but at least one of them has heard a member
     * invite the other. That member, and every other host that could vouch, may die before reporting that it counts
     * both. The invitation is therefore enough, even if that member's removal is decided in this same step.
     */
    void meetInvited(long nowNanos) {
        state.invited &= ~state.current;
        long notOurs = state.invited & ~(state.acked & state.hbdomain);
        if (notOurs == 0 || !state.online()) {
            return;
        }
        for (long rest = notOurs; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            // The domains cannot be used here, because no host outside the liveset enters them during a round.
            boolean heard = HostSet.contains(seen.heardCurrent[host], host)
                    && nowNanos - seen.heardNanos[host] < state.timings.heartbeatTimeoutNanos();
            boolean shown = HostSet.contains(seen.readCurrent[host] & ~seen.starting, host)
                    && nowNanos - seen.movedNanos[host] < state.timings.statefileTimeoutNanos();
            if ((heard || shown) && state.isOtherThanRemoved(host)) {
                act(nowNanos, host, heard ? RuleBranch.JOIN_THIRD_RULE_VOUCHED : RuleBranch.JOIN_THIRD_RULE_ON_DISK);
            }
        }
    }

    /** Applies a decision about a host outside the liveset. */
    private void act(long nowNanos, int host, RuleBranch decision) {
        if (decision == null) {
            return;
        }
        state.rules.hit(decision);
        switch (decision) {
            case JOIN_ACK_WAITS_FOR_ROUND -> {}
            case JOIN_ACKED, JOIN_ACKED_UNDER_RULE_2 -> {
                state.proposed = HostSet.with(state.proposed, host);
                state.acked = HostSet.with(state.acked, host);
                state.mayHaveEntered = HostSet.with(state.mayHaveEntered, host);
                ackedNanos[host] = nowNanos;
                state.bursts++;
            }
            case JOIN_WITHDRAWN -> {
                state.proposed = HostSet.without(state.proposed, host);
                state.acked = HostSet.without(state.acked, host);
            }
            case JOIN_ADDED, JOIN_ADDED_DURING_ROUND -> state.add(host, nowNanos);
            case JOIN_THIRD_RULE_AFTER_ACK,
                    JOIN_THIRD_RULE_UNDER_RULE_2,
                    JOIN_THIRD_RULE_VOUCHED,
                    JOIN_THIRD_RULE_ON_DISK -> {
                strangers = HostSet.without(strangers, host);
                state.acked = HostSet.with(state.acked, host);
                state.add(host, nowNanos);
            }
            case JOIN_STRANGER_REFUSED -> {
                strangers = HostSet.with(strangers, host);
                strangerSinceNanos[host] = nowNanos;
            }
            default -> throw new IllegalArgumentException(decision + " is not a decision about a join");
        }
    }

    /** Decides about a host that is heard and does not consider itself a member. */
    private RuleBranch judgeJoiner(long nowNanos, int host, boolean inRound) {
        if (!HostSet.contains(seen.heardProposed[host], host)) {
            return HostSet.contains(state.proposed | state.acked, host) ? RuleBranch.JOIN_WITHDRAWN : null;
        }
        if (HostSet.contains(state.proposed, host)) {
            RuleBranch added = inRound ? RuleBranch.JOIN_ADDED_DURING_ROUND : RuleBranch.JOIN_ADDED;
            return ackedByAll(host) ? added : null;
        }
        boolean onStatefile = HostSet.contains(state.sfdomain & ~seen.unwritten, host) || state.sr2;
        boolean mayAck = !inRound && allHeard(nowNanos) && isWelcome(host);
        if (mayAck && onStatefile && isStillAsking(nowNanos, host) && mayEnterNow()) {
            return state.sr2 ? RuleBranch.JOIN_ACKED_UNDER_RULE_2 : RuleBranch.JOIN_ACKED;
        }
        return inRound ? RuleBranch.JOIN_ACK_WAITS_FOR_ROUND : null;
    }

    private boolean isWelcome(int joiner) {
        return !HostSet.contains(state.unwelcome, joiner) && (!state.defersJoins || ackedByAnother(joiner));
    }

    private boolean ackedByAnother(int joiner) {
        for (long rest = HostSet.without(state.current, state.self); rest != 0; rest &= rest - 1) {
            if (HostSet.contains(seen.heardProposed[HostSet.lowest(rest)], joiner)) {
                return true;
            }
        }
        return false;
    }

    /**
     * A host is accepted only at the moment when its request arrives. Later, it may have given up or the network may
     * have failed, and the members would count a host that never enters. Interop pools keep pace with xhad instead.
     */
    private boolean isStillAsking(long nowNanos, int host) {
        boolean besideXhad = state.pool.mode() == PoolConfig.Mode.INTEROP;
        return nowNanos - seen.heardNanos[host] <= (besideXhad ? 2 * state.timings.heartbeatIntervalNanos() : 0);
    }

    /**
     * Under rule 2, a joining host is admitted only once all members are writing again. Members without the statefile
     * survive only while every member reports hearing them, and a joining host does not report that until it has
     * joined. xhad does not have this rule, so it is skipped in interop pools.
     */
    private boolean mayEnterNow() {
        return !state.sr2 || state.pool.mode() == PoolConfig.Mode.INTEROP || allWrite();
    }

    /**
     * Whether all members are writing and also report that they are. To a host that has just regained the statefile, a
     * member's last write before the outage may look new.
     */
    private boolean allWrite() {
        for (long rest = HostSet.without(state.current, state.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (!HostSet.contains(seen.heardSfdomain[host], host)) {
                return false;
            }
        }
        return HostSet.isSubset(state.current, state.sfdomain);
    }

    private boolean ackedByAll(int joiner) {
        // The joiner waits until a lost member is removed. If counted now, it would look silent in the meantime.
        boolean isAnyLost = !HostSet.isSubset(state.current & ~state.kept, state.hbdomain & state.proposed);
        if (isAnyLost && state.pool.mode() == PoolConfig.Mode.STRICT) {
            return false;
        }
        for (long rest = HostSet.without(state.current, state.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            // Unlike in xhad, a host that is still joining accepts no other host. It counts the joiner once it has
            // joined.
            boolean member = HostSet.contains(seen.heardCurrent[host], host);
            // The joiner waits until a restarted member is removed. If counted now, it would be lost in that round.
            boolean hasRestarted = !member && seen.incarnation(host) > seen.livesetIncarnation(host);
            // An agent that has resumed knows nothing about a member that it has not heard yet.
            boolean isUnheard = !member && seen.heardProposed[host] == HostSet.EMPTY;
            if (hasRestarted || isUnheard || member && !hasAcked(host, joiner)) {
                return false;
            }
        }
        return true;
    }

    /**
     * A member counts the joiner only after this host has accepted it. An earlier packet that counts it is therefore
     * about its previous incarnation.
     */
    private boolean hasAcked(int member, int joiner) {
        boolean isOutdated = state.pool.mode() == PoolConfig.Mode.STRICT
                && HostSet.contains(seen.heardCurrent[member], joiner)
                && seen.heardNanos[member] < ackedNanos[joiner];
        return HostSet.contains(seen.heardProposed[member], joiner) && !isOutdated;
    }

    /** Decides about a host that is heard and considers itself a member. A stranger is refused only once. */
    private RuleBranch judgeStranger(int host) {
        if (HostSet.contains(state.acked, host)) {
            return RuleBranch.JOIN_THIRD_RULE_AFTER_ACK;
        }
        if (state.sr2 && !isRemovedBoot(host) || isVouchedFor(host, seen.heardCurrent)) {
            return state.sr2 ? RuleBranch.JOIN_THIRD_RULE_UNDER_RULE_2 : RuleBranch.JOIN_THIRD_RULE_VOUCHED;
        }
        return HostSet.contains(strangers, host) ? null : RuleBranch.JOIN_STRANGER_REFUSED;
    }

    /**
     * Unlike xhad, adds a host that cannot be heard if its own section and another member both count it, and this host
     * has not removed that incarnation. The other member must not be about to remove it.
     */
    private RuleBranch judgeUnheard(long nowNanos, int host) {
        boolean unheard = nowNanos - seen.heardNanos[host] >= state.timings.heartbeatTimeoutNanos();
        boolean runs = HostSet.contains(seen.readCurrent[host] & ~seen.starting, host);
        return unheard && runs && isVouchedFor(host, seen.heardProposed) ? RuleBranch.JOIN_THIRD_RULE_ON_DISK : null;
    }

    /**
     * Whether this host has already removed the peer's current incarnation. A removed peer can still be running only if
     * it has no watchdog. An xhad publishes no incarnation.
     */
    private boolean isRemovedBoot(int host) {
        long removed = state.removedIncarnation[host];
        return removed != 0 && seen.incarnation(host) <= removed;
    }

    /**
     * Whether another member has the host in its current liveset and in {@code heardToo}, and this host has not removed
     * that incarnation.
     */
    private boolean isVouchedFor(int host, long[] heardToo) {
        if (!state.isOtherThanRemoved(host)) {
            return false;
        }
        long others = state.current & state.hbdomain & ~HostSet.of(state.self);
        for (long rest = others; rest != 0; rest &= rest - 1) {
            int other = HostSet.lowest(rest);
            if (HostSet.contains(seen.heardCurrent[other] & heardToo[other], host)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether every member was heard within T1/2. If not, a round may be about to start. A host that joined now could
     * not enter the domains during that round, and would be lost along with the host that caused it. Unlike in xhad, it
     * is therefore accepted after the round.
     */
    private boolean allHeard(long nowNanos) {
        for (long rest = HostSet.without(state.current & ~state.kept, state.self); rest != 0; rest &= rest - 1) {
            if (nowNanos - seen.heardNanos[HostSet.lowest(rest)] > state.timings.heartbeatTimeoutNanos() / 2) {
                return false;
            }
        }
        return true;
    }
}
