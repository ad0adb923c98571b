package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.agent.checks.HealthCheck;
import dev.liveset.agent.checks.Invariants;
import dev.liveset.agent.fate.FateActions;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmStop;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolNews;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.Probe;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RunNews;
import java.util.List;

/**
 * Connects the agent to VM recovery. It fills in recovery's view of the pool and turns recovery's actions into effects.
 */
final class RecoveryLink implements RecoveryActions, FateActions {
    private static final int KINDS = RegionKind.values().length;

    final RecoveryView view = new RecoveryView();
    private final Effect.ReadRegion[] reads = new Effect.ReadRegion[HostSet.MAX_HOSTS * KINDS];
    private final StatefileLoop statefile;
    private final Invariants invariants;
    private final List<Effect> effects;
    private final long statefileTimeoutNanos;
    private final long countedHosts;
    private final int healthResets;
    private VmId hung;
    private long livesetBefore;
    private long readsSeen = -1;
    private long oldestWriteNanos;
    private boolean usesRegions;
    /** Whether recovery leaves the manifest to the agent, although it reads regions. */
    private final boolean leavesManifest;

    RecoveryLink(
            AgentConfig config,
            StatefileLoop statefile,
            Invariants invariants,
            List<Effect> effects,
            boolean leavesManifest) {
        this.leavesManifest = leavesManifest;
        this.invariants = invariants;
        this.statefile = statefile;
        this.effects = effects;
        statefileTimeoutNanos = config.pool().timings().statefileTimeoutNanos();
        countedHosts = config.pool().countedHosts();
        healthResets = config.healthResets();
        view.self = config.self();
        view.hostCount = config.pool().hostCount();
        view.vacant = config.pool().vacantPlaces();
        view.hardwareUnknown = config.machine() == 0;
        view.timings = config.pool().timings();
        view.policy = config.pool().policy();
    }

    /**
     * Updates the view. Removals appear only when no round is in progress, because the master acts on them after the
     * last rendezvous.
     */
    void refresh(
            long nowNanos, QuorumView quorum, boolean mayHost, boolean readable, int watchdogMillis, boolean leaves) {
        view.nowNanos = nowNanos;
        view.online = mayHost && quorum.online();
        boolean isConnected = quorum.statefileAccess() && !quorum.sr2() && !quorum.networkLost();
        view.statefileUsable = quorum.online() ? isConnected && !quorum.inRound() : readable;
        view.handlesFault = isConnected && quorum.inRound();
        view.watchdogTimeoutMillis = watchdogMillis;
        view.leaves = leaves;
        view.slowIoNanos = statefile.slowIoNanos();
        view.lockHolder = quorum.master();
        view.withoutStatefile = quorum.withoutStatefile();
        if (view.writing != countedHosts && readsSeen != statefile.reads()
                || nowNanos - oldestWriteNanos > statefileTimeoutNanos) {
            findWriting(nowNanos, quorum);
        }
        if (quorum.inRound()) {
            return;
        }
        long liveset = quorum.online() ? quorum.currentLiveset() : 0;
        long before = livesetBefore == 0 && liveset != 0 ? HostSet.firstHosts(view.hostCount) : livesetBefore;
        for (long left = before & ~liveset; left != 0; left &= left - 1) {
            int host = HostSet.lowest(left);
            view.leftNanos[host] = nowNanos;
            view.removedIncarnation[host] = quorum.removedIncarnation(host);
        }
        view.revision += liveset == livesetBefore ? 0 : 1;
        livesetBefore = liveset;
        view.liveset = liveset;
        view.silentHosts = quorum.online() ? quorum.silentHosts() : 0;
    }

    /** The set can change only after a read, which may add a host, or when the oldest write in it expires. */
    private void findWriting(long nowNanos, QuorumView quorum) {
        long longest = 0;
        view.writing = 0;
        for (int host = 0; host < view.hostCount; host++) {
            long age = nowNanos - quorum.movedNanos(host);
            if (age <= statefileTimeoutNanos) {
                view.writing = HostSet.with(view.writing, host);
                longest = Math.max(longest, age);
            }
        }
        readsSeen = statefile.reads();
        oldestWriteNanos = nowNanos - longest;
    }

