package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.internal.RuleBranch;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.statefile.sections.HostSection;

/**
 * The quorum as the agent drives it: failure detection, starting, joining, fault handling, the survival rules and the
 * master lock of <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>. In each step, the agent passes in what it has
 * received, calls {@link #advance advance}, and publishes what {@link QuorumView} shows.
 */
public final class RendezvousQuorum implements QuorumView {
    /** Whether this host must fence itself, and why. */
    public enum Fence {
        /** The host may keep running. */
        NONE,
        /** The host lost under the survival rules; see {@link #survivalView()}. */
        JUDGED,
        /** Fault handling did not reach a decision in time. */
        STUCK
    }

    private final LivesetState state;
    private final Sightings seen;
    private final Domains domains;
    private final SilenceRule silence;
    private final StartCriteria start;
    private final JoinHandler joining;
    private final FaultHandler faults;
    private final StorageLoss storage;
    private final Blockers blockers;
    private final MasterLock lock;
    private boolean begun;
    private boolean hasLeft;
    private boolean readCompleted;

    /**
     * Creates the quorum for one host.
     *
     * @param pool the pool's configuration
     * @param self the index of this host
     * @param asksForMaster whether this host competes for the master lock
     * @param rules {@link QuorumRules#OURS}, or an instance that counts branches for a simulation
     * @param judge decides whether this host survives a failure
     */
    public RendezvousQuorum(PoolConfig pool, int self, boolean asksForMaster, QuorumRules rules, SurvivalJudge judge) {
        state = new LivesetState(pool, self, rules);
        seen = state.seen;
        domains = new Domains(state);
        silence = new SilenceRule(state);
        start = new StartCriteria(state, silence);
        joining = new JoinHandler(state);
        lock = new MasterLock(state, asksForMaster);
        blockers = new Blockers(state, lock);
        faults = new FaultHandler(state, silence, judge, blockers);
        storage = new StorageLoss(state, judge);
    }

    /**
     * Starts the quorum once the host is sending heartbeats and writing the statefile. The start timeouts count from
     * now.
     *
     * @param excluded this host's excluded flag, as read from the statefile
     */
    public void begin(long nowNanos, boolean excluded) {
        begun = true;
        seen.begin(nowNanos);
        start.begin(nowNanos, excluded);
    }

    /**
     * Replaces {@link #begin} for an agent that resumes a previous agent's incarnation. The host stays online, but
     * everything else that the previous agent knew is lost, so all waits start again.
     *
     * @param said the previous agent's last heartbeat
     */
    public void resume(long nowNanos, HeartbeatMessage said, long lockGrants) {
        begun = true;
        seen.resume(nowNanos, said);
        state.resume(nowNanos, said);
        start.resume();
        lock.resume(lockGrants);
        if (Sightings.inFaultHandling(said.phase)) {
            faults.beginAgain(said.phase == Phase.FH4DONE.ordinal());
        }
    }

    /**
     * Restores more of the previous agent's knowledge after {@link #resume}, so that the host can survive a loss of the
     * statefile even before its first read. The sets are that agent's {@code gone}, {@code leftBehind} and
     * {@code excluded}.
     *
     * @param stoodNanos how long the host was without an agent, or 0 if unknown
     */
    public void recall(long gone, long leftBehind, long excluded, long stoodNanos) {
        state.recall(gone, leftBehind, excluded);
        seen.ageWrites(stoodNanos, state.timings.statefileTimeoutNanos() - 3 * state.timings.statefileIntervalNanos());
    }

    /**
     * Records an administrator's confirmation that a host is off, so this starting host may form a liveset without it.
     * The confirmation lasts until that host shows a sign of life. Returns false, and records nothing, if it showed one
     * recently.
     */
    public boolean confirmOff(long nowNanos, int host) {
        return start.confirmOff(nowNanos, host);
    }

    @Override
    public long confirmedOff() {
        return state.confirmedOff();
    }

    @Override
    public long blockedBy() {
        return start.blockedBy();
    }

    @Override
    public long running() {
        return start.running();
    }

    @Override
    public long gone() {
        return state.gone();
    }

    /**
     * Sets the hosts that a change of the pool keeps out, or whose packets are mostly lost. Their requests to
     * join are not accepted, and a starting host does not join them.
     */
    public void refuseJoins(long hosts) {
        state.unwelcome = hosts;
    }

    /** Sets whether this host accepts a request to join only after another member has accepted it. */
    public void deferJoins(boolean defers) {
        state.defersJoins = defers;
    }

