package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.agent.checks.HealthCheck;
import dev.liveset.agent.fate.FateWatch;
import dev.liveset.agent.fate.FenceProof;
import dev.liveset.agent.watchdog.Arming;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.ConfigDigest;
import dev.liveset.quorum.membership.Sightings;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.recovery.table.VmRecovery;
import dev.liveset.statefile.sections.HostSection;

/** Writes this host's state into its heartbeats and its statefile section. */
final class Publisher {
    /** How many heartbeats tell of a planned restart, in case the first ones are lost. */
    private static final int HAND_OVER_BEATS = 3;

    private final QuorumView quorum;
    private final VmRecovery recovery;
    private final StatefileIntake intake;
    private final HealthCheck health;
    private final Arming arming;
    private final HeartbeatSchedule beats;
    private final FenceProof proof;
    private final FateWatch fates;
    private final int self;
    private final int hostCount;
    /**
     * Slots without a host. A host that is added before this agent switches configuration must know that this agent
     * does not wait for it.
     */
    private final long vacant;

    private final long incarnation;
    private final int policy;
    private final int machine;
    private final int hostsDigest;
    private final int timingsDigest;
    private final int beatDigest;
    private int beatSequence;
    private int handOverBeatsLeft;
    private int sectionSequence;
    private long sectionLongSequence;
    /** The highest region sequence number that a previous agent of this incarnation published. */
    private long formerRegionSequence;

    private boolean excluded;
    private boolean saidRule2;
    private boolean saidExcluded;

    Publisher(
            AgentConfig config,
            QuorumView quorum,
            VmRecovery recovery,
            StatefileIntake intake,
            HealthCheck health,
            Arming arming,
            HeartbeatSchedule beats,
            FenceProof proof,
            FateWatch fates) {
        this.fates = fates;
        this.proof = proof;
        this.quorum = quorum;
        this.recovery = recovery;
        this.intake = intake;
        this.health = health;
        this.arming = arming;
        this.beats = beats;
        self = config.self();
        hostCount = config.pool().hostCount();
        vacant = ~config.pool().countedHosts();
        incarnation = config.incarnation();
        policy = config.pool().policy().number();
        machine = config.machine();
        hostsDigest = ConfigDigest.hosts(config.pool());
        timingsDigest = ConfigDigest.timings(config.pool().timings());
        beatDigest = ConfigDigest.inBeats(config.pool());
    }

    /**
     * Continues the sequence of the section on disk, so that even the first write is seen as a change. Also keeps its
     * excluded flag.
     */
    void continueFrom(HostSection ownSection) {
        sectionSequence = ownSection.sequence;
        excluded = ownSection.excluded;
    }

    /** Continues all sequence numbers of this incarnation's previous agent. */
    void resume(ResumeRecord note) {
        beatSequence = (int) note.said.longSequence;
        handOverBeatsLeft = note.isHandedOver ? HAND_OVER_BEATS : 0;
        sectionSequence = note.sectionSequence;
        sectionLongSequence = note.sectionLongSequence;
        formerRegionSequence = note.said.regionSequence;
    }

    private long regionSequence() {
        return proof.manifest.isInUse()
                ? proof.manifest.durableSequence()
                : Math.max(formerRegionSequence, recovery.durableRegionSequence());
    }

    /** Sets the excluded flag for the sections that are filled from now on. */
    void setExcluded(boolean flag) {
        excluded = flag;
    }

    boolean isExcluded() {
        return excluded;
    }

    /** Whether the last heartbeat reported that rule 2 is in effect. */
    boolean saidRule2() {
        return saidRule2;
    }

    /** Whether the most recently filled section has the excluded flag. */
    boolean saidExcluded() {
        return saidExcluded;
    }

