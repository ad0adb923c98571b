package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.statefile.sections.HostSection;
import java.util.Arrays;

/**
 * The latest heartbeat, section and sign of life that this host has seen from each host; see the silence rule in
 * <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. It stores only data from accepted packets and usable
 * sections, and makes no decisions.
 */
public final class Sightings {
    /**
     * The timestamp of an event that never happened. It is earlier than any real time, but safe from overflow in sums
     * and differences.
     */
    public static final long NEVER = Long.MIN_VALUE / 4;

    final int hostCount;
    final int self;
    private final boolean besideXhad;

    // Last accepted heartbeat.
    final long[] heardNanos = never();
    final long[] heardCurrent = new long[HostSet.MAX_HOSTS];
    final long[] heardProposed = new long[HostSet.MAX_HOSTS];
    public final long[] heardHbdomain = new long[HostSet.MAX_HOSTS];
    public final long[] heardSfdomain = new long[HostSet.MAX_HOSTS];
    final int[] heardPhase = new int[HostSet.MAX_HOSTS];
    long heardJoining;
    long heardSr2;
    long heardAccelerate;

    // Section as last read.
    final long[] movedNanos = never();
    /** In interop pools, how often each host's section has changed since this host first read back its own section. */
    final long[] movesBesideOwn = new long[HostSet.MAX_HOSTS];
    /** How often each host's section has been seen to change. */
    final int[] moves = new int[HostSet.MAX_HOSTS];
    /** When each host's section was last seen with new but invalid bytes, which indicates a torn write. */
    final long[] tornNanos = never();

    public final long[] readCurrent = new long[HostSet.MAX_HOSTS];
    final long[] readProposed = new long[HostSet.MAX_HOSTS];
    public final long[] readHbdomain = new long[HostSet.MAX_HOSTS];
    public final long[] readSfdomain = new long[HostSet.MAX_HOSTS];
    final int[] readPhase = new int[HostSet.MAX_HOSTS];
    /** The hosts that each host's section lists as excluded. */
    final long[] readExcluded = new long[HostSet.MAX_HOSTS];
    /** The digest of the host list and edition in each host's section, or 0. */
    final int[] readHostsDigest = new int[HostSet.MAX_HOSTS];

    /** The {@link NetworkSigns} bits in each host's section. */
    public final int[] readNetworkSigns = new int[HostSet.MAX_HOSTS];

    public final int[] weight = new int[HostSet.MAX_HOSTS];
    final long[] lockGrant = new long[HostSet.MAX_HOSTS];
    final long[] watchdogNanos = new long[HostSet.MAX_HOSTS];
    long lockRequest;
    long excluded;
    /**
     * The hosts that have joined again, but whose sections may still have the flag from their absence. No rule of
     * membership reads this.
     */
    long returned;

    long starting;
    /**
     * The hosts whose newest incarnation has not been seen to write yet. Their sections are still from an earlier one.
     */
    long unwritten;

    private long known;
    private long ours;
    private final int[] sequence = new int[HostSet.MAX_HOSTS];
    private final long[] longSequence = new long[HostSet.MAX_HOSTS];
    // What the last read returned, even if it was ignored.
    private long shownUnusable;
    private final long[] shownIncarnation = new long[HostSet.MAX_HOSTS];
    private final long[] shownSequence = new long[HostSet.MAX_HOSTS];
    private final long[] olderWriteNanos = never();
    private final int[] fingerprint = new int[HostSet.MAX_HOSTS];
    private final long[] incarnation = new long[HostSet.MAX_HOSTS];
    /** When each host's newest incarnation was first seen on either channel. The previous one had ended by then. */
    final long[] bootNanos = never();

    /** The hosts that were heard since {@link Domains} last checked. The next field says whether anything was read. */
    long heardSinceLook;

    boolean readSinceLook = true;
    /** Counts the changes in sections that affect the master lock. */
    long lockNews;

    /** When this host started to receive heartbeats and read the statefile. */
    long beganNanos = NEVER;

    // Signs of life.
    final long[] signNanos = never();
    /** For each host, the start of the latest completed read that would have shown a change in its section. */
    final long[] observedNanos = never();

