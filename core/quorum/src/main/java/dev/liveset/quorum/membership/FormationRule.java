package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;

/**
 * Decides whether a starting host may form a liveset without the missing hosts. Only the largest part of the pool may
 * do so, and never two parts.
 */
final class FormationRule {
    private final LivesetState state;
    private final Sightings seen;
    private final SilenceRule silence;
    private final boolean besideXhad;
    /** The start time of the latest read that cannot show this host's proposal to form a liveset. */
    private long proposedNanos;

    FormationRule(LivesetState state, SilenceRule silence) {
        this.state = state;
        this.seen = state.seen;
        this.silence = silence;
        this.besideXhad = state.pool.mode() == PoolConfig.Mode.INTEROP;
    }

    /**
     * Two parts of a starting pool may each consider themselves the largest, because each has seen only older sections
     * of the other. Unlike xhad, a host therefore first writes its proposal to its section. It forms the liveset only
     * after a read that shows this proposal and no other host's proposal that omits this host. Of any two such hosts,
     * at least one sees the other. The host with the higher index withdraws its proposal. The host with the lower index
     * waits until the other has withdrawn, formed a liveset or fallen silent.
     */
    boolean mayForm(long present) {
        if (besideXhad) {
            return true;
        }
        boolean waits = false;
        for (long rest = HostSet.without(state.counted & ~state.confirmedOff(), state.self);
                rest != 0;
                rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (contends(host, present) && !silence.isStill(host)) {
                if (host < state.self && !seen.isUnusable(host)) {
                    state.proposed = 0;
                    return false;
                }
                waits = true;
            }
        }
        if (state.proposed != present) {
            state.proposed = present;
            proposedNanos = seen.observedNanos[state.self];
            return false;
        }
        return !waits && seen.readProposed[state.self] == present && seen.observedNanos[state.self] > proposedNanos;
    }

    /** Whether, according to the last read, the host may be about to form a liveset without this one. */
    private boolean contends(int host, long present) {
        if (HostSet.contains(present, host)) {
            return seen.readProposed[host] != 0 && !HostSet.contains(seen.readProposed[host], state.self);
        }
        boolean unseen = seen.isUnusable(host) || seen.observedNanos[host] < seen.observedNanos[state.self];
        return unseen || seen.readProposed[host] != 0;
    }

    /**
     * Whether this host, or a host that it hears, sees more hosts than any other host that writes. In a tie the greater
     * weight wins, and then the lowest index.
     */
    boolean inLargestPartition() {
        int best = -1;
        int bestSize = 0;
        int bestWeight = 0;
        for (long rest = state.sfdomain; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            int size = HostSet.size(
                    host == state.self
                            ? state.hbdomain & state.sfdomain
                            : seen.readHbdomain[host] & seen.readSfdomain[host]);
            int weight = besideXhad ? 0 : seen.weight[host];
            if (size > bestSize || size == bestSize && size > 0 && weight > bestWeight) {
                best = host;
                bestSize = size;
                bestWeight = weight;
            }
        }
        return best >= 0 && (best == state.self || HostSet.contains(state.hbdomain, best));
    }
}
