package dev.liveset.quorum.membership;

import dev.liveset.HostSet;

/**
 * Merges the hosts' views of a failure when they did not become equal in time; see fault handling in
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. It first drops the hosts that have lost the statefile. Then
 * it repeatedly drops the lowest-scoring host, until that host hears all remaining hosts. Every host that has the same
 * snapshot gets the same result.
 */
public final class ViewMerge {
    private ViewMerge() {}

    /** Reduces this host's domains in the view to the hosts that remain after the merge. */
    public static void merge(SurvivalView view, QuorumRules rules) {
        long graph = 0;
        for (long rest = view.sfdomain; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (host == view.self || hasStatefile(view, host)) {
                graph = HostSet.with(graph, host);
            }
        }
        rules.hitMergeWithout(view.sfdomain & ~graph);
        view.sfdomain = graph;
        long left = graph & view.liveset;
        while (left != 0) {
            int lowest = lowestScored(view, left);
            if (HostSet.isSubset(left, hears(view, lowest))) {
                break;
            }
            rules.hitMergedAway(view, left, lowest);
            left = HostSet.without(left, lowest);
        }
        view.hbdomain = HostSet.contains(left, view.self) ? view.hbdomain & left : 0;
    }

    /**
     * Returns whether the host reports on both channels that it has the statefile. For xhad, any member in its
     * statefile domain is enough. Liveset requires the host itself to be in it, because a host whose writes are torn
     * can still read the others, and some of them occasionally read one of its writes.
     */
    private static boolean hasStatefile(SurvivalView view, int host) {
        long needed = view.besideXhad ? view.liveset : HostSet.of(host);
        boolean onStatefile = (view.readSfdomain[host] & needed) != 0;
        boolean onHeartbeat = !HostSet.contains(view.hbdomain, host) || (view.heardSfdomain[host] & needed) != 0;
        return onStatefile && onHeartbeat;
    }

    /**
     * Returns the members that the host hears and that also hear it. Unlike in xhad, both directions count. A host that
     * can no longer send still reports that it hears every host, and would otherwise push working hosts out of the
     * view.
     */
    static long hears(SurvivalView view, int host) {
        long heard = view.readHbdomain[host] & view.liveset;
        for (long rest = view.besideXhad ? 0 : HostSet.without(heard, host); rest != 0; rest &= rest - 1) {
            int other = HostSet.lowest(rest);
            heard = HostSet.contains(view.readHbdomain[other], host) ? heard : HostSet.without(heard, other);
        }
        return heard;
    }

    private static int lowestScored(SurvivalView view, long hosts) {
        int lowest = -1;
        long lowestScore = Long.MAX_VALUE;
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long score = score(view, host);
            if (score <= lowestScore) { // On equal scores, the highest index is dropped.
                lowest = host;
                lowestScore = score;
            }
        }
        return lowest;
    }

    /** xhad's merge also counts the hosts that are heard but have lost the statefile. */
    static long score(SurvivalView view, int host) {
        return view.besideXhad
                ? SurvivalRules.score(view, hears(view, host))
                : SurvivalRules.partitionScore(view, host);
    }
}
