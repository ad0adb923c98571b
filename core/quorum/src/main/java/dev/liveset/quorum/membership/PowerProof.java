package dev.liveset.quorum.membership;

import dev.liveset.HostSet;

/**
 * Proves a host dead by a power fencer's report (PROTOCOL.md §3, <i>A newer boot ends the wait</i>). The report applies
 * to the incarnation that was in the liveset. The host must have been silent for max(T1, T2) before the request, and
 * ever since. A report about the wrong machine therefore cannot remove a host that is still visible. The proof takes
 * effect one I/O time later, because the machine's last writes may still be in flight.
 */
final class PowerProof {
    private final LivesetState state;
    /** For each host: the incarnation that was reported as powered off, or 0 if there is none. */
    private final long[] incarnation = new long[HostSet.MAX_HOSTS];

    private final long[] askedNanos = new long[HostSet.MAX_HOSTS];
    private final long[] answeredNanos = new long[HostSet.MAX_HOSTS];

    PowerProof(LivesetState state) {
        this.state = state;
    }

    /**
     * Returns the incarnation that a power fencer may be asked about, or 0 if there is none. Power is never cut to a
     * host that left cleanly, was never armed, or was disarmed by an operator.
     */
    long boot(int host) {
        long boot = state.seen.livesetIncarnation(host);
        boolean wanted = state.seen.watchdogNanos[host] > 0 && !HostSet.contains(state.seen.excluded, host);
        boolean newest = wanted && boot == state.seen.incarnation(host);
        boolean silent =
                state.seen.observedNanos[host] - state.seen.signNanos[host] >= state.timings.longestTimeoutNanos();
        return newest && silent ? boot : 0;
    }

    /**
     * Records that the incarnation was powered off at some time between the request and the answer. Only the first such
     * answer counts.
     */
    void confirmed(int host, long boot, long questionNanos, long answerNanos) {
        if (!isConfirmed(host)) {
            incarnation[host] = boot;
            askedNanos[host] = questionNanos;
            answeredNanos[host] = answerNanos;
        }
    }

    /**
     * Whether the host's newest incarnation was reported as powered off and has shown no sign of life since. This stays
     * true after the removal, because another request would cut the power to the next incarnation.
     */
    boolean isConfirmed(int host) {
        if (incarnation[host] == 0 || incarnation[host] != state.seen.incarnation(host)) {
            return false;
        }
        return askedNanos[host] - state.seen.signNanos[host] >= state.timings.longestTimeoutNanos();
    }

    /**
     * Whether the host is proven dead: a read that started more than one I/O time after the answer has shown no sign of
     * life.
     */
    boolean isProven(int host) {
        return isConfirmed(host) && state.seen.observedNanos[host] - answeredNanos[host] > state.timings.ioBoundNanos();
    }
}
