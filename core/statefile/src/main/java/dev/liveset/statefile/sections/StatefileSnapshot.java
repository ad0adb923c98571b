package dev.liveset.statefile.sections;

import dev.liveset.HostSet;
import dev.liveset.statefile.SectionStatus;
import java.util.Arrays;

/**
 * The result of one read of the statefile: the global section and each configured host's section, each with a status.
 * Instances are reused. A section's content is meaningful only if its status is usable.
 */
public final class StatefileSnapshot {
    /** When the read started, in nanoseconds on the reader's clock. */
    public long beganNanos;

    public SectionStatus globalStatus = SectionStatus.UNREADABLE;
    public final GlobalSection global = new GlobalSection();
    public final SectionStatus[] status = new SectionStatus[HostSet.MAX_HOSTS];
    /**
     * For each host, a checksum of its section's raw bytes if the section was read but is not usable, so that changes
     * can still be detected. Otherwise 0, including for an unreadable section.
     */
    public final int[] fingerprint = new int[HostSet.MAX_HOSTS];

    /** The hosts whose sections are unreadable because of an I/O error, and not because the device is too small. */
    public long badBlocks;

    /**
     * For each slot, the id of a host that has written there although this host's configuration does not put it there;
     * otherwise null. This is checked only until this host has joined a liveset.
     */
    public final String[] strangers = new String[HostSet.MAX_HOSTS];

    /** For each slot, a checksum of what an unexpected host wrote there, so that changes can be detected. */
    public final int[] strangerMark = new int[HostSet.MAX_HOSTS];

    /** The slots beyond this host's host list that are unreadable or damaged, and so might hide an unknown host. */
    public long hiddenPlaces;

    /** The slots of unexpected hosts that had no armed watchdog and did not leave cleanly, and so may still run VMs. */
    public long unarmedStrangers;

    /** The number of VMs that the disk was formatted for, or 0 if that is not known yet. */
    public int maxVms;

    /** Whether the disk has no room for attributes beyond that of its VM records. It is known with {@link #maxVms}. */
    public boolean isCompact;

    /** Whether the reader has given up a write whose call has still not returned, so that it may land at any time. */
    public boolean hasHangingWrite;

    /** How many other hosts' regions the reader can read beside its cycles; 0 if it makes one call at a time. */
    public int regionReaders;

    /** Whether reading a region can take several I/Os. */
    public boolean hasLargeRegions;

    /** The host sections, by host index. */
    public final HostSection[] section;

    /** Creates a snapshot that is large enough for any pool. */
    public StatefileSnapshot() {
        this(HostSet.MAX_HOSTS);
    }

    /** Creates a snapshot that has sections for only the given number of hosts. */
    public StatefileSnapshot(int hostCount) {
        Arrays.fill(status, SectionStatus.UNREADABLE);
        section = new HostSection[hostCount];
        for (int host = 0; host < hostCount; host++) {
            section[host] = new HostSection();
        }
    }

    /**
     * Returns the highest incarnation of a host that its own section or any host's history mentions, or 0.
     *
     * @param key see {@link BootRecord#key}
     */
    public long newestIncarnation(int host, long key) {
        long newest = status[host].usable() ? section[host].incarnation : 0;
        for (int writer = 0; writer < section.length; writer++) {
            if (status[writer].usable() && section[writer].history != null) {
                for (BootRecord record : section[writer].history.records()) {
                    newest = record.host() == key ? Math.max(newest, record.last()) : newest;
                }
            }
        }
        return newest;
    }
}