    /** For each host, when its section became unreadable because of an I/O error; NEVER while it is readable. */
    final long[] unreadableNanos = never();

    /**
     * The hosts whose previous incarnation has provably ended. A host leaves this set once its new one is in a liveset.
     */
    long restarted;

    /** Whether the write before the current read has failed. It may have landed all the same. */
    boolean ownWriteFailed;

    private boolean resumed;
    /** The values of {@link #movedNanos} before {@link #ageWrites} changed them. */
    private final long[] unagedNanos = never();

    /**
     * In interop pools, the hosts last seen as members in a packet or section without an incarnation, so running xhad.
     * A message from a newer Liveset incarnation does not prove that xhad has stopped, because it may have been
     * delayed.
     */
    private long xhadLives;

    private final long[] livesetIncarnation = new long[HostSet.MAX_HOSTS];
    /** The machine id of each host's newest incarnation and, below, of its incarnation in the liveset; 0 if unknown. */
    private final int[] machine = new int[HostSet.MAX_HOSTS];

    private final int[] livesetMachine = new int[HostSet.MAX_HOSTS];

    /**
     * Creates an empty instance.
     *
     * @param besideXhad whether some hosts may run xhad, whose sections have no incarnation
     */
    Sightings(int hostCount, int self, boolean besideXhad) {
        this.hostCount = hostCount;
        this.self = self;
        this.besideXhad = besideXhad;
    }

    /**
     * Starts counting every host's silence from now, because any host may be alive although nothing has been seen of
     * it.
     */
    void begin(long nowNanos) {
        beganNanos = nowNanos;
        Arrays.fill(signNanos, nowNanos);
    }

    /**
     * Like {@link #begin}, for an agent that resumes an incarnation. The ages in the previous agent's last heartbeat
     * are used unchanged, because the host could not observe anything in between.
     */
    void resume(long nowNanos, HeartbeatMessage said) {
        begin(nowNanos);
        resumed = true;
        for (int host = 0; host < hostCount; host++) {
            heardNanos[host] = host == self ? NEVER : before(nowNanos, said.sinceHeartbeatMillis[host]);
            movedNanos[host] = before(nowNanos, said.sinceStatefileMillis[host]);
        }
    }

    /**
     * Adds the time without an agent to the ages of the sections. If the statefile was lost during that time, this host
     * must notice it together with the others, before its watchdog fires. No age grows beyond {@code mostNanos}, which
     * leaves time for the first reads.
     *
     * <p>This is undone once this host reads back its first write. The watchdog has time again by then, and this host
     * could not have seen other hosts' writes before its first read.
     */
    void ageWrites(long stoodNanos, long mostNanos) {
        for (int host = 0; host < hostCount; host++) {
            unagedNanos[host] = movedNanos[host];
            long aged = Math.max(movedNanos[host] - stoodNanos, beganNanos - mostNanos);
            movedNanos[host] = Math.min(movedNanos[host], aged);
        }
    }

    /** Returns whether this agent resumed an incarnation and has not yet read back one of its own writes. */
    boolean resumesUnread() {
        return resumed && moves[self] == 0;
    }

    private void undoAging() {
        for (int host = 0; host < hostCount; host++) {
            movedNanos[host] = Math.max(movedNanos[host], unagedNanos[host]);
        }
    }

    /**
     * Returns whether the host's known incarnation may be out of date. A resumed agent has forgotten the other hosts'
     * incarnations, so a delayed write can mislead it until it hears the host.
     */
    boolean mayMistakeBoot(int host) {
        return resumed && heardNanos[host] <= beganNanos;
    }

    private static long before(long nowNanos, int millis) {
        return millis < 0 ? NEVER : nowNanos - millis * 1_000_000L;
    }