    @Override
    public void writeManifest(Manifest manifest) {
        usesRegions = true;
        invariants.onManifest(manifest);
        statefile.request(new Effect.WriteManifest(manifest));
    }

    @Override
    public int diskVms() {
        return view.diskVms;
    }

    @Override
    public boolean suspends() {
        return view.suspends;
    }

    @Override
    public void onReset(int host, long incarnation) {
        view.revision += view.resetIncarnation[host] == incarnation ? 0 : 1;
        view.resetIncarnation[host] = incarnation;
    }

    @Override
    public boolean usesRegions() {
        return usesRegions && !leavesManifest;
    }

    @Override
    public void writeArming(Manifest manifest) {
        statefile.request(new Effect.WriteManifest(manifest));
    }

    @Override
    public void writeTable(PoolTable table, long regionSequence) {
        statefile.request(new Effect.WriteTable(table, regionSequence));
    }

    @Override
    public void readRegion(int host, RegionKind kind) {
        usesRegions = true;
        requestRead(host, kind);
    }

    @Override
    public void requestRead(int host, RegionKind kind) {
        int index = host * KINDS + kind.ordinal();
        if (reads[index] == null) {
            reads[index] = new Effect.ReadRegion(host, kind);
        }
        statefile.request(reads[index]);
    }

    @Override
    public void listVms() {
        effects.add(Effect.ListVms.INSTANCE);
    }

    @Override
    public void startVm(VmRecord vm, Permit permit, long callId) {
        invariants.onStart(vm.vm(), permit);
        effects.add(new Effect.StartVm(vm, permit, callId));
    }

    @Override
    public void stopVm(VmId vm, Permit permit, long callId, VmStop.Reason reason, int next, boolean asksGuest) {
        effects.add(new Effect.StopVm(vm, permit, callId, reason, next, null, asksGuest));
    }

    @Override
    public void moveVm(VmRecord vm, Permit permit, long callId, int to) {
        effects.add(new Effect.StopVm(vm.vm(), permit, callId, VmStop.Reason.MOVE, to, vm, false));
    }

    @Override
    public void probe(Probe probe, long callId) {
        effects.add(new Effect.RunProbe(callId, probe));
    }

    @Override
    public boolean mayResetHost() {
        return view.watchdogTimeoutMillis > 0 && healthResets < HealthCheck.MAX_RESETS;
    }

    @Override
    public void resetHost(VmId vm) {
        hung = vm;
    }

    /** Returns the VM for which recovery has asked to reset this host, or null. */
    VmId hung() {
        return hung;
    }

    @Override
    public void tell(PoolNews news) {
        effects.add(new Effect.Notify(new PoolEvent.Warning(news)));
    }

    @Override
    public void report(RunNews run) {
        effects.add(new Effect.ReportRun(run));
    }

    @Override
    public void answer(long commandId, CommandResult result) {
        if (commandId != Effect.AnswerCommand.OWN_COMMAND) {
            effects.add(new Effect.AnswerCommand(commandId, result));
        }
    }

    @Override
    public void passOn(long commandId, PoolCommand order, CommandResult refusal) {
        effects.add(new Effect.AnswerCommand(commandId, refusal, order));
    }

    @Override
    public void overcommitted(boolean raised, int target, int planExistsFor) {
        effects.add(new Effect.Notify(new PoolEvent.Overcommitted(raised, target, planExistsFor)));
    }

    @Override
    public void promiseDropped(int before, int planExistsFor) {
        effects.add(new Effect.Notify(new PoolEvent.PromiseDropped(before, planExistsFor)));
    }

    @Override
    public void restartFailed(VmId vm, String why) {
        effects.add(new Effect.Notify(new PoolEvent.RestartFailed(vm, why)));
    }

    @Override
    public void warn(String sentence) {
        effects.add(new Effect.Notify(new PoolEvent.Warning(sentence)));
    }
}
