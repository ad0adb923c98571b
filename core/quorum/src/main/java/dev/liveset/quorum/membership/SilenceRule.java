package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.internal.RuleBranch;

/**
 * Decides when a lost host is proven dead and may be removed. That requires a completed statefile read that began at
 * least W + margin after the host's last sign of life. PROTOCOL.md §3, <i>Silence rule</i>, has the proof, including
 * the case of survival rule 2.
 *
 * <p>A newer incarnation, a power fencer ({@link PowerProof}) or the host's own announcement ({@link FinalFeedProof})
 * ends the wait early. An unreadable section proves nothing until {@link BadBlockRule} has made it readable again.
 */
final class SilenceRule {
    private final LivesetState state;
    private final MajoritySilence majority;
    private final PowerProof power;
    private final FinalFeedProof finalFeeds;
    /** The other set of timings while the pool is changing its timings, or else null. */
    private final Timings others;
    /**
     * How long an xhad may run after its last sign of life. It feeds its watchdog at the start of each cycle, even if
     * that cycle then hangs.
     */
    private final long longestXhadNanos;

    SilenceRule(LivesetState state) {
        this.state = state;
        majority = new MajoritySilence(state, this::silenceNanos);
        power = new PowerProof(state);
        finalFeeds = state.finalFeeds;
        others = state.pool.edition().others();
        longestXhadNanos = 2 * state.timings.statefileWatchdogTimeoutNanos()
                + state.timings.statefileIntervalNanos()
                + 1_000_000_000L;
    }

    /** Returns the full silence: the longest watchdog timeout of the pool or of any host, plus its margin. */
    long silenceNanos() {
        long watchdog = state.pool.longestWatchdogNanos();
        for (long rest = state.counted | state.current; rest != 0; rest &= rest - 1) {
            watchdog = Math.max(watchdog, state.seen.watchdogNanos[HostSet.lowest(rest)]);
        }
        return watchdog + marginNanos(watchdog);
    }

    private long marginNanos(long watchdog) {
        long own = state.timings.marginNanos(watchdog);
        return others == null ? own : Math.max(own, others.marginNanos(watchdog));
    }

    /** Returns the additional proof that the majority policy requires. */
    MajoritySilence majority() {
        return majority;
    }

    PowerProof power() {
        return power;
    }

    /** Whether the host is proven dead. */
    boolean isSilent(int host) {
        return isSilentSince(host, state.seen.signNanos[host], silenceNanos());
    }

    /** Returns the time from which a read can prove the host dead, unless the host shows another sign of life. */
    long endNanos(int host) {
        long signNanos = state.seen.signNanos[host];
        return Math.min(signNanos + neededNanos(host, signNanos, silenceNanos()), finalFeeds.endNanos(host));
    }

    /** Returns the proof, other than silence, that the host's incarnation has ended, or null if there is none. */
    RuleBranch otherProof(int host) {
        if (HostSet.contains(state.seen.restarted, host)) {
            return RuleBranch.SILENCE_ENDED_BY_RESTART;
        }
        if (power.isProven(host)) {
            return RuleBranch.SILENCE_ENDED_BY_POWER_OFF;
        }
        return finalFeeds.isOver(host) ? RuleBranch.SILENCE_ENDED_BY_LAST_FEED : null;
    }

    private boolean isSilentSince(int host, long sinceNanos, long silenceNanos) {
        if (otherProof(host) != null) {
            return true;
        }
        long needed = neededNanos(host, sinceNanos, silenceNanos);
        long readNanos = state.seen.observedNanos[host];
        return readNanos - sinceNanos >= needed && (!state.majority || majority.isProven(host, readNanos, needed));
    }

    /**
     * Returns how long the host must be silent after its last sign of life. {@code silenceNanos} is the full silence.
     */
    long neededNanos(int host, long lastSignNanos, long silenceNanos) {
        long least = state.isXhad(host) ? Math.max(silenceNanos, longestXhadNanos) : silenceNanos;
        return least + (mayLiveByOurWord(lastSignNanos) ? state.timings.heartbeatTimeoutNanos() : 0);
    }

    /**
     * Whether the host may still feed its watchdog based on an echo that this host sent under rule 2. Such a packet may
     * be in transit for T1. Only this host's time under rule 2 matters, because the other host ignores all other
     * echoes.
     */
    boolean mayLiveByOurWord(long lastSignNanos) {
        return lastSignNanos - state.ruledNanos <= state.timings.heartbeatTimeoutNanos();
    }

    /**
     * Whether the host has shown no activity for a full silence: no sign of life, no packet and no change to its
     * section, even from an incarnation outside every liveset. If so, no incarnation of it is running.
     */
    boolean isStill(int host) {
        long seenNanos = Math.max(state.seen.heardNanos[host], state.seen.movedNanos[host]);
        long last = Math.max(state.seen.signNanos[host], seenNanos);
        return state.seen.observedNanos[host] - last >= silenceNanos();
    }

    /** Marks as gone the hosts that may have joined but that this host never counted, once their silence is proven. */
    void proveOutside(long nowNanos) {
        for (long rest = state.mayHaveEntered & ~state.current & ~state.proposed; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (isStill(host)
                    && (!state.majority || majority.isProven(host, state.seen.observedNanos[host], silenceNanos()))) {
                state.mayHaveEntered = HostSet.without(state.mayHaveEntered, host);
                state.goneNanos[host] = nowNanos;
            }
        }
    }

    /**
     * Whether a liveset may form without these hosts. Unlike in xhad, the wait is longer than their watchdog timeout,
     * because they may have kept running under rule 2 while this host was down.
     */
    boolean mayFormWithout(long hosts) {
        long silence = formingSilenceNanos();
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (!isSilentSince(host, state.seen.signNanos[host], silence)) {
                return false;
            }
        }
        return true;
    }

    /** Returns how long a host may run after its last write, unless it relies on all outside hosts being kept out. */
    long formingSilenceNanos() {
        boolean mayOutliveWatchdog = state.pool.mode() == PoolConfig.Mode.STRICT;
        long longest = others == null ? 0 : others.diskOutageNanos();
        long outage = mayOutliveWatchdog ? Math.max(longest, state.timings.diskOutageNanos()) : 0;
        return Math.max(silenceNanos(), outage + marginNanos(outage));
    }

    /** Returns those of the given hosts that are proven dead or have left. */
    long silent(long hosts) {
        if (hosts == 0) {
            return 0;
        }
        long silence = silenceNanos();
        long silent = 0;
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (state.goodbyes.isRecorded(host) || isSilentSince(host, state.seen.signNanos[host], silence)) {
                silent = HostSet.with(silent, host);
            }
        }
        return silent;
    }
}
