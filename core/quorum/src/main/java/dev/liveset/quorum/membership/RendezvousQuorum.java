package dev.liveset.quorum.membership;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.internal.RuleBranch;
import dev.liveset.statefile.sections.HostSection;

/**
 * The {@link QuorumEngine} that hosts use. It combines the classes of this package to implement the membership rules
 * in <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>.
 */
public final class RendezvousQuorum implements QuorumEngine {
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

    @Override
    public void begin(long nowNanos, boolean excluded) {
        begun = true;
        seen.begin(nowNanos);
        start.begin(nowNanos, excluded);
    }

    @Override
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

    @Override
    public void recall(long gone, long leftBehind, long excluded, long stoodNanos) {
        state.recall(gone, leftBehind, excluded);
        seen.ageWrites(stoodNanos, state.timings.statefileTimeoutNanos() - 3 * state.timings.statefileIntervalNanos());
    }

    @Override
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

    @Override
    public void refuseJoins(long hosts) {
        state.unwelcome = hosts;
    }

    @Override
    public void deferJoins(boolean defers) {
        state.defersJoins = defers;
    }

    @Override
    public void onAwaited(long hosts) {
        blockers.onAwaited(hosts);
    }

    @Override
    public void onOwnStall(long noJudgementUntilNanos) {
        state.noJudgementUntilNanos = Math.max(state.noJudgementUntilNanos, noJudgementUntilNanos);
    }

    @Override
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

    @Override
    public void onHeartbeat(
            long nowNanos,
            int host,
            long current,
            long proposed,
            long hbdomain,
            long sfdomain,
            int phase,
            boolean joining,
            boolean sr2,
            boolean accelerate,
            long incarnation) {
        HeartbeatMessage beat = new HeartbeatMessage();
        beat.hostIndex = host;
        beat.currentLiveset = current;
        beat.proposedLiveset = proposed;
        beat.hbdomain = hbdomain;
        beat.sfdomain = sfdomain;
        beat.phase = phase;
        beat.joining = joining;
        beat.sr2 = sr2;
        beat.sfAccelerate = accelerate;
        beat.incarnation = incarnation;
        onHeartbeat(nowNanos, beat);
    }

    @Override
    public void onSecondMachine(long nowNanos, HeartbeatMessage beat) {
        if (HostSet.contains(beat.currentLiveset, beat.hostIndex)) {
            seen.lives(beat.hostIndex, beat.incarnation, nowNanos);
        }
    }

    @Override
    public void onAges(long arrivedNanos, HeartbeatMessage beat) {
        onEcho(arrivedNanos, arrivedNanos, Sightings.NEVER, beat);
    }

    @Override
    public void onEcho(long nowNanos, long arrivedNanos, long echoedNanos, HeartbeatMessage beat) {
        state.goodbyes.onEcho(beat.hostIndex, beat.incarnation, echoedNanos);
        if (state.majority) {
            silence.majority().onAges(nowNanos, arrivedNanos, echoedNanos, beat);
        }
    }

    @Override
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

    @Override
    public void keepOut(int host) {
        state.confirmedHosts.add(host);
    }

    @Override
    public void onAges(long arrivedNanos, int host, int[] sinceHeartbeatMillis) {
        silence.majority().onAges(arrivedNanos, host, sinceHeartbeatMillis);
    }

    @Override
    public boolean onSection(long beganNanos, long nowNanos, int host, HostSection section) {
        if ((section.networkSigns & NetworkSigns.GOODBYE) != 0) {
            state.goodbyes.onGoodbye(host, section.incarnation, section.currentLiveset | section.proposedLiveset);
        }
        return seen.read(beganNanos, nowNanos, host, section, state.current);
    }

    @Override
    public boolean onSection(long beganNanos, long nowNanos, int host, Sightings.Section section) {
        return onSection(beganNanos, nowNanos, host, section.whole());
    }

    @Override
    public void onUnusableSection(long beganNanos, long nowNanos, int host, int fingerprint) {
        seen.readUnusable(beganNanos, nowNanos, host, fingerprint);
    }

    @Override
    public void onUnreadableSection(long beganNanos, int host) {
        seen.unreadable(beganNanos, host);
    }

    @Override
    public void onReadCompleted(PoolState poolState) {
        if (poolState != null) {
            state.poolState = poolState;
        }
        readCompleted = true;
        seen.ownWriteFailed = false;
    }

    @Override
    public void onDisarmed() {
        state.disarmed = true;
    }

    @Override
    public void onPowerOff(int host, long incarnation, long askedNanos, long answeredNanos) {
        silence.power().confirmed(host, incarnation, askedNanos, answeredNanos);
    }

    @Override
    public void onLastFeed(long nowNanos, int host, long incarnation, long livesAtMostNanos) {
        state.finalFeeds.told(nowNanos, host, incarnation, livesAtMostNanos);
    }

    @Override
    public void onStatefileFailed() {
        state.statefileAccess = false;
    }

    @Override
    public void onWriteFailed() {
        seen.ownWriteFailed = true;
        onStatefileFailed();
    }

    @Override
    public void wantMaster(boolean wanted) {
        lock.want(wanted);
    }

    @Override
    public void weigh(int weight) {
        state.nextWeight = weight;
    }

    @Override
    public void onNetworkSigns(int signs) {
        state.nextSigns = signs;
    }

    @Override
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

    @Override
    public Fence fence() {
        if (!faults.fenced()) {
            return storage.fenced() ? Fence.JUDGED : Fence.NONE;
        }
        return faults.stuck() ? Fence.STUCK : Fence.JUDGED;
    }

    @Override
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

    @Override
    public int weight() {
        return state.weight;
    }

    @Override
    public long excluded() {
        return seen.excluded | state.goodbyes.left();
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

    @Override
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

    @Override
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

    @Override
    public boolean hasAnnouncedResetPassed(int host, long incarnation) {
        return state.finalFeeds.isOver(host, incarnation);
    }

    @Override
    public boolean restarted(int host) {
        return HostSet.contains(seen.restarted, host);
    }
}