    /** Sets the hosts that the pool's last change has added. */
    public void onNewcomers(long hosts) {
        state.newcomers = hosts;
    }

    /** Sets the members without the statefile whose answer this host is waiting for as master. */
    public void onAwaited(long hosts) {
        blockers.onAwaited(hosts);
    }

    /**
     * Reports that this host was paused. Until the given time, it does not treat another host's silence as a failure.
     */
    public void onOwnStall(long noJudgementUntilNanos) {
        state.noJudgementUntilNanos = Math.max(state.noJudgementUntilNanos, noJudgementUntilNanos);
    }

    /** Handles an accepted heartbeat. */
    public void onHeartbeat(long nowNanos, HeartbeatMessage beat) {
        if (beat.goodbye) {
            state.goodbyes.onGoodbye(beat.hostIndex, beat.incarnation, beat.currentLiveset | beat.proposedLiveset);
        }
        int host = beat.hostIndex;
        long beforeNanos = seen.heardNanos[host];
        if (!seen.heard(nowNanos, beat, state.current) || beat.goodbye) {
            return;
        }
        state.grace.onHeartbeat(nowNanos, beforeNanos, beat);

        state.rules.hit(domains.dropOneWay(host));
        boolean ofLiveset = HostSet.contains(state.current, host) && HostSet.contains(beat.currentLiveset, host);
        if (ofLiveset) {
            state.noteInvited(host);
        }
        if (beat.phase >= Phase.FHREADY.ordinal() && beat.phase <= Phase.FH2DONE.ordinal()) {
            faults.onRoundHeard(host);
        }
        if (beat.sr2 && ofLiveset) {
            state.rules.hit(storage.onHeardOfMember());
        }
    }

    /**
     * Handles a heartbeat from a second machine that uses a host's identity. Its content is ignored, but the host is
     * not considered dead while that machine considers itself a member.
     */
    public void onSecondMachine(long nowNanos, HeartbeatMessage beat) {
        if (HostSet.contains(beat.currentLiveset, beat.hostIndex)) {
            seen.lives(beat.hostIndex, beat.incarnation, nowNanos);
        }
    }

    /**
     * Handles the ages and the echo in the latest heartbeat.
     *
     * @param echoedNanos when this host sent the heartbeat that the packet echoes, or {@code NEVER} if unknown
     */
    public void onEcho(long nowNanos, long arrivedNanos, long echoedNanos, HeartbeatMessage beat) {
        state.goodbyes.onEcho(beat.hostIndex, beat.incarnation, echoedNanos);
        if (state.majority) {
            silence.majority().onAges(nowNanos, arrivedNanos, echoedNanos, beat);
        }
    }

    /** Ends this host's membership for good. It decides nothing more, and its peers may remove it at once. */
    public void sayGoodbye() {
        boolean mayBeCounted = HostSet.contains(state.current | state.proposed, state.self);
        if (!hasLeft && mayBeCounted && state.pool.mode() == PoolConfig.Mode.STRICT) {
            hasLeft = true;
            state.bursts++;
        }
    }

    @Override
    public boolean saidGoodbye(int host) {
        return host == state.self ? hasLeft : state.goodbyes.hasLeft(host);
    }

    /** Lists a host that is confirmed off as excluded, until it joins again. */
    public void keepOut(int host) {
        state.confirmedHosts.add(host);
    }

    /**
     * Handles a usable section from a read that started at {@code beganNanos}. Returns false if the section is older
     * than one already seen, in which case its content is ignored.
     */
    public boolean onSection(long beganNanos, long nowNanos, int host, HostSection section) {
        if ((section.networkSigns & NetworkSigns.GOODBYE) != 0) {
            state.goodbyes.onGoodbye(host, section.incarnation, section.currentLiveset | section.proposedLiveset);
        }
        return seen.read(beganNanos, nowNanos, host, section, state.current);
    }

    /** Handles a section that was read but is not usable. The fingerprint shows whether its bytes have changed. */
    public void onUnusableSection(long beganNanos, long nowNanos, int host, int fingerprint) {
        seen.readUnusable(beganNanos, nowNanos, host, fingerprint);
    }

    /**
     * Reports that an I/O error prevented the read that started at {@code beganNanos} from returning the given host's
     * section.
     */
    public void onUnreadableSection(long beganNanos, int host) {
        seen.unreadable(beganNanos, host);
    }

