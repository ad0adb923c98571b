package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.internal.RuleBranch;

/**
 * The survival rules in <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>, as pure functions of a
 * {@link SurvivalView}. If two disjoint groups of hosts have the same view, at most one of them survives.
 */
public final class SurvivalRules {
    /** The result of survival rule 1 for this host, with its reason. */
    public enum Rule1 {
        HEARS_ALL(true, RuleBranch.RULE_1_HEARS_ALL),
        WINNER(true, RuleBranch.RULE_1_WINNER),
        WITH_WINNER(true, RuleBranch.RULE_1_WITH_WINNER),
        NOT_WITH_WINNER(false, RuleBranch.RULE_1_NOT_WITH_WINNER),
        /**
         * The host cannot write the statefile or was dropped when the views were merged. xhad does not have this case.
         */
        NOT_IN_OWN_RESULT(false, RuleBranch.RULE_1_NOT_IN_OWN_RESULT);

        /** Whether the host survives. */
        public final boolean survives;

        final RuleBranch branch;

        Rule1(boolean survives, RuleBranch branch) {
            this.survives = survives;
            this.branch = branch;
        }
    }

    private SurvivalRules() {}

    /**
     * Evaluates survival rule 1: this host survives if it hears every member that has the statefile, or is in the best
     * partition.
     *
     * <p>Unlike in xhad, the host must also be in both of its own domains. Otherwise a host that can hear and read but
     * not write would keep running until a fence request or its watchdog stopped it. A host that was dropped in the
     * merge hears no host and loses anyway.
     */
    public static Rule1 rule1(SurvivalView view) {
        long hbd = view.hbd();
        long sfd = view.sfd();
        boolean inResult = HostSet.contains(sfd, view.self) && HostSet.contains(hbd, view.self);
        if (!inResult) {
            return Rule1.NOT_IN_OWN_RESULT;
        }
        if (sfd != 0 && HostSet.isSubset(sfd, hbd)) {
            return Rule1.HEARS_ALL;
        }
        int best = bestPartition(view);
        if (best == view.self) {
            return Rule1.WINNER;
        }
        boolean withBest = best >= 0
                && HostSet.contains(view.hbdomain, best)
                && HostSet.contains(view.sfdomain, best)
                && HostSet.contains(view.readHbdomain[best], view.self)
                && HostSet.contains(view.readSfdomain[best], view.self);
        return withBest ? Rule1.WITH_WINNER : Rule1.NOT_WITH_WINNER;
    }

    /** Returns whether this host survives by rule 1, and counts the branch in {@code rules}. */
    public static boolean rule1(SurvivalView view, QuorumRules rules) {
        Rule1 found = rule1(view);
        rules.hitRule1(view, found);
        return found.survives;
    }

    /**
     * Evaluates survival rule 2: no host has the statefile, and every configured host is accounted for. Unlike in xhad,
     * a host that was properly removed counts as excluded. {@code Lease.heardByAllNanos} decides how long a host may
     * run under this rule.
     */
    public static boolean rule2(SurvivalView view) {
        long hbd = view.hbd();
        for (int host = 0; host < view.hostCount; host++) {
            boolean accounted;
            if (!HostSet.contains(hbd, host)) {
                accounted = HostSet.contains(view.excluded | view.leftBehind, host);
            } else if (host == view.self) {
                accounted = !view.statefileAccess;
            } else {
                accounted = !HostSet.contains(view.heardSfdomain[host], host);
            }
            if (!accounted) {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns the index of the host with the best partition, or -1 if no partition has a score. The lowest index wins a
     * tie. A host that is missing from its own domains cannot win, because it will not survive. Interop pools are the
     * exception: they follow xhad, which lets such a host win.
     */
    public static int bestPartition(SurvivalView view) {
        int best = -1;
        long bestScore = 0;
        for (long rest = view.sfd(); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            long score = partitionScore(view, host);
            boolean mayWin = view.besideXhad || HostSet.contains(sees(view, host), host);
            if (mayWin && score > bestScore) {
                best = host;
                bestScore = score;
            }
        }
        return best;
    }

    /** Returns the hosts on the given host's side. In a strict pool, only members count, and links that work both ways. */
    static long sees(SurvivalView view, int host) {
        if (!view.besideXhad) {
            return ViewMerge.hears(view, host) & view.readSfdomain[host];
        }
        return host == view.self ? view.sfdomain & view.hbdomain : view.readSfdomain[host] & view.readHbdomain[host];
    }

    /** In a strict pool this is the score of the merge too, so the two never choose different winners. */
    static long partitionScore(SurvivalView view, int host) {
        long score = score(view, sees(view, host));
        return view.besideXhad ? score / 256 * 256 : score;
    }

    /** Combines into one number, most significant first: the hosts' total weight, their number, and their lowest index. */
    static long score(SurvivalView view, long hosts) {
        long weights = 0;
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            weights += view.weight[HostSet.lowest(rest)];
        }
        return weights * 65_536 + HostSet.size(hosts) * 256L + (hosts == 0 ? 0 : 64 - HostSet.lowest(hosts));
    }
}
