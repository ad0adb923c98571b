package dev.liveset.recovery.assembly;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.local.AgentStart;
import dev.liveset.recovery.local.ClaimLedger;
import dev.liveset.recovery.local.DrainWatch;
import dev.liveset.recovery.local.HostMonitor;
import dev.liveset.recovery.local.MaintenanceGate;
import dev.liveset.recovery.local.MasterFollower;
import dev.liveset.recovery.local.OwnManifest;
import dev.liveset.recovery.local.Rebuild;
import dev.liveset.recovery.local.RegionCheck;
import dev.liveset.recovery.local.RunningList;
import dev.liveset.recovery.local.VmCalls;
import dev.liveset.recovery.local.VmLocator;
import dev.liveset.recovery.master.MasterRole;
import dev.liveset.recovery.master.MasterTable;
import dev.liveset.recovery.regions.KnownManifest;
import dev.liveset.recovery.regions.OwnTable;
import dev.liveset.recovery.regions.RegionCache;
import dev.liveset.recovery.regions.RegionSequence;
import dev.liveset.recovery.support.Probes;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.Probe;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoveryRules;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.recovery.table.StopProof;
import dev.liveset.recovery.table.VmRecovery;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;

/**
 * The default {@link VmRecovery}, which follows rules E1 to E9 in
 * <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>. The master writes each VM's host into a table in the
 * statefile, and each host uses its own hypervisor to match that table. A VM is never started while it may be running
 * on another host.
 */
public final class TableRecovery implements VmRecovery {

    private static final long PAUSE_NANOS_PER_VM = 2_000;

    private final RecoverySettings settings;
    private final RecoveryRules rules;
    private final WakeTime wake = new WakeTime();
    private final ViewMemory memory = new ViewMemory();
    private final OwnManifest own;
    private final RegionCache regionCache;
    private final RunningList list;
    private final VmCalls calls;
    private final Probes probes = new Probes();
    private final HostMonitor hostMonitor;
    private final ClaimLedger ledger;
    private final OwnTable ownTable;
    private final MasterTable masterTable;
    private final AgentStart start;
    private final RegionCheck check;
    private final MasterFollower follower;
    private final MasterRole master;
    private final DrainWatch drain;
    private final MaintenanceGate gate;
    private final Rebuild rebuild;
    private boolean touched = true;
    private boolean leaves;
    /** Like {@code touched}, but for events that arrive in bulk. In a large pool, one pass handles many of them. */
    private boolean batched;

    private long passNanos;
    /** The manifest that was last reported. */
    private Manifest shown;

    /**
     * Creates the recovery for a host.
     *
     * @param settings this host's settings
     * @param planner chooses where the VMs of a failed host are restarted
     */
    public TableRecovery(RecoverySettings settings, FailoverPlanner planner) {
        this(settings, planner, RecoveryRules.ALL);
    }

    /**
     * Creates the recovery for a simulation that measures which branches are taken.
     *
     * @param settings this host's settings
     * @param planner chooses where the VMs of a failed host are restarted
     * @param rules counts the branches
     */
    public TableRecovery(RecoverySettings settings, FailoverPlanner planner, RecoveryRules rules) {
        this.settings = settings;
        this.rules = rules;
        RegionSequence sequence = new RegionSequence(settings.formerRegion());
        own = new OwnManifest(settings, sequence, wake);
        regionCache = new RegionCache(wake);
        list = new RunningList(settings, own, wake);
        calls = new VmCalls(settings, own, list, wake);
        hostMonitor = new HostMonitor(settings, own, list, probes);
        VmLocator locator = new VmLocator(settings, regionCache, wake);
        ledger = new ClaimLedger(settings, rules, own, calls, list, locator, hostMonitor, probes, wake);
        ownTable = new OwnTable(sequence, wake);
        masterTable = new MasterTable(settings, ownTable, own);
        rebuild = new Rebuild(settings, regionCache, own, ownTable, wake);
        check = new RegionCheck(settings, own, ownTable, wake);
        drain = new DrainWatch(settings, wake);
        gate = new MaintenanceGate(settings, drain, wake);
        start = new AgentStart(settings, own, list, regionCache, ownTable, rebuild, gate, wake);
        follower = new MasterFollower(settings, regionCache, own, ledger, ownTable, rebuild);
        master = new MasterRole(settings, rules, planner, regionCache, own, ledger, masterTable, probes, wake);
    }