    /**
     * Reports that all sections of a read have been passed in. {@code poolState} is null if the global section was not
     * usable.
     */
    public void onReadCompleted(PoolState poolState) {
        if (poolState != null) {
            state.poolState = poolState;
        }
        readCompleted = true;
        seen.ownWriteFailed = false;
    }

    /**
     * Reports that the watchdog is disarmed. This host still takes part in fault handling, but evicts no other host.
     */
    public void onDisarmed() {
        state.disarmed = true;
    }

    /**
     * Reports that the given incarnation of a host was seen without power between {@code askedNanos} and
     * {@code answeredNanos}. This counts only while the host has shown no sign of life since {@code askedNanos}.
     */
    public void onPowerOff(int host, long incarnation, long askedNanos, long answeredNanos) {
        silence.power().confirmed(host, incarnation, askedNanos, answeredNanos);
    }

    /**
     * Reports that a host has just announced that it is fencing itself and will stop within {@code livesAtMostNanos}.
     */
    public void onLastFeed(long nowNanos, int host, long incarnation, long livesAtMostNanos) {
        state.finalFeeds.told(nowNanos, host, incarnation, livesAtMostNanos);
    }

    /** Reports that a read or write of the statefile failed. */
    public void onStatefileFailed() {
        state.statefileAccess = false;
    }

    /** Like {@link #onStatefileFailed}, for a write of this host's section. */
    public void onWriteFailed() {
        seen.ownWriteFailed = true;
        onStatefileFailed();
    }

    /** Requests the master lock, or gives it up. */
    public void wantMaster(boolean wanted) {
        lock.want(wanted);
    }

    /** Sets this host's weight, which must be at least 1. It takes effect the next time the host commits its weight. */
    public void weigh(int weight) {
        state.nextWeight = weight;
    }

    /**
     * Sets what this host observes about its own network connection, as {@code NetworkSigns} bits. They take effect the
     * next time the host commits its weight.
     */
    public void onNetworkSigns(int signs) {
        state.nextSigns = signs;
    }

    /** Updates the state from everything that has been passed in so far. */
    public void advance(long nowNanos) {
        if (!begun || hasLeft) {
            return;
        }
        state.goodbyes.advance(nowNanos);
        domains.update(nowNanos);
        if (readCompleted) {
            readCompleted = false;
            state.confirmedHosts.update();
            state.grace.onRead(nowNanos);
            // The host has access if this read completed and its own section changed within T2.
            state.statefileAccess = domains.hasMoved(state.self, nowNanos);
        }
        if (state.starting) {
            state.rules.hit(start.advance(nowNanos));
            if (start.failure() != null) {
                sayGoodbye(); // Members that have accepted this host cannot tell otherwise that it never joined.
            }
        }
        joining.meetInvited(nowNanos);
        faults.advance(nowNanos);
        state.rules.hit(storage.judgeAlone(nowNanos, faults.inRound()));
        joining.advance(nowNanos, faults.inRound());
        if (state.current != state.counted) {
            silence.proveOutside(nowNanos);
        }
        state.rules.hit(storage.advance(nowNanos));
        lock.advance();
    }

    @Override
    public LivesetException.Code failure() {
        return start.failure();
    }

    public Fence fence() {
        if (!faults.fenced()) {
            return storage.fenced() ? Fence.JUDGED : Fence.NONE;
        }
        return faults.stuck() ? Fence.STUCK : Fence.JUDGED;
    }

    /**
     * Returns the snapshot on which the last survival decision was based.
     */
    public SurvivalView survivalView() {
        return storage.fenced() ? storage.view() : faults.view();
    }

    @Override
    public Phase phase() {
        return state.phase;
    }

    @Override
    public long currentLiveset() {
        return state.current;
    }

    @Override
    public long proposedLiveset() {
        return state.proposed;
    }

    @Override
    public long hbdomain() {
        return state.hbdomain;
    }

    @Override
    public long sfdomain() {
        return state.sfdomain;
    }

    @Override
    public boolean starting() {
        return state.starting;
    }

    @Override
    public boolean joining() {
        return state.joining;
    }

    @Override
    public boolean statefileAccess() {
        return state.statefileAccess;
    }

    @Override
    public boolean sr2() {
        return state.sr2;
    }

    @Override
    public boolean networkLost() {
        return state.networkLost;
    }

    @Override
    public int networkSigns() {
        return state.networkSigns() | (hasLeft ? NetworkSigns.GOODBYE : 0);
    }

    @Override
    public long withoutStatefile() {
        return state.withoutStatefile | (state.isStrict() && state.online() ? state.current & ~state.sfdomain : 0);
    }