    /**
     * Records an accepted packet. Returns false if the packet is dropped because its sender is starting while this
     * host's liveset still includes the sender's previous incarnation (PROTOCOL.md §2, <i>Starting host</i>).
     */
    boolean heard(long nowNanos, HeartbeatMessage beat, long ownCurrent) {
        int host = beat.hostIndex;
        boolean inOwn = HostSet.contains(beat.currentLiveset, host);
        noteBoot(nowNanos, host, inOwn, beat.incarnation, beat.machine);
        if (!inOwn && provesReset(host, beat)) {
            restarted = HostSet.with(restarted, host);
        }
        if (!inOwn && HostSet.contains(ownCurrent, host)) {
            if (isEntering(host, beat.incarnation)) {
                signNanos[host] = nowNanos;
            }
            return false;
        }
        heardNanos[host] = nowNanos;
        heardSinceLook = HostSet.with(heardSinceLook, host);
        heardCurrent[host] = beat.currentLiveset;
        heardProposed[host] = beat.proposedLiveset;
        heardHbdomain[host] = beat.hbdomain;
        heardSfdomain[host] = beat.sfdomain;
        heardPhase[host] = beat.phase;
        heardJoining = put(heardJoining, host, beat.joining);
        heardSr2 = put(heardSr2, host, beat.sr2);
        heardAccelerate = put(heardAccelerate, host, beat.sfAccelerate);
        if (inOwn) {
            signNanos[host] = nowNanos;
        }
        return true;
    }

    /**
     * Records a usable section. Returns false if it is older than one already seen, because of a delayed write from an
     * earlier incarnation or a rollback. Its content is then ignored, but its appearance counts as a sign of life.
     */
    boolean read(long beganNanos, long nowNanos, int host, HostSection section, long ownCurrent) {
        readSinceLook = true;
        unreadableNanos[host] = NEVER;
        boolean first = !HostSet.contains(known, host);
        boolean unstamped = besideXhad && section.incarnation == 0;
        boolean older = !unstamped
                && (section.incarnation < incarnation[host]
                        || (section.incarnation == incarnation[host] && section.longSequence < longSequence[host]));
        boolean landed = beganNanos != NEVER && noteShown(host, section);
        if (!first && older) {
            if (landed) {
                // The content is ignored, but this write arrived after the last read and may have replaced an unread
                // one.
                signNanos[host] = nowNanos;
                olderWriteNanos[host] = nowNanos;
            }
            observedNanos[host] = Math.max(observedNanos[host], beganNanos);
            return false;
        }
        boolean moved = !first
                && (section.sequence != sequence[host]
                        || !unstamped
                                && (section.incarnation != incarnation[host]
                                        || section.longSequence != longSequence[host]));
        known = HostSet.with(known, host);
        ours = put(ours, host, section.incarnation != 0);
        boolean inOwn = HostSet.contains(section.currentLiveset, host);
        noteBoot(nowNanos, host, inOwn, section.incarnation, section.machine);
        sequence[host] = section.sequence;
        if (!unstamped) {
            // Each incarnation has its own sequence, and the section may be from one before the one that was heard.
            longSequence[host] = section.incarnation == incarnation[host] ? section.longSequence : 0;
        }
        fingerprint[host] = 0;
        observedNanos[host] = Math.max(observedNanos[host], beganNanos);
        boolean entering = moved && HostSet.contains(ownCurrent, host) && isEntering(host, section.incarnation);
        if (inOwn && (moved || first) || entering) {
            signNanos[host] = nowNanos;
        }
        if (host != self && !inOwn && HostSet.contains(ownCurrent, host)) {
            return true;
        }
        boolean sameSets =
                HostSet.contains(starting, host) == section.starting && readCurrent[host] == section.currentLiveset;
        lockNews += sameSets ? 0 : 1;
        readCurrent[host] = section.currentLiveset;
        readProposed[host] = section.proposedLiveset;
        readHbdomain[host] = section.hbdomain;
        readSfdomain[host] = section.sfdomain;
        readPhase[host] = section.phase;
        readExcluded[host] = section.excludedHosts;
        readHostsDigest[host] = section.hostsDigest;
        weight[host] = section.weight;
        readNetworkSigns[host] = section.networkSigns;
        readLock(host, section.lockRequest, section.lockGrant);
        watchdogNanos[host] = section.watchdogTimeoutMillis * 1_000_000L;
        excluded = put(excluded, host, section.excluded);
        if (!section.excluded || inOwn && section.incarnation >= livesetIncarnation[host]) {
            returned = HostSet.without(returned, host);
        }
        starting = put(starting, host, section.starting);
        // A host whose writes fail, or whose reads lag, sees its section change, but cannot use the statefile.
        boolean isUnconfirmed = host == self && !besideXhad && (ownWriteFailed || beganNanos == NEVER);
        if (moved && !isUnconfirmed) {
            if (host == self && resumesUnread()) {
                undoAging();
            }
            moves[host]++;
            if (besideXhad && movedNanos[self] != NEVER && ++movesBesideOwn[host] == 2) {
                lockNews++; // From now on its grants count.
            }
            movedNanos[host] = nowNanos;
            unwritten = HostSet.without(unwritten, host);
        }
        return true;
    }