    @Override
    public void advance(RecoveryView view, RecoveryActions actions) {
        ViewMemory.Change change = memory.compare(view, settings.self());
        if (change != ViewMemory.Change.NONE) {
            touched |= change == ViewMemory.Change.OTHER;
            batched |= change == ViewMemory.Change.PEERS_WROTE;
            memory.keep(view);
            regionCache.observe(view);
        }
        if (touched || wake.isDue(view.nowNanos) || batched && mayPassAgain(view.nowNanos)) {
            pass(view, actions);
        }
    }

    /**
     * Limits the rate of passes. A pass that makes a plan visits every VM, so a pass per started VM or command would
     * take quadratic time.
     */
    private boolean mayPassAgain(long nowNanos) {
        int vms = table().vms().size();
        return vms < RecoveryRules.MANY_VMS || nowNanos - passNanos >= vms * PAUSE_NANOS_PER_VM;
    }

    private void pass(RecoveryView view, RecoveryActions actions) {
        touched = false;
        batched = false;
        passNanos = view.nowNanos;
        wake.clear();
        own.limitTo(view.room(settings));
        if (start.isTaken()) {
            rebuild.advance(view, actions);
        }
        rebuild.report(actions);
        if (start.isDone()) {
            rules.hit(own.arm(view.watchdogTimeoutMillis));
            leaves = view.leaves;
            if (leaves) {
                own.leave();
            }
            own.published(view.incarnation[settings.self()], view.regionSequence[settings.self()]);
            check.advance(view, actions);
            rules.hit(follower.advance(view, actions));
            rules.hit(master.advance(view, actions));
            ledger.converge(
                    view,
                    check.isVerified(),
                    drain.isShuttingDown(ledger.table().table(), view),
                    actions);
            hostMonitor.advance(view, actions);
            drain.follow(ledger.table().table(), view, check.isVerified(), own.hasPoolVms());
        } else if (gate.advance(view, actions)) {
            rules.hit(start.advance(view, actions));
        }
        if (!master.awaitsPlacement()) {
            masterTable.pump(view, actions);
        }
        if (start.isTaken()) {
            own.pump(view, actions);
        }
    }

    @Override
    public void onManifest(int host, long beganNanos, RegionStatus status, Manifest manifest) {
        touched = true;
        if (!gate.isOpen()) {
            gate.onManifest(host, manifest);
        } else if (host != settings.self()) {
            rules.hit(regionCache.onManifest(host, beganNanos, status, manifest));
        } else if (start.isTaken()) {
            rules.hit(check.onManifest(status, manifest));
        } else {
            rules.hit(start.onManifest(status, status.isValid() ? rebuild.former(manifest) : null));
        }
    }

    @Override
    public void onTable(int host, long beganNanos, RegionStatus status, PoolTable table) {
        touched = true;
        if (!gate.isOpen()) {
            gate.onTable(host, status, table);
        } else if (host == settings.self() && !start.isTaken()) {
            start.onTable(status, table);
        } else {
            rules.hit(regionCache.onTable(host, beganNanos, status, table));
            if (host == settings.self()) {
                rules.hit(check.onTable(status, table));
            }
        }
    }

    @Override
    public void onManifestWritten(long sequence, boolean ok) {
        touched = true;
        own.onWritten(sequence, ok);
    }

    @Override
    public void rewriteManifest() {
        if (start.isDone()) {
            touched = true;
            own.touch();
        }
    }

    @Override
    public void onTableWritten(long sequence, boolean ok) {
        touched = true;
        rules.hit(master.onTableWritten(sequence, ok));
    }

    @Override
    public void onVmsListed(Set<VmId> running) {
        onListing(running, Collections.emptyList()); // Its iterator allocates nothing, unlike that of List.of().
    }

    @Override
    public void onVmsSeen(Collection<VmSight> sights) {
        onListing(VmSight.here(sights), sights);
    }

    @Override
    public void onListingFailed(String why) {
        onVmsListed(null);
        own.noteListingError(why);
    }

    private void onListing(Set<VmId> running, Collection<VmSight> sights) {
        own.noteListingError("");
        touched = true;
        if (!gate.isOpen()) {
            gate.onVmsListed(running);
            return;
        }
        list.onListing(running, sights);
        if (!start.isTaken()) {
            start.onVmsListed(running);
        }
    }

    @Override
    public void onVmStarted(VmId vm, long callId, CallOutcome outcome, String why) {
        batched = true;
        rules.hit(calls.onVmStarted(vm, callId, outcome, why));
    }

    @Override
    public void onVmLocked(VmId vm, long callId, String why) {
        batched = true;
        calls.onVmLocked(vm, callId, why);
    }

