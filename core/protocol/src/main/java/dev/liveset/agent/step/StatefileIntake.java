package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.agent.checks.MachineIdentityCheck;
import dev.liveset.agent.checks.SectionHistory;
import dev.liveset.agent.fate.FateWatch;
import dev.liveset.agent.fate.FenceProof;
import dev.liveset.internal.ConfigDigest;
import dev.liveset.internal.PoolState;
import dev.liveset.quorum.membership.RendezvousQuorum;
import dev.liveset.quorum.membership.Sightings;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.HostSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.List;

/** Passes each section of a statefile read to the quorum and to recovery's view. */
final class StatefileIntake {
    /** The message for the operator when the statefile has a later incarnation of this host than the host knows of. */
    static final String ROLLED_BACK =
            "The statefile records a later start of this host than the host remembers, so its clock or its state directory was set back. That is corrected now; start it again. If this machine is a copy of another, give it a host id of its own.";

    private final AgentConfig config;
    private final RendezvousQuorum quorum;
    private final RecoveryView view;
    private final SectionHistory history;
    private final MachineIdentityCheck machineCheck;
    private final FenceProof proof;
    private final FateWatch fates;
    private final ReleaseCheck releases;
    private final long[] marks = new long[HostSet.MAX_HOSTS];
    /** Hosts whose section was last written by a second machine. */
    private long strange;

    private PoolState poolState = PoolState.NONE;
    private boolean corrupted;
    private SectionStatus globalStatus = SectionStatus.UNREADABLE;

    StatefileIntake(
            AgentConfig config,
            RendezvousQuorum quorum,
            RecoveryView view,
            MachineIdentityCheck machineCheck,
            FenceProof proof,
            FateWatch fates) {
        this.fates = fates;
        this.proof = proof;
        this.machineCheck = machineCheck;
        this.config = config;
        this.quorum = quorum;
        this.view = view;
        this.releases = new ReleaseCheck(config.pool(), config.self());
        this.history = new SectionHistory(config.pool().mode() == PoolConfig.Mode.STRICT);
    }

    ReleaseCheck releases() {
        return releases;
    }

    /** Returns the pool state from the last usable global section. */
    PoolState poolState() {
        return poolState;
    }

    /** Returns why no host can use this global section, or null. A different generation or version is fatal. */
    static Code fatal(StatefileSnapshot snapshot) {
        return switch (snapshot.globalStatus) {
            case WRONG_GENERATION -> Code.GENERATION_UUID_MISMATCH;
            case WRONG_VERSION -> Code.INVALID_STATEFILE;
            default -> null;
        };
    }

    /** Returns the status of the global section in the last read. */
    SectionStatus globalStatus() {
        return globalStatus;
    }

    /** Whether the last read found a corrupted section. */
    boolean corrupted() {
        return corrupted;
    }

    /** Returns how many sections were older than one that had been read before. */
    long olderSections() {
        return history.olderSections();
    }

    /**
     * Processes every section of a read.
     *
     * @param shown whether the read shows this host's latest write. If not, it cannot prove that another host is silent
     */
    void take(long nowNanos, StatefileSnapshot snapshot, boolean shown, List<Effect> effects) {
        long lookNanos = shown ? snapshot.beganNanos : Sightings.NEVER;
        view.revision++;
        view.reads++;
        view.hasHangingWrite = snapshot.hasHangingWrite;
        view.diskVms = snapshot.maxVms;
        view.hasCompactDisk = snapshot.isCompact;
        view.onOtherMachine |= isOtherMachine(snapshot);
        globalStatus = snapshot.globalStatus;
        corrupted = !globalStatus.usable();
        for (int host = 0; host < config.pool().hostCount(); host++) {
            SectionStatus found = isOwnLateWrite(snapshot, host) ? SectionStatus.CORRUPT : snapshot.status[host];
            corrupted |= !found.usable()
                    && found != SectionStatus.UNREADABLE
                    && HostSet.contains(config.pool().countedHosts(), host);
            if (found.usable() && isStrange(nowNanos, snapshot, host)) {
                continue;
            }
            if (found.usable()) {
                if (HostSet.contains(config.pool().countedHosts(), host)) { // A vacant slot is erased before reuse.
                    history.look(snapshot, host, effects);
                }
                takeSection(lookNanos, nowNanos, snapshot, host);
            } else if (found != SectionStatus.UNREADABLE) {
                quorum.onUnusableSection(lookNanos, nowNanos, host, snapshot.fingerprint[host]);
            } else if (shown && HostSet.contains(snapshot.badBlocks, host)) {
                quorum.onUnreadableSection(lookNanos, host);
            }
        }
        releases.onRead(nowNanos, snapshot);
        view.rolledBack = history.rolledBack();
        boolean globalUsable = snapshot.globalStatus == SectionStatus.VALID;
        if (globalUsable) {
            poolState = snapshot.global.poolState;
        }
        quorum.onReadCompleted(globalUsable ? poolState : null);
    }