    /**
     * Returns whether the section has changed since the last read. If the new content is older, a delayed write has
     * arrived. It may have replaced a newer write that no host has read, and the host may have fed its watchdog because
     * of that write.
     */
    private boolean noteShown(int host, HostSection section) {
        boolean same = !HostSet.contains(shownUnusable, host)
                && shownIncarnation[host] == section.incarnation
                && shownSequence[host] == section.longSequence;
        shownUnusable = HostSet.without(shownUnusable, host);
        shownIncarnation[host] = section.incarnation;
        shownSequence[host] = section.longSequence;
        return !same;
    }

    /** Whether an earlier incarnation than the newest one seen has written the host's section since the given time. */
    boolean hasEarlierWriterSince(int host, long nanos) {
        return shownIncarnation[host] < incarnation[host] && olderWriteNanos[host] - nanos > 0;
    }

    /** Records a section's request for the master lock and its grants. */
    void readLock(int host, boolean request, long grants) {
        if (lockGrant[host] != grants || HostSet.contains(lockRequest, host) != request) {
            lockNews++;
            lockGrant[host] = grants;
            lockRequest = put(lockRequest, host, request);
        }
    }

    /**
     * Records a section that was read but is not usable. Changed bytes are a sign of life. Unchanged bytes count as
     * silence, so that a host that died in the middle of a write can still be removed. Unlike in xhad, changed bytes
     * also keep the host in the statefile domain outside a round, because its next write repairs the section.
     */
    void readUnusable(long beganNanos, long nowNanos, int host, int contentFingerprint) {
        readSinceLook = true;
        unreadableNanos[host] = NEVER;
        shownUnusable = beganNanos == NEVER ? shownUnusable : HostSet.with(shownUnusable, host);
        if (fingerprint[host] != contentFingerprint) {
            fingerprint[host] = contentFingerprint;
            signNanos[host] = nowNanos;
            tornNanos[host] = nowNanos;
        }
        observedNanos[host] = Math.max(observedNanos[host], beganNanos);
    }

    /**
     * Records that the read that started at {@code beganNanos} failed for this section. A disk error says nothing about
     * the host.
     */
    void unreadable(long beganNanos, int host) {
        if (unreadableNanos[host] == NEVER) {
            unreadableNanos[host] = beganNanos;
        }
    }

    /** Returns when the host was last heard or its section was last seen to change, whichever is later. */
    long shownNanos(int host) {
        return Math.max(heardNanos[host], movedNanos[host]);
    }

    /** Returns whether a usable section of the host has ever been read. */
    boolean wasRead(int host) {
        return HostSet.contains(known, host);
    }

    /** Returns whether the host's section was invalid when it was last read. */
    boolean isUnusable(int host) {
        return fingerprint[host] != 0;
    }

    /** Returns the hosts that were heard, or whose sections changed, since this host started. */
    long everShown() {
        long shown = 0;
        for (int host = 0; host < hostCount; host++) {
            boolean alive = Math.max(heardNanos[host], Math.max(movedNanos[host], tornNanos[host])) != NEVER;
            shown = put(shown, host, alive);
        }
        return shown;
    }

    /** Returns the host's newest incarnation seen on either channel, or 0 if none was seen. */
    long incarnation(int host) {
        return incarnation[host];
    }

    int machineId(int host) {
        return machine[host];
    }

    boolean isNewest(int host, HostSection section) {
        return section.incarnation == incarnation[host] && section.longSequence >= longSequence[host];
    }

