package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;

/** Turns what the members publish into the one view on which a host is judged (PROTOCOL.md §5, step 2). */
public final class ViewAgreement {
    private ViewAgreement() {}

    /**
     * Fills the view, and merges it if the members disagree.
     *
     * @return whether survival rule 3 holds, in which case no host is judged
     */
    public static boolean settle(LivesetState state, NetworkLoss network, SurvivalView view) {
        takeSnapshot(state, view);
        boolean rule3 = network.isProven();
        if (!rule3 && !isConsistent(state)) {
            view.dropLeavers(state.saidGoodbye());
            if (state.majority) {
                MajorityMerge.merge(view);
            } else {
                ViewMerge.merge(view, state.rules);
            }
        }
        return rule3;
    }

    /** Whether all members that this host sees publish the same domains as it does. */
    static boolean isConsistent(LivesetState state) {
        Sightings seen = state.seen;
        long liveset = state.current;
        long hbd = state.hbdomain & liveset;
        long sfd = state.sfdomain & liveset;
        for (long rest = HostSet.without(hbd, state.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long theirs = seen.heardSfdomain[host] & liveset;
            if ((seen.heardHbdomain[host] & liveset) != hbd || theirs != sfd && !isExcused(state, host, theirs, sfd)) {
                return false;
            }
        }
        for (long rest = HostSet.without(sfd, state.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if ((seen.readHbdomain[host] & liveset) != hbd || (seen.readSfdomain[host] & liveset) != sfd) {
                return false;
            }
        }
        return true;
    }

    /** Whether every member of a strict pool sees every other on the statefile, so that only the network is in doubt. */
    static boolean allShareTheStatefile(LivesetState state) {
        long everywhere = state.sfdomain;
        for (long rest = HostSet.without(state.current, state.self); rest != 0; rest &= rest - 1) {
            everywhere &= state.seen.readSfdomain[HostSet.lowest(rest)];
        }
        return state.isStrict() && HostSet.isSubset(state.current, everywhere);
    }

    /**
     * Whether the views differ only because one of the two hosts has lost the statefile and both know it. The majority
     * policy accepts that.
     */
    private static boolean isExcused(LivesetState state, int host, long theirSfd, long ownSfd) {
        boolean theyLost = theirSfd == 0 && !HostSet.contains(ownSfd, host);
        boolean weLost = ownSfd == 0 && !HostSet.contains(theirSfd, state.self);
        return state.majority && (theyLost || weLost);
    }

    static void takeSnapshot(LivesetState state, SurvivalView view) {
        Sightings seen = state.seen;
        view.self = state.self;
        view.hostCount = seen.hostCount;
        view.configured = state.counted;
        view.liveset = state.current;
        view.hbdomain = state.hbdomain;
        view.sfdomain = state.sfdomain;
        view.statefileAccess = state.statefileAccess;
        view.sr2 = state.sr2;
        view.besideXhad = state.pool.mode() == PoolConfig.Mode.INTEROP;
        view.excluded = state.listed();
        // A host that is still asking to join is on no other side. If it enters after all, the lease and the silence
        // rule cover that: neither relies on this view.
        long asking = view.besideXhad ? HostSet.EMPTY : seen.heardJoining & state.hbdomain & ~state.current;
        view.gone = state.gone() | state.departed() | asking;
        view.leftBehind = state.leftBehind() | asking;
        System.arraycopy(seen.heardHbdomain, 0, view.heardHbdomain, 0, seen.hostCount);
        System.arraycopy(seen.readHbdomain, 0, view.readHbdomain, 0, seen.hostCount);
        System.arraycopy(seen.readSfdomain, 0, view.readSfdomain, 0, seen.hostCount);
        System.arraycopy(seen.heardSfdomain, 0, view.heardSfdomain, 0, seen.hostCount);
        System.arraycopy(seen.weight, 0, view.weight, 0, seen.hostCount);
        view.readHbdomain[state.self] = state.hbdomain;
        view.readSfdomain[state.self] = state.sfdomain;
        view.weight[state.self] = state.weight;
        view.dropLeavers(state.goodbyes.absent()); // Some members may have published their domains before a goodbye.
    }
}