    /**
     * Whether the section is from a higher incarnation on this same machine, which can happen after a reinstallation
     * with a slow clock. Believing it would make this agent distrust its own writes, and record itself as ended.
     */
    private boolean isOwnLateWrite(StatefileSnapshot snapshot, int host) {
        return host == config.self()
                && snapshot.status[host].usable()
                && snapshot.section[host].incarnation > config.incarnation()
                && snapshot.section[host].machine == config.machine();
    }

    /** A previous incarnation without a machine id may have run on any machine. */
    private boolean isOtherMachine(StatefileSnapshot snapshot) {
        HostSection own = snapshot.section[config.self()];
        return snapshot.status[config.self()].usable() && own.incarnation != 0 && own.machine != config.machine();
    }

    /** Whether a second machine wrote this section last. Only a changed section shows which machine is writing it. */
    private boolean isStrange(long nowNanos, StatefileSnapshot snapshot, int host) {
        HostSection section = snapshot.section[host];
        long mark = section.incarnation * 31 + section.longSequence;
        boolean moved = mark != marks[host];
        marks[host] = mark;
        boolean asks =
                // A machine that wrote only briefly is eventually accepted.
                moved || HostSet.contains(strange, host);
        strange = asks
                        && host != config.self()
                        && !machineCheck.isFrom(
                                nowNanos, host, section.machine, section.currentLiveset & ~quorum.currentLiveset())
                ? HostSet.with(strange, host)
                : HostSet.without(strange, host);
        return HostSet.contains(strange, host);
    }

    /**
     * Whether the statefile already has this incarnation of this host, or a later one. If so, the host's local state
     * has been rolled back.
     */
    boolean knowsThisBoot(StatefileSnapshot snapshot) {
        int self = config.self();
        return snapshot.newestIncarnation(
                        self, BootRecord.key(config.pool().host(self).id()))
                >= config.incarnation();
    }

    /** Whether another host has a different policy. Only hosts in their own liveset or in {@code living} count. */
    boolean otherPolicy(StatefileSnapshot snapshot, long living) {
        for (int host = 0; host < config.pool().hostCount(); host++) {
            HostSection section = snapshot.section[host];
            boolean counts = HostSet.contains(section.currentLiveset | living, host);
            boolean inLiveset = snapshot.status[host] == SectionStatus.VALID && counts;
            boolean differs =
                    section.trailer && section.policy != config.pool().policy().number();
            if (host != config.self() && inLiveset && differs && !isOfOtherEdition(section)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Such a host may have died before the pool changed its policy. {@code ConfigMismatchCheck} finds out whether it is
     * running.
     */
    private boolean isOfOtherEdition(HostSection section) {
        return config.pool().edition().number() > 0 && section.hostsDigest != ConfigDigest.hosts(config.pool());
    }

    private void takeSection(long lookNanos, long nowNanos, StatefileSnapshot snapshot, int host) {
        HostSection section = snapshot.section[host];
        boolean knowsLabels = HostSection.knowsLabels(section.incarnation, section.release);
        view.knowsLabels = knowsLabels ? HostSet.with(view.knowsLabels, host) : HostSet.without(view.knowsLabels, host);
        if (quorum.onSection(lookNanos, nowNanos, host, section)) {
            proof.onSection(nowNanos, host, section);
            fates.onSection(nowNanos, host, section);
            view.incarnation[host] = section.incarnation;
            view.regionSequence[host] = section.regionSequence;
            view.writtenLiveset = host == config.self() ? section.currentLiveset : view.writtenLiveset;
            if (section.livesAtMostMillis > 0) {
                quorum.onLastFeed(nowNanos, host, section.incarnation, section.livesAtMostMillis * 1_000_000L);
            }
        }
    }
}
