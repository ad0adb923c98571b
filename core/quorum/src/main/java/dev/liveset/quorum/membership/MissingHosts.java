package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.internal.ConfigDigest;
import java.util.Arrays;

/**
 * Decides whether the hosts that are missing at a start could still be running under survival rule 2 (PROTOCOL.md §5,
 * <i>Forming without missing hosts</i>). Under that rule, a host can run indefinitely only while every other host
 * either vouches for it or is listed as excluded in its section. Its time is therefore limited as soon as one unlisted
 * host cannot vouch for it.
 */
final class MissingHosts {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final LivesetState state;
    private final Sightings seen;
    private final SilenceRule silence;
    private final int hostsDigest;
    /** For each host: the time from which it no longer vouches for any peer. */
    private final long[] endNanos = new long[HostSet.MAX_HOSTS];
    /** For each missing host: when the last echo that could have kept it running expires. */
    private final long[] expiryNanos = new long[HostSet.MAX_HOSTS];

    private long expiredNanos;

    MissingHosts(LivesetState state, SilenceRule silence) {
        this.state = state;
        this.seen = state.seen;
        this.silence = silence;
        hostsDigest = ConfigDigest.hosts(state.pool);
    }

    /**
     * Returns the hosts that no amount of waiting can prove to have ended.
     *
     * @param starting the hosts that are known to be starting, including this one
     */
    long mayRun(long starting) {
        long fullSilence = silence.silenceNanos();
        long formingSilence = silence.formingSilenceNanos();
        Arrays.fill(endNanos, UNKNOWN);
        Arrays.fill(expiryNanos, UNKNOWN);
        long ended = 0;
        long strangers = strangers(starting);
        for (long rest = state.counted & ~strangers; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (HostSet.contains(starting, host)) {
                endNanos[host] = host == state.self ? seen.beganNanos : Math.max(seen.beganNanos, seen.bootNanos[host]);
            } else if (state.hasLeft(host) || silence.otherProof(host) != null) {
                endNanos[host] = seen.signNanos[host];
            }
            if (!HostSet.contains(starting & state.hbdomain, host)) {
                // A late write may have restored that section, while a later incarnation runs for the outage time.
                endNanos[host] = Math.max(endNanos[host], seen.signNanos[host] + formingSilence);
            }
            ended = endNanos[host] == UNKNOWN ? ended : HostSet.with(ended, host);
        }
        // Process the hosts in the order in which they end, so that each gets the earliest provable end.
        long unused = state.counted;
        for (int first = earliest(unused); first >= 0; first = earliest(unused)) {
            unused = HostSet.without(unused, first);
            long unaware = HostSet.contains(state.newcomers, first) ? strangers : HostSet.EMPTY;
            for (long rest = unused & ~ended & ~unaware; rest != 0; rest &= rest - 1) {
                int host = HostSet.lowest(rest);
                if (expiryNanos[host] == UNKNOWN && needs(host, first)) {
                    expiryNanos[host] = endNanos[first] + fullSilence;
                    endNanos[host] = Math.max(expiryNanos[host], seen.signNanos[host] + formingSilence);
                }
            }
        }
        long confirmed = state.confirmedOff();
        expiredNanos = Sightings.NEVER;
        for (long rest = state.counted & ~ended & ~unused & ~confirmed; rest != 0; rest &= rest - 1) {
            expiredNanos = Math.max(expiredNanos, expiryNanos[HostSet.lowest(rest)]);
        }
        return unused & ~confirmed;
    }

    /** Whether every echo that could keep a host running has expired, except for hosts returned by {@link #mayRun}. */
    boolean haveExpired() {
        return seen.observedNanos[state.self] >= expiredNanos;
    }

    /**
     * Returns the hosts that may be members under an edition that has none of the starting hosts. Nothing limits such a
     * member's lease, so its section proves no end: a late write may have put it there.
     */
    private long strangers(long starting) {
        if (!HostSet.isSubset(starting & state.hbdomain, state.newcomers)) {
            return HostSet.EMPTY;
        }
        long strangers = HostSet.EMPTY;
        long mayBeMembers = state.counted;
        for (long rest = state.counted & ~(state.newcomers & seen.starting); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (seen.readHostsDigest[host] == hostsDigest) {
                // Any other host has since joined only under this edition.
                mayBeMembers &= seen.readCurrent[host];
            } else if (seen.readHostsDigest[host] != 0) {
                strangers = HostSet.with(strangers, host);
            }
        }
        return strangers & mayBeMembers & ~state.newcomers;
    }

    private int earliest(long hosts) {
        int first = -1;
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            first = endNanos[host] < (first < 0 ? UNKNOWN : endNanos[first]) ? host : first;
        }
        return first;
    }

    /**
     * Whether the host cannot consider {@code other} kept out, and so can run indefinitely only while {@code other}
     * vouches for it.
     */
    private boolean needs(int host, int other) {
        if (seen.unreadableNanos[host] != Sightings.NEVER
                && seen.observedNanos[state.self] - seen.unreadableNanos[host]
                        > state.timings.statefileTimeoutNanos()) {
            return false; // No read can prove its silence.
        }
        // A damaged section may have listed any host.
        return !seen.isUnusable(host) && !HostSet.contains(seen.readExcluded[host], other);
    }
}
