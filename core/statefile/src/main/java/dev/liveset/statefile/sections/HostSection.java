package dev.liveset.statefile.sections;

import dev.liveset.HostSet;

/**
 * The decoded contents of one host's section of the statefile; see
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. Instances are reused, so copy any value that you need to
 * keep.
 *
 * <p>Two arrays of ages make up most of a section, but a host needs few of them. A reader may therefore leave them in
 * its read buffer ({@link #leaveAges}). {@link #sinceHeartbeatMillis(int)} and {@link #sinceStatefileMillis(int)} work
 * in both cases.
 */
public final class HostSection {
    /**
     * Gives access to ages that are still in the read buffer: first the heartbeat ages by host index, then the section
     * ages.
     */
    @FunctionalInterface
    public interface Ages {
        int millis(int index);
    }

    /** The {@link #release} that this code writes. */
    public static final int THIS_RELEASE = 900;

    /** The bit of {@link #networkSigns} which says that no late write can hide this edition from a removed host. */
    public static final int REMOVALS_LAST = 1 << 18;

    private static final int FIRST_WITH_LABELS = 900;

    /** Whether the writer of a section with these fields knows labels. A host that has never run counts too. */
    public static boolean knowsLabels(long incarnation, int release) {
        return incarnation == 0 || release >= FIRST_WITH_LABELS;
    }

    /** The unsigned 32-bit sequence number that xhad uses. */
    public int sequence;

    public boolean excluded;
    public boolean starting;
    /** For each host, the milliseconds since the writer last received its heartbeat, or -1 for never. */
    public final int[] sinceHeartbeatMillis = new int[HostSet.MAX_HOSTS];
    /** For each host, the milliseconds since the writer last saw its section change, or -1 for never. */
    public final int[] sinceStatefileMillis = new int[HostSet.MAX_HOSTS];
    /** The milliseconds since the first attempt to restart the management agent, or -1 if no restart is in progress. */
    public int sinceAgentRestartMillis = -1;

    public long currentLiveset;
    public long proposedLiveset;
    public long hbdomain;
    public long sfdomain;
    public boolean lockRequest;
    public long lockGrant;
    /** The number of the host's {@link dev.liveset.internal.Phase}. */
    public int phase;
    /** The host's weight. It is at least 1, except in a section that was never written. */
    public int weight;
    /** Whether the section had a valid Liveset trailer. If not, all fields below are 0. */
    public boolean trailer;
    /** The host's incarnation. Each new start of a host has a higher one. */
    public long incarnation;
    /** The write's sequence number within the incarnation, starting at 1. */
    public long longSequence;
    /** The sequence number of the host's latest durable region write, or 0 if there is none. */
    public long regionSequence;
    /** The number of the pool policy that the host is configured with. */
    public int policy;
    /** The timeout that the host's watchdog reported, in milliseconds, or 0 if it is not armed. */
    public int watchdogTimeoutMillis;
    /** The other hosts whose sections had the excluded flag set when the writer last read them. */
    public long excludedHosts;
    /**
     * If the host is fencing itself, the maximum milliseconds that it can keep running after the start of this write;
     * otherwise 0.
     */
    public int livesAtMostMillis;

    /** The {@link dev.liveset.internal.ConfigDigest} hashes of the writer's host list and timings, or 0 if unknown. */
    public int hostsDigest;

    public int timingsDigest;
    /**
     * What the host observes about its own network connection, as {@code NetworkSigns} bits; 0 if it reports nothing.
     */
    public int networkSigns;
    /** A number that is very likely unique to the host's machine, or 0 if unknown. */
    public int machine;
    /** The writer's release, as 10,000 * major + 100 * minor. Releases before 0.8.0 write 0. */
    public int release;
    /** What has become of earlier incarnations, or null if the writer does not record that. */
    public BootHistory history;

    /** Null while the ages are in the arrays. */
    private Ages agesInPlace;

    /** Returns the milliseconds since the writer last received the given host's heartbeat, or -1 for never. */
    public int sinceHeartbeatMillis(int host) {
        return agesInPlace == null ? sinceHeartbeatMillis[host] : agesInPlace.millis(host);
    }

    /** Returns the milliseconds since the writer last saw the given host's section change, or -1 for never. */
    public int sinceStatefileMillis(int host) {
        return agesInPlace == null ? sinceStatefileMillis[host] : agesInPlace.millis(HostSet.MAX_HOSTS + host);
    }

    /**
     * Makes this section read its ages from the given source instead of its arrays. The source must not change until
     * {@link #keepAges} is called.
     *
     * @param ages the source, or null to use the arrays
     */
    public void leaveAges(Ages ages) {
        agesInPlace = ages;
    }

    /** Copies any ages that are still in the read buffer into the arrays. */
    public void keepAges() {
        if (agesInPlace != null) {
            for (int host = 0; host < HostSet.MAX_HOSTS; host++) {
                sinceHeartbeatMillis[host] = agesInPlace.millis(host);
                sinceStatefileMillis[host] = agesInPlace.millis(HostSet.MAX_HOSTS + host);
            }
            agesInPlace = null;
        }
    }

    /** Copies all values from the other section into this one. */
    public void copyFrom(HostSection other) {
        agesInPlace = other.agesInPlace;
        if (agesInPlace == null) {
            System.arraycopy(other.sinceHeartbeatMillis, 0, sinceHeartbeatMillis, 0, HostSet.MAX_HOSTS);
            System.arraycopy(other.sinceStatefileMillis, 0, sinceStatefileMillis, 0, HostSet.MAX_HOSTS);
        } else {
            keepAges();
        }
        sequence = other.sequence;
        excluded = other.excluded;
        starting = other.starting;
        sinceAgentRestartMillis = other.sinceAgentRestartMillis;
        currentLiveset = other.currentLiveset;
        proposedLiveset = other.proposedLiveset;
        hbdomain = other.hbdomain;
        sfdomain = other.sfdomain;
        lockRequest = other.lockRequest;
        lockGrant = other.lockGrant;
        phase = other.phase;
        weight = other.weight;
        trailer = other.trailer;
        incarnation = other.incarnation;
        longSequence = other.longSequence;
        regionSequence = other.regionSequence;
        policy = other.policy;
        watchdogTimeoutMillis = other.watchdogTimeoutMillis;
        excludedHosts = other.excludedHosts;
        livesAtMostMillis = other.livesAtMostMillis;
        machine = other.machine;
        release = other.release;
        history = other.history;
        networkSigns = other.networkSigns;
        hostsDigest = other.hostsDigest;
        timingsDigest = other.timingsDigest;
    }
}
