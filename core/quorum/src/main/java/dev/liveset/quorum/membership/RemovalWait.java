package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.internal.RuleBranch;
import java.util.Arrays;

/**
 * Step 4 of fault handling: removes the hosts that lost the round. Each is asked to fence itself, and is removed from
 * the current liveset once the {@link SilenceRule} is satisfied. A host that is still alive after it must have reached
 * its own verdict evidently decided that it survives. It stays in the liveset, and a new round decides with fresh
 * views. In interop pools, xhad's fixed wait must also have passed. A power fencer may be consulted during the wait.
 */
final class RemovalWait {
    private final LivesetState state;
    private final SilenceRule silence;
    private final XhadRemovalWait original;
    private final BadBlockRule badBlocks;
    /**
     * Each host's liveset at the time of this host's verdict. No host can have removed this round's losers before then.
     */
    private final long[] counted = new long[HostSet.MAX_HOSTS];
    /** Each host's first sign of life after the time by which it must have reached its own verdict. */
    private final long[] firstSignNanos = new long[HostSet.MAX_HOSTS];

    private long beganNanos;

    RemovalWait(LivesetState state, SilenceRule silence) {
        this.state = state;
        this.silence = silence;
        this.original = new XhadRemovalWait(state.timings);
        this.badBlocks = new BadBlockRule(state, silence);
    }

    /** Records that this host survives. {@code shown} is whether a loser was still in one of its domains. */
    void judged(long nowNanos, boolean shown) {
        original.judged(nowNanos, shown);
        System.arraycopy(state.seen.heardCurrent, 0, counted, 0, state.seen.hostCount);
    }

    /** Asks the losers, if there are any, to fence themselves. */
    RuleBranch begin(long nowNanos) {
        beganNanos = nowNanos;
        Arrays.fill(firstSignNanos, Sightings.NEVER);
        original.begin(nowNanos);
        state.fenceRequests = state.current & ~state.proposed;
        if (state.fenceRequests == 0) {
            return null;
        }
        state.bursts++;
        return RuleBranch.FENCE_REQUESTS_SENT;
    }

    /** Removes the hosts that have been silent for long enough. Returns true when no host is left to wait for. */
    boolean advance(long nowNanos) {
        long leaving = state.current & ~state.proposed;
        boolean beside = state.pool.mode() == PoolConfig.Mode.INTEROP;
        boolean mayRemove = !beside || original.isOver(nowNanos);
        for (long rest = leaving; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            RuleBranch decision = judge(host, mayRemove);
            state.rules.hit(decision);
            if (decision == RuleBranch.SILENCE_BROKEN_BY_A_SIGN || decision == null && hasLostSurvivor(nowNanos)) {
                state.proposed = HostSet.with(state.proposed, host);
                state.fenceRequests = HostSet.without(state.fenceRequests, host);
            } else if (decision != null) {
                state.remove(host, nowNanos);
                if (decision == RuleBranch.SILENCE_ENDED_BY_POWER_OFF) {
                    state.poweredOff = HostSet.with(state.poweredOff, host);
                }
            }
        }
        return (state.current & ~state.proposed) == 0;
    }

    /**
     * Whether the majority's proof is overdue and a survivor of this round is no longer heard. The proof may then never
     * be completed, so a new round must first handle the additional loss.
     */
    private boolean hasLostSurvivor(long nowNanos) {
        return state.majority
                && !HostSet.isSubset(state.proposed, state.hbdomain)
                && nowNanos - beganNanos > silence.silenceNanos() + 5 * state.timings.longestTimeoutNanos();
    }

    /** Whether the wait for some host ends after the first time, and no later than the second. */
    boolean endsSilence(long afterNanos, long untilNanos) {
        for (long rest = waitedFor(); rest != 0; rest &= rest - 1) {
            long endNanos = silence.endNanos(HostSet.lowest(rest));
            if (endNanos > afterNanos && endNanos <= untilNanos) {
                return true;
            }
        }
        return false;
    }

    /** Returns the hosts awaiting removal that could be removed sooner if they were reported as powered off. */
    long mayBeOff() {
        long asked = 0;
        boolean beside = state.pool.mode() == PoolConfig.Mode.INTEROP;
        for (long rest = beside || !state.statefileAccess ? 0 : waitedFor(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            PowerProof power = silence.power();
            if (power.boot(host) != 0 && !power.isConfirmed(host) && !silence.isSilent(host)) {
                asked = HostSet.with(asked, host);
            }
        }
        return asked;
    }

    /** Returns the hosts awaiting removal whose sections this host must overwrite now. */
    long toOverwrite(long nowNanos) {
        return badBlocks.due(nowNanos, waitedFor());
    }

    /** Returns the hosts awaiting removal whose sections this host skips in its turn. */
    long leftUnreadable() {
        return badBlocks.leftAlone();
    }

    private long waitedFor() {
        return state.fenceRequests & state.current & ~state.proposed;
    }

    /**
     * Returns the proof for removing the host, or that it has broken its silence. Returns null while the wait
     * continues.
     */
    private RuleBranch judge(int host, boolean mayRemove) {
        boolean silent = silence.isSilent(host);
        if (silent && mayRemove || isReportedDead(host)) {
            RuleBranch proof = silence.otherProof(host);
            boolean rule2 = silence.mayLiveByOurWord(state.seen.signNanos[host]);
            RuleBranch bySilence = rule2 ? RuleBranch.SILENCE_OVER_UNDER_RULE_2 : RuleBranch.SILENCE_OVER;
            return proof == null ? bySilence : proof;
        }
        return !silent && livesOn(host) ? RuleBranch.SILENCE_BROKEN_BY_A_SIGN : null;
    }

    /**
     * Whether another host has proven the silence. A host that runs without the statefile under the majority policy
     * cannot prove it itself. It relies on a host that has the statefile and has removed the lost host since this wait
     * started. A host that never counted the lost host proves nothing.
     */
    private boolean isReportedDead(int host) {
        if (!state.majority || state.statefileAccess) {
            return false;
        }
        for (long rest = state.hbdomain & state.proposed & ~HostSet.of(state.self); rest != 0; rest &= rest - 1) {
            int other = HostSet.lowest(rest);
            long theirs = state.seen.heardCurrent[other];
            boolean proves = HostSet.contains(state.seen.heardSfdomain[other], other)
                    && state.seen.heardNanos[other] > beganNanos;
            boolean withUs = HostSet.contains(theirs, other) && HostSet.contains(theirs, state.self);
            boolean removed = HostSet.contains(counted[other], host) && !HostSet.contains(theirs, host);
            if (proves && withUs && removed) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the host is still running although it must have reached its own verdict, which is half of the longest
     * timeout after the wait started. A single later sign of life only restarts its silence, because it may be a write
     * that the host issued before it died. A running host soon shows a second sign. A new round about a dead host could
     * evict other hosts: its section still says that it hears them, but none of them hears it.
     */
    private boolean livesOn(int host) {
        long signNanos = state.seen.signNanos[host];
        boolean late = signNanos - beganNanos > state.timings.longestTimeoutNanos() / 2;
        if (!late) {
            return false;
        }
        if (firstSignNanos[host] == Sightings.NEVER) {
            firstSignNanos[host] = signNanos;
        }
        return signNanos != firstSignNanos[host];
    }
}