    /** Returns the newest incarnation in which the host was seen to consider itself a member, or 0 if there is none. */
    long livesetIncarnation(int host) {
        return livesetIncarnation[host];
    }

    /** Returns the hosts whose sections are from before the incarnation that was last seen in a liveset. */
    long unwrittenMembers() {
        long members = 0;
        for (long rest = unwritten; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            members = put(members, host, incarnation[host] == livesetIncarnation[host]);
        }
        return members;
    }

    /** Returns whether the host's section is unchanged since the statefile was formatted. */
    boolean hasNeverWritten(int host) {
        return HostSet.contains(known & ~ours, host);
    }

    /** Returns whether the host's last section was written by Liveset and not by xhad. */
    boolean isOurs(int host) {
        return HostSet.contains(ours, host);
    }

    /** Returns whether the phase with the given number is part of fault handling. */
    static boolean inFaultHandling(int phase) {
        return phase >= Phase.FHREADY.ordinal() && phase <= Phase.FH4DONE.ordinal();
    }

    /**
     * Records that this host's liveset now includes the host's current incarnation, and counts its silence from now.
     * The host may not consider itself a member yet, which must not be mistaken for a restart.
     */
    void admitted(int host, long nowNanos) {
        lives(host, incarnation[host], nowNanos);
    }

    /** Records that the given incarnation of the host is in a liveset now. */
    void lives(int host, long bootIncarnation, long nowNanos) {
        noteInLiveset(host, bootIncarnation);
        signNanos[host] = Math.max(signNanos[host], nowNanos);
    }

    private void noteInLiveset(int host, long bootIncarnation) {
        if (bootIncarnation > livesetIncarnation[host]) {
            livesetIncarnation[host] = bootIncarnation;
            livesetMachine[host] = bootIncarnation == incarnation[host] ? machine[host] : 0;
            returned = put(returned, host, !besideXhad);
        }
        restarted = HostSet.without(restarted, host);
    }

    /**
     * Returns whether the packet comes from a newer incarnation on the same machine as the incarnation in the liveset.
     * A section cannot prove this: clones share hardware ids, and only a packet must also come from the host's own
     * address.
     */
    private boolean provesReset(int host, HeartbeatMessage beat) {
        return beat.incarnation > livesetIncarnation[host]
                && beat.machine != 0
                && beat.machine == livesetMachine[host]
                && !HostSet.contains(xhadLives, host);
    }

    /**
     * Returns whether this is the incarnation that was admitted to this host's liveset. It is alive even if it does not
     * consider itself a member yet, because the last acceptances may not have reached it.
     */
    private boolean isEntering(int host, long bootIncarnation) {
        return bootIncarnation != 0 && bootIncarnation == livesetIncarnation[host];
    }

    private void noteBoot(long nowNanos, int host, boolean inOwn, long bootIncarnation, int bootMachine) {
        if (bootIncarnation == 0) {
            if (besideXhad && inOwn) {
                xhadLives = HostSet.with(xhadLives, host);
                restarted = HostSet.without(restarted, host);
            }
            return;
        }
        if (bootIncarnation > incarnation[host]) {
            incarnation[host] = bootIncarnation;
            machine[host] = bootMachine;
            bootNanos[host] = nowNanos;
            longSequence[host] = 0;
            unwritten = HostSet.with(unwritten, host);
            forgetSets(host);
        }
        if (inOwn) {
            noteInLiveset(host, bootIncarnation);
            xhadLives = HostSet.without(xhadLives, host);
        }
    }

    /**
     * Forgets the livesets that the previous incarnation published. They must not be attributed to the new one, even
     * while its packets are being dropped.
     */
    private void forgetSets(int host) {
        heardCurrent[host] = 0;
        heardProposed[host] = 0;
        heardJoining = HostSet.without(heardJoining, host);
        readCurrent[host] = 0;
        readProposed[host] = 0;
    }

    private static long put(long set, int host, boolean in) {
        return in ? HostSet.with(set, host) : HostSet.without(set, host);
    }

    private static long[] never() {
        long[] times = new long[HostSet.MAX_HOSTS];
        Arrays.fill(times, NEVER);
        return times;
    }
}
