package dev.liveset.quorum.membership;

import dev.liveset.statefile.sections.HostSection;

/**
 * The bits with which a host describes its own network connection in its section. See survival rule 3 in
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>.
 */
public final class NetworkSigns {
    /**
     * The host supports survival rule 3. After a start, it also waits to form a liveset until any hosts that run under
     * survival rule 2 must be dead. Hosts of older releases do neither.
     */
    public static final int KNOWS_RULE_3 = 1;
    /** None of the host's network links has had a carrier recently. */
    public static final int CARRIER_LOST = 1 << 1;
    /** The host used to reach the pool's witness but has not reached it recently. */
    public static final int WITNESS_LOST = 1 << 2;
    /** The host is currently running under survival rule 3, because the whole network is down. */
    public static final int RULE_3 = 1 << 3;

    /** The host supports host lists that are not sorted by id, and slots that pass to another host. */
    public static final int KNOWS_ANY_ID = 1 << 4;
    /**
     * The host says goodbye when it leaves. Before it forms a liveset, it allows for survival rule 2 under either
     * policy, and for members that list a host because it was confirmed off.
     */
    public static final int KNOWS_GOODBYE = 1 << 5;
    /** This incarnation has left, and will never act as a member again. */
    static final int GOODBYE = 1 << 6;

    /**
     * The host is losing most packets from each of several members. Unlike the other signs, a round does not freeze it.
     */
    public static final int MOSTLY_DEAF = 1 << 7;

    /** A long storage outage would reset the host. Only reports use this. */
    public static final int OUTAGE_RESETS = 1 << 8;

    /** The host keeps failing to write its manifest, and asks the master to show whether that is possible. */
    public static final int MANIFEST_FAILS = 1 << 9;

    /**
     * The place of the seven bits in which the master says which of the hosts with {@link #MANIFEST_FAILS} holds up the
     * pool: 1 for none, or 2 plus that host's index. Other hosts write 1, and releases before 0.6.0 write 0.
     */
    public static final int BLOCKER_SHIFT = 10;

    /** No late write can hide this edition from a host that was removed from the pool. */
    public static final int REMOVALS_LAST = HostSection.REMOVALS_LAST;

    /** What a link with a carrier adds to the weight of its host. */
    public static final int LINK_WEIGHT = 16;

    private NetworkSigns() {}
}
