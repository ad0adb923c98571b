package dev.liveset.quorum.membership;

import dev.liveset.HostSet;

/**
 * Step 1 of fault handling, after the first rendezvous (PROTOCOL.md §5). This host waits for each host that has been
 * quiet on a channel for a quarter of that channel's timeout. The wait ends when the host shows up on that channel or
 * drops out of the domain. This keeps a link or host that has just failed out of the view.
 */
final class FreshLook {
    private final LivesetState state;
    private final Sightings seen;
    private long beganNanos;
    private long unheard;
    private long unmoved;

    FreshLook(LivesetState state) {
        this.state = state;
        this.seen = state.seen;
    }

    /** Starts the wait and records the hosts to wait for. */
    void begin(long nowNanos) {
        beganNanos = nowNanos;
        unheard = 0;
        unmoved = 0;
        for (int host = 0; host < seen.hostCount; host++) {
            boolean late = nowNanos - seen.heardNanos[host] > state.timings.heartbeatTimeoutNanos() / 4;
            if (host != state.self && HostSet.contains(state.hbdomain, host) && late) {
                unheard = HostSet.with(unheard, host);
            }
            boolean still = nowNanos - seen.movedNanos[host] > state.stallNanos();
            // A resumed agent knows nothing about the sections until its first cycle.
            boolean isNew = host == state.self && seen.resumesUnread();
            if (HostSet.contains(state.sfdomain, host) && (still || isNew)) {
                unmoved = HostSet.with(unmoved, host);
            }
        }
    }

    /** Whether every awaited host has been seen since the wait started, or has left the domain. */
    boolean isDone() {
        unheard &= state.hbdomain;
        for (long rest = unheard; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (seen.heardNanos[host] > beganNanos) {
                unheard = HostSet.without(unheard, host);
            }
        }
        unmoved &= state.sfdomain;
        for (long rest = unmoved; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (seen.movedNanos[host] > beganNanos) {
                unmoved = HostSet.without(unmoved, host);
            }
        }
        return (unheard | unmoved) == 0;
    }
}