    @Override
    public boolean lockRequest() {
        return lock.request();
    }

    @Override
    public long lockGrants() {
        return lock.grants();
    }

    @Override
    public int master() {
        return hasLeft ? MasterLock.NOBODY : lock.holder();
    }

    /** Returns whether this host has read back a section of its own that grants that host the master lock. */
    public boolean hasShownGrant(int host) {
        return HostSet.contains(state.seen.lockGrant[state.self], host);
    }

    @Override
    public int weight() {
        return state.weight;
    }

    @Override
    public long excluded() {
        // A return counts only once the statefile has it, but a host that is lost before then has not left cleanly.
        long lost = seen.returned & ~(currentLiveset() & hbdomain());
        return seen.excluded & ~lost | state.goodbyes.left();
    }

    @Override
    public long keptOut() {
        return state.listed() & ~state.mayHaveEntered & ~state.proposed;
    }

    @Override
    public long listed() {
        return state.listed();
    }

    @Override
    public long leftBehind() {
        return state.leftBehind();
    }

    @Override
    public long fenceRequests(long nowNanos) {
        return hasLeft ? 0 : state.fenceRequests | joining.toBeFenced(nowNanos);
    }

    @Override
    public boolean online() {
        return state.online();
    }

    @Override
    public boolean inRound() {
        return faults.inRound();
    }

    @Override
    public long feedCapNanos() {
        return faults.feedCapNanos();
    }

    @Override
    public long silentHosts() {
        return silence.silent(state.all & ~state.current);
    }

    @Override
    public boolean accelerate() {
        if (!state.statefileAccess) {
            return false;
        }
        RuleBranch reason = whyHurry();
        state.rules.hit(reason);
        return reason != null || lock.hurries();
    }

    private RuleBranch whyHurry() {
        if (faults.inRound()) {
            return RuleBranch.ACCELERATED_IN_ROUND;
        }
        if (state.joining) {
            return RuleBranch.ACCELERATED_TO_JOIN;
        }
        boolean asked = (seen.heardAccelerate & state.hbdomain & state.current) != 0;
        return asked ? RuleBranch.ACCELERATED_FOR_ANOTHER : null;
    }

    @Override
    public boolean asksForHaste() {
        return faults.inRound() || state.joining || lock.hurries();
    }

    @Override
    public int bursts() {
        return state.bursts;
    }

    @Override
    public long heardNanos(int host) {
        return seen.heardNanos[host];
    }

    @Override
    public long movedNanos(int host) {
        return seen.movedNanos[host];
    }

    /**
     * Returns a new object with the domains that the host last published.
     */
    public SeenHost seen(int host) {
        return new SeenHost(
                seen.heardHbdomain[host], seen.heardSfdomain[host], seen.readHbdomain[host], seen.readSfdomain[host]);
    }

    @Override
    public long incarnation(int host) {
        return seen.incarnation(host);
    }

    @Override
    public int machineId(int host) {
        return seen.machineId(host);
    }

    @Override
    public boolean isNewest(int host, HostSection section) {
        return seen.isNewest(host, section);
    }

    @Override
    public long removedIncarnation(int host) {
        return state.removedIncarnation[host];
    }

    @Override
    public boolean endsSilence(long afterNanos, long untilNanos) {
        return faults.endsSilence(afterNanos, untilNanos);
    }

    @Override
    public long mayBeOff() {
        return faults.mayBeOff();
    }

    /**
     * Returns the hosts whose unreadable sections this host must overwrite now, so that their removal can proceed. Each
     * overwrite is returned only once, so the caller must perform it.
     */
    public long toOverwrite(long nowNanos) {
        long due = faults.toOverwrite(nowNanos);
        state.rules.hit(due == 0 ? null : RuleBranch.BAD_BLOCK_OVERWRITTEN);
        return due;
    }

    @Override
    public long leftUnreadable() {
        return faults.leftUnreadable();
    }

    @Override
    public long unreadableNanos(int host) {
        return seen.unreadableNanos[host];
    }

    @Override
    public boolean poweredOff(int host) {
        return HostSet.contains(state.poweredOff, host);
    }

    /** Returns whether the incarnation has announced its reset, and the time that it stated has passed. */
    public boolean hasAnnouncedResetPassed(int host, long incarnation) {
        return state.finalFeeds.isOver(host, incarnation);
    }

    @Override
    public boolean restarted(int host) {
        return HostSet.contains(seen.restarted, host);
    }
}
