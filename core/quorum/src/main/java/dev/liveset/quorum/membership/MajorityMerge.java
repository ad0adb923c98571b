package dev.liveset.quorum.membership;

import dev.liveset.HostSet;

/**
 * The variant of {@link ViewMerge} for the majority policy, in which hosts without the statefile stay in the view as
 * long as they are heard. It repeatedly drops the lowest-scoring host that does not hear all remaining hosts.
 *
 * <p>The score compares, in order: the total weight of the hosts heard, their number, whether the host has the
 * statefile, and the lowest index heard (lower is better). On a tie, the host with the highest index is dropped.
 */
public final class MajorityMerge {
    private MajorityMerge() {}

    /**
     * Reduces this host's heartbeat domain in the view to the hosts that remain after the merge. The statefile domain
     * is unchanged.
     */
    public static void merge(SurvivalView view) {
        boolean reads = HostSet.contains(view.sfdomain, view.self);
        long statefile = reads ? writers(view) : 0;
        long left = view.hbdomain | statefile;
        for (long rest = HostSet.without(view.hbd(), view.self); !reads && rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest); // A host without the statefile relies on the others' reports.
            left |= view.heardHbdomain[host];
            statefile |= view.heardSfdomain[host];
        }
        left &= view.liveset;
        for (int weakest = weakest(view, left, statefile); weakest >= 0; weakest = weakest(view, left, statefile)) {
            left = HostSet.without(left, weakest);
        }
        view.hbdomain = HostSet.contains(left, view.self) ? view.hbdomain & left : 0;
    }

    /**
     * Returns the hosts in the statefile domain that also see themselves there. The others' sections are readable only
     * by chance.
     */
    private static long writers(SurvivalView view) {
        long writers = HostSet.of(view.self);
        for (long rest = view.sfdomain; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            writers |= view.readSfdomain[host] & HostSet.of(host);
        }
        return writers;
    }

    /** Returns the lowest-scoring host that does not hear all remaining hosts, or -1 if there is none. */
    private static int weakest(SurvivalView view, long left, long statefile) {
        int weakest = -1;
        long lowestScore = Long.MAX_VALUE;
        for (long rest = left; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long hears = hearsAndIsHeard(view, host, left);
            long score = score(view, hears & view.liveset, HostSet.contains(statefile, host));
            if (!HostSet.isSubset(left, hears) && score <= lowestScore) {
                weakest = host;
                lowestScore = score;
            }
        }
        return weakest;
    }

    /**
     * Like {@link #hears}, but for a host that is seen only on the statefile, a link counts only if it works both ways.
     * A host that can no longer send still reports that it hears all the others.
     */
    private static long hearsAndIsHeard(SurvivalView view, int host, long left) {
        long heard = hears(view, host, left);
        boolean isSilent = host != view.self && HostSet.contains(view.sfdomain & ~view.hbdomain, host);
        for (long rest = isSilent ? HostSet.without(heard, host) : 0; rest != 0; rest &= rest - 1) {
            int other = HostSet.lowest(rest);
            heard = HostSet.contains(hears(view, other, left), host) ? heard : HostSet.without(heard, other);
        }
        return heard;
    }

    /**
     * Returns the hosts that the given host hears, according to the channel on which it is visible. If it is visible on
     * neither, returns the hosts that report hearing it.
     */
    private static long hears(SurvivalView view, int host, long left) {
        if (host == view.self) {
            return view.hbdomain;
        }
        if (HostSet.contains(view.sfdomain, host)) {
            return view.readHbdomain[host];
        }
        if (HostSet.contains(view.hbdomain, host)) {
            return view.heardHbdomain[host];
        }
        long hearers = HostSet.of(host);
        for (long rest = left & view.hbdomain; rest != 0; rest &= rest - 1) {
            int other = HostSet.lowest(rest);
            boolean tells = other != view.self && HostSet.contains(view.heardHbdomain[other], host);
            hearers = tells ? HostSet.with(hearers, other) : hearers;
        }
        return hearers;
    }

    private static long score(SurvivalView view, long sees, boolean statefile) {
        return SurvivalRules.score(view, sees) + (statefile ? 128 : 0);
    }
}
