package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.fencing.SurvivalFacts;

/**
 * The snapshot from which a host decides whether it survives; see fault handling in
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. It holds this host's domains and those that every other host
 * publishes on each channel, in arrays by host index. {@code FaultHandler} fills it, {@link ViewMerge} reduces it, and
 * {@link SurvivalRules} reads it.
 */
public final class SurvivalView {
    public int self;
    public int hostCount;
    public long configured;
    public long liveset;
    /** This host's heartbeat domain and, below, its statefile domain. The merge reduces both. */
    public long hbdomain;

    public long sfdomain;
    public boolean statefileAccess;
    public boolean sr2;
    /** Whether other hosts may run xhad, which has its own rules for merging views and choosing the best partition. */
    public boolean besideXhad;

    public long excluded;
    /** The configured hosts that are in no liveset, are still asking to join, or have left cleanly. */
    public long gone;
    /**
     * The hosts in {@link #gone} that will not form their own liveset while others run under survival rule
     * 2.
     */
    public long leftBehind;

    /** The domains that each host publishes in its section. This host's entries are its own domains. */
    public final long[] readHbdomain = new long[HostSet.MAX_HOSTS];

    public final long[] readSfdomain = new long[HostSet.MAX_HOSTS];
    /** The domains that each host publishes in its heartbeats. */
    public final long[] heardHbdomain = new long[HostSet.MAX_HOSTS];

    public final long[] heardSfdomain = new long[HostSet.MAX_HOSTS];
    /** The committed weight of each host, including this one. */
    public final int[] weight = new int[HostSet.MAX_HOSTS];

    /** How long this host's cycles have been late, if that is why it is judged; otherwise 0. */
    public long lackedNanos;

    /** Drops hosts that have left cleanly from every domain. Otherwise one of them could win against a live host. */
    void dropLeavers(long leavers) {
        gone |= leavers;
        hbdomain &= ~leavers;
        sfdomain &= ~leavers;
        for (int host = 0; host < hostCount; host++) {
            readHbdomain[host] &= ~leavers;
            readSfdomain[host] &= ~leavers;
            heardHbdomain[host] &= ~leavers;
            heardSfdomain[host] &= ~leavers;
        }
    }

    /** Returns the members of the liveset that this host hears. */
    public long hbd() {
        return hbdomain & liveset;
    }

    /** Returns the members of the liveset that this host sees writing to the statefile. */
    public long sfd() {
        return sfdomain & liveset;
    }

    /** Converts this view into the facts that the fencing policy needs. */
    public SurvivalFacts facts(boolean rule1, boolean rule2) {
        long others = HostSet.without(sfd(), self);
        for (long rest = HostSet.without(hbd(), self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (HostSet.contains(heardSfdomain[host], host)) {
                others = HostSet.with(others, host);
            }
        }
        return new SurvivalFacts(self, configured, liveset, gone, hbd(), sfd(), others != 0, sr2, rule1, rule2);
    }
}