    @Override
    public void onProbed(long callId, Probe.Result result) {
        batched = true;
        probes.onResult(callId, result);
    }

    @Override
    public void onVmBusy(VmId vm, long callId) {
        calls.onVmBusy(vm, callId);
    }

    @Override
    public void onVmStopped(VmId vm, long callId, CallOutcome outcome, String why) {
        batched = true;
        if (start.isTaken()) {
            rules.hit(calls.onVmStopped(vm, callId, outcome, why));
        } else {
            start.onVmStopped(vm, callId, outcome);
        }
    }

    @Override
    public void onCommand(long commandId, PoolCommand command, RecoveryView view, RecoveryActions actions) {
        drain.onCommand(command, view);
        batched = true;
        if (start.takesWord(command)) {
            actions.answer(commandId, CommandResult.OK);
        } else {
            rules.hit(master.onCommand(commandId, command, view, actions));
        }
    }

    @Override
    public boolean readyToJoin() {
        return start.isDone();
    }

    @Override
    public boolean hasUnrecordedVms() {
        return start.hasUnrecordedVms();
    }

    @Override
    public boolean mayLiveOn() {
        return start.isTaken() || start.hasFoundOwnIncarnation();
    }

    @Override
    public boolean durablyDisarmed() {
        if (gate.waits()) {
            return true;
        }
        return own.isDurablyDisarmed() && (!leaves || list.hasLookedLast());
    }

    @Override
    public boolean mustStayArmed() {
        return own.mustStayArmed();
    }

    @Override
    public boolean isOutdated(int host, Manifest manifest) {
        return rebuild.isOutdated(host, new KnownManifest(manifest));
    }

    @Override
    public StopProof stopProof(int host, RecoveryView view, RecoveryActions actions) {
        StopProof proof = regionCache.stopProof(host, table().confirmedDead(), view);
        if (proof == StopProof.UNKNOWN) {
            regionCache.wantManifest(host, view, actions);
        }
        if (proof != StopProof.CONFIRMED_OFF && rebuild.awaits(host)) {
            return StopProof.UNKNOWN;
        }
        if (proof != StopProof.LEFT && proof != StopProof.UNARMED) {
            return proof;
        }
        if (table().epoch() == 0) {
            return StopProof.UNKNOWN;
        }
        if (table().vms().stream().anyMatch(regionCache.anyManifest(host)::mayRunUnarmed)) {
            return StopProof.UNARMED;
        }
        boolean isWithoutVms =
                takesNoVms() && regionCache.anyManifest(host).manifest().isWithoutVms();
        return isWithoutVms && HostSet.contains(view.silentHosts, host) ? StopProof.WITHOUT_VMS : StopProof.LEFT;
    }

    @Override
    public boolean recordsArming() {
        return true;
    }

    @Override
    public boolean watchdogsRest() {
        return own.isHaOff();
    }

    @Override
    public void evacuate() {
        touched = true;
        own.evacuate();
    }

    @Override
    public Manifest manifest() {
        if (shown == null || !batched) {
            shown = own.inMemory();
        }
        return shown;
    }

    @Override
    public PoolTable table() {
        return gate.waits() ? gate.table() : ledger.table().table();
    }

    @Override
    public long durableRegionSequence() {
        return own.durableSequence();
    }

    @Override
    public long listedNanos() {
        return list.shownNanos();
    }

    @Override
    public boolean hostsPoolVms() {
        if (settings.resumes() && !start.isTaken()) {
            return true; // The previous agent's claims are not known yet.
        }
        return own.hasPoolVms();
    }

    @Override
    public boolean isDrained() {
        return drain.isToLeave() && !hostsPoolVms();
    }

    @Override
    public boolean isReadingTables() {
        return !gate.isOpen() && !gate.waits();
    }

    @Override
    public String whyNotReady() {
        return gate.isOpen() ? start.whyNotReady() : gate.whyNotReady();
    }

    @Override
    public long awaitedHosts() {
        return master.awaitedHosts();
    }

    @Override
    public int planExistsFor() {
        return master.planExistsFor();
    }

    @Override
    public boolean takesNoVms() {
        return settings.takesNoVms();
    }

    @Override
    public boolean hasPromised(int master) {
        long epoch = own.durable() == null ? 0 : own.durable().manifest().promisedEpoch();
        return epoch > 0 && Permit.epochMaster(epoch) == master;
    }

    @Override
    public long masterEpoch() {
        return master.epoch();
    }
}
