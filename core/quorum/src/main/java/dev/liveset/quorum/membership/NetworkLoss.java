package dev.liveset.quorum.membership;

import static dev.liveset.quorum.membership.NetworkSigns.CARRIER_LOST;
import static dev.liveset.quorum.membership.NetworkSigns.KNOWS_RULE_3;
import static dev.liveset.quorum.membership.NetworkSigns.MOSTLY_DEAF;
import static dev.liveset.quorum.membership.NetworkSigns.RULE_3;
import static dev.liveset.quorum.membership.NetworkSigns.WITNESS_LOST;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.internal.Phase;

/**
 * Survival rule 3: the whole pool has lost the network, but the members still see each other in the statefile. No side
 * is better than another, so no host fences itself. PROTOCOL.md §5 proves that no VM runs twice under this rule.
 */
public final class NetworkLoss {
    /** A switch's ports come back one by one. A host waits this long for the last one before it decides again. */
    private static final long PORTS_COME_BACK_NANOS = 30_000_000_000L;

    private static final int MANY_HOSTS = 3;

    private final LivesetState state;
    private final Sightings seen;
    /** Since when this host has heard some members again, but not all of them. */
    private long heardAgainNanos = Sightings.NEVER;

    public NetworkLoss(LivesetState state) {
        this.state = state;
        this.seen = state.seen;
    }

    /**
     * Whether the rule holds, based on what all members publish in this round. They must all see each other on the
     * statefile and support the rule. No host enters a domain during a round, and the signs are frozen. A host that
     * checks slightly later therefore gets the same result, unless another host has been lost.
     */
    boolean isProven() {
        long members = state.current & state.sfdomain;
        if (state.pool.mode() == PoolConfig.Mode.INTEROP
                || state.sr2
                || !HostSet.contains(members, state.self)
                || HostSet.size(members) < 2) {
            return false;
        }
        int all = -1;
        int any = 0;
        boolean deaf = true;
        for (long rest = members; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            boolean self = host == state.self;
            int signs = self ? state.networkSigns() : seen.readNetworkSigns[host];
            long hears = (self ? state.hbdomain : seen.readHbdomain[host]) & members;
            long sees = (self ? state.sfdomain : seen.readSfdomain[host]) & state.current;
            if (sees != members || !self && seen.readCurrent[host] != state.current) {
                return false;
            }
            all &= signs;
            any |= signs;
            deaf &= hears == HostSet.of(host);
        }
        boolean unplugged = (all & CARRIER_LOST) != 0;
        boolean evident = HostSet.size(members) >= MANY_HOSTS || (all & WITNESS_LOST) != 0 || (any & RULE_3) != 0;
        return (all & KNOWS_RULE_3) != 0 && (unplugged || deaf && evident || isLostByAll());
    }

    /**
     * Whether every member is on the statefile, and says there that it loses most packets from all others. Links then
     * time out one by one, and a round would reset hosts by chance. A lost carrier names a culprit.
     */
    boolean isLostByAll() {
        if ((state.networkSigns() & (MOSTLY_DEAF | CARRIER_LOST)) != MOSTLY_DEAF
                || state.sr2
                || !HostSet.isSubset(state.current, state.sfdomain)) {
            return false;
        }
        for (long rest = HostSet.without(state.current, state.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if ((seen.readNetworkSigns[host] & (MOSTLY_DEAF | CARRIER_LOST)) != MOSTLY_DEAF
                    || seen.readCurrent[host] != state.current) {
                return false;
            }
        }
        return true;
    }

    /**
     * Begins the rule without a round when all members lose most packets and one has timed out. Ends it when this host
     * hears all members again, or still misses one long after it heard the first.
     */
    void advance(long nowNanos) {
        long others = HostSet.without(state.current & state.sfdomain, state.self);
        long heard = others & state.hbdomain;
        boolean isShared = (state.networkLost || heard != others) && isLostByAll();
        state.networkLost |= isShared;
        if (!state.networkLost || isShared || heard == 0 && others != 0) {
            heardAgainNanos = Sightings.NEVER;
            return;
        }
        heardAgainNanos = heardAgainNanos == Sightings.NEVER ? nowNanos : heardAgainNanos;
        state.networkLost = heard != others && nowNanos - heardAgainNanos < PORTS_COME_BACK_NANOS;
    }

    /**
     * Whether the section of a member that this host cannot hear shows that it has started a round. By the time a round
     * ends on this host, all members have shown a later phase ({@link Rendezvous#THIRD}), so the same round never
     * triggers this twice.
     */
    boolean isCalled() {
        long unheard = state.networkLost ? state.current & state.sfdomain & ~state.hbdomain : 0;
        for (long rest = unheard; rest != 0; rest &= rest - 1) {
            int phase = seen.readPhase[HostSet.lowest(rest)];
            if (phase >= Phase.FHREADY.ordinal() && phase <= Phase.FH2DONE.ordinal()) {
                return true;
            }
        }
        return false;
    }
}