    void fill(HeartbeatMessage beat, long nowNanos) {
        beat.hostIndex = self;
        beat.sequence = ++beatSequence;
        beat.currentLiveset = quorum.currentLiveset();
        beat.proposedLiveset = quorum.proposedLiveset();
        beat.hbdomain = quorum.hbdomain();
        beat.sfdomain = quorum.sfdomain();
        fillAges(beat.sinceHeartbeatMillis, beat.sinceStatefileMillis, nowNanos);
        beat.phase = quorum.phase().ordinal();
        beat.sfAccess = quorum.statefileAccess();
        beat.sfCorrupted = intake.corrupted();
        beat.errString = health.errString();
        beat.sinceAgentRestartMillis = health.sinceRestartMillis(nowNanos);
        beat.sfAccelerate = quorum.asksForHaste();
        beat.fenceRequest = quorum.fenceRequests(nowNanos) != 0;
        beat.sr2 = quorum.sr2();
        saidRule2 = beat.sr2;
        beat.joining = quorum.joining();
        beat.goodbye = quorum.saidGoodbye(self);
        beat.handedOver = handOverBeatsLeft > 0;
        handOverBeatsLeft = Math.max(0, handOverBeatsLeft - 1);
        beat.trailer = true;
        beat.machine = machine;
        beat.configDigest = beatDigest;
        beat.incarnation = incarnation;
        beat.longSequence = Integer.toUnsignedLong(beatSequence);
        beat.regionSequence = regionSequence();
        int listedMillis = ageMillis(nowNanos, recovery.listedNanos());
        beat.vmsListedMillis = listedMillis < 0 ? -1 : listedMillis + 1;
    }

    void fill(HostSection section, long nowNanos) {
        section.sequence = ++sectionSequence;
        section.sinceAgentRestartMillis = health.sinceRestartMillis(nowNanos);
        section.excluded = excluded;
        saidExcluded = excluded;
        section.starting = quorum.starting();
        section.currentLiveset = quorum.currentLiveset();
        section.proposedLiveset = quorum.proposedLiveset();
        section.hbdomain = quorum.hbdomain();
        section.sfdomain = quorum.sfdomain();
        fillAges(section.sinceHeartbeatMillis, section.sinceStatefileMillis, nowNanos);
        section.lockRequest = quorum.lockRequest();
        section.lockGrant = quorum.lockGrants();
        section.phase = quorum.phase().ordinal();
        section.weight = quorum.weight();
        section.networkSigns = quorum.networkSigns();
        section.trailer = true;
        section.incarnation = incarnation;
        section.longSequence = ++sectionLongSequence;
        section.regionSequence = regionSequence();
        section.policy = policy;
        section.watchdogTimeoutMillis = arming.timeoutMillis();
        section.machine = machine;
        section.release = HostSection.THIS_RELEASE;
        section.hostsDigest = hostsDigest;
        section.timingsDigest = timingsDigest;
        section.excludedHosts = HostSet.without(quorum.listed() | vacant, self);
        proof.fill(section);
        fates.fill(section);
    }

    /** Fills the heartbeat of a host that fences itself. */
    void fillLast(HeartbeatMessage beat, long nowNanos) {
        fill(beat, nowNanos);
        beat.endsEveryVm = arming.endsEveryVm();
    }

    /** Fills the section of a host that fences itself. It no longer means to stop a watchdog that is still armed. */
    void fillLast(HostSection section, long nowNanos) {
        proof.wantDisarmed(false);
        fates.onSelfFence();
        fill(section, nowNanos);
    }

    /** Whether this agent has resumed an incarnation, but has not read the boot history in its section yet. */
    boolean wouldEraseHistory() {
        return fates.awaitsOwnSection();
    }

    private void fillAges(int[] heard, int[] moved, long nowNanos) {
        for (int host = 0; host < hostCount; host++) { // Entries for slots beyond the configured hosts stay 0.
            heard[host] = ageMillis(nowNanos, quorum.heardNanos(host));
            moved[host] = ageMillis(nowNanos, quorum.movedNanos(host));
        }
        heard[self] = ageMillis(nowNanos, beats.regularNanos());
    }

    static int ageMillis(long nowNanos, long thenNanos) {
        if (thenNanos <= Sightings.NEVER) {
            return -1;
        }
        return (int) Math.min(Integer.MAX_VALUE, (nowNanos - thenNanos) / 1_000_000);
    }
}
