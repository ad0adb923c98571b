package dev.liveset.quorum.membership;

import dev.liveset.HostSet;

/**
 * The hosts that a member lists as excluded because they are fenced, or an operator has confirmed that they are off
 * (PROTOCOL.md §6, <i>Kept out</i>). A host stays on the list until it joins again.
 */
final class ConfirmedHosts {
    private final LivesetState state;
    private long confirmed;
    private long listed;

    ConfirmedHosts(LivesetState state) {
        this.state = state;
    }

    void add(int host) {
        confirmed = HostSet.with(confirmed, host);
    }

    void onAdmitted(int host) {
        confirmed = HostSet.without(confirmed, host);
        listed = HostSet.without(listed, host);
    }

    /** Called after a read. A confirmation may have been given to a single member, so the others copy its list. */
    void update() {
        Sightings seen = state.seen;
        long outside = state.online() ? state.counted & ~state.current : 0;
        if (outside == 0) {
            return;
        }
        long knowing = 0;
        long older = 0;
        for (long rest = outside; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if ((seen.readNetworkSigns[host] & NetworkSigns.KNOWS_GOODBYE) != 0) {
                knowing = HostSet.with(knowing, host);
            } else if (!state.isEmpty(host)) {
                older = HostSet.with(older, host);
            }
        }
        for (long rest = state.current & state.sfdomain; rest != 0; rest &= rest - 1) {
            confirmed |= seen.readExcluded[HostSet.lowest(rest)] & knowing & state.gone() & ~seen.excluded;
        }
        // A smaller group must not keep out those who could form the pool after it. A majority's lease needs no list.
        if (!state.majority && 2 * HostSet.size(state.current & state.proposed) > HostSet.size(state.counted)) {
            confirmed |= state.leftBehind() & knowing & ~seen.excluded;
        }
        // An older release assumes that a damaged section lists only hosts that have the excluded flag.
        listed = older == 0 ? confirmed & outside : 0;
    }

    long listed() {
        return listed;
    }
}
