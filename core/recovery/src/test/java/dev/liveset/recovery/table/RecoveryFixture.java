package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmStop;
import dev.liveset.recovery.assembly.TableRecovery;
import dev.liveset.recovery.moves.AutoMoves;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** One recovery on a desk: the test plays the disk, the hypervisor and the other hosts, step by step. */
public final class RecoveryFixture implements RecoveryActions {
    static final long INCARNATION = 10;
    static final long BOOT = 77;
    static final int MACHINE = 3;

    /** A call to the hypervisor. */
    record Call(VmId vm, Permit permit, long id) {}

    /** A read of a region that was asked for. */
    record Read(int host, RegionKind kind) {}

    final TableRecovery recovery;
    final HighWaterMark mark;
    private final long incarnation;
    public final RecoveryView view = new RecoveryView();
    final Map<Integer, Manifest> peers = new HashMap<>();
    final Map<Integer, PoolTable> tables = new HashMap<>();
    final Map<Long, CommandResult> answers = new LinkedHashMap<>();
    final List<Call> starts = new ArrayList<>();
    final List<Call> stops = new ArrayList<>();
    final List<VmStop.Reason> stopReasons = new ArrayList<>();
    final Set<VmId> resetsFor = new HashSet<>();
    final List<String> warnings = new ArrayList<>();
    final List<String> failures = new ArrayList<>();
    final List<Boolean> overcommitted = new ArrayList<>();
    final List<String> drops = new ArrayList<>();
    private final List<Manifest> manifestWrites = new ArrayList<>();
    private final List<PoolTable> tableWrites = new ArrayList<>();
    private final List<Long> tableSequences = new ArrayList<>();
    private final List<Runnable> reads = new ArrayList<>();
    private final List<Long> plans = new ArrayList<>();
    final List<Read> readsAsked = new ArrayList<>();

    /** Hosts whose regions the device cannot deliver. */
    final Set<Integer> unreadable = new HashSet<>();

    Manifest own;
    public PoolTable ownTable;
    Set<VmId> running = Set.of();
    /** What the hypervisor tells of each VM; null when it only lists what runs. */
    List<VmSight> sights;
    /** Whether the other hosts say that they may claim VMs without a watchdog while HA is off. */
    boolean peersMayClaim;
    /** Whether the other hosts look at their VMs and write what they found. */
    boolean peersList = true;

    final List<PoolNews> news = new ArrayList<>();
    boolean manifestWritesHang;
    boolean tableWritesHang;
    int tablesWritten;
    boolean writesFail;
    boolean listsHang;
    boolean plansHang;

    /** The searches for a rebalancing, which the test runs in place of their thread. */
    final List<Runnable> searches = new ArrayList<>();

    boolean readsHang;
    /** Whether the host looks at every answer of the disk before the next one comes, as on a real disk. */
    boolean readsOneByOne;

    int listsAsked;
    private boolean lists;
    private long commands;

    RecoveryFixture(int self, int hosts, boolean acceptsUnarmed, RecoveryRules rules) {
        this(self, hosts, acceptsUnarmed, rules, false);
    }

    RecoveryFixture(int self, int hosts, boolean acceptsUnarmed, RecoveryRules rules, boolean firstOfBoot) {
        this(self, hosts, acceptsUnarmed, rules, firstOfBoot, 8, new SearchingPlanner());
    }

    RecoveryFixture(
            int self,
            int hosts,
            boolean acceptsUnarmed,
            RecoveryRules rules,
            boolean firstOfBoot,
            int maxVms,
            FailoverPlanner planner) {
        this(
                self,
                hosts,
                acceptsUnarmed,
                rules,
                firstOfBoot,
                maxVms,
                planner,
                INCARNATION,
                BOOT,
                new HighWaterMark(),
                false);
    }

    private RecoveryFixture(
            int self,
            int hosts,
            boolean acceptsUnarmed,
            RecoveryRules rules,
            boolean firstOfBoot,
            int maxVms,
            FailoverPlanner planner,
            long incarnation,
            long boot,
            HighWaterMark mark,
            boolean movesRunningVms) {
        this.mark = mark;
        this.incarnation = incarnation;
        List<String> names = new ArrayList<>();
        for (int host = 0; host < hosts; host++) {
            names.add("host" + host);
            peers.put(host, Manifest.initial(host));
        }
        own = Manifest.initial(self);
        view.self = self;
        view.hostCount = hosts;
        view.nowNanos = 1_000_000_000L;
        view.statefileUsable = true;
        recovery = new TableRecovery(
                new RecoverySettings(
                        self,
                        names,
                        incarnation,
                        0,
                        boot,
                        4096,
                        maxVms,
                        acceptsUnarmed,
                        firstOfBoot,
                        movesRunningVms,
                        MACHINE,
                        0,
                        mark,
                        MonitoringSettings.DEFAULTS),
                planner,
                rules);
    }

    /** A desk whose host is online and armed, with all others in the liveset but no master yet. */
    static RecoveryFixture online(int self, int hosts, RecoveryRules rules) {
        return online(new RecoveryFixture(self, hosts, false, rules));
    }

    /** The same with room for so many VMs, and another planner. */
    public static RecoveryFixture online(int self, int hosts, int maxVms, FailoverPlanner planner) {
        return online(new RecoveryFixture(self, hosts, false, RecoveryRules.ALL, false, maxVms, planner));
    }

    /** The same with a hypervisor that moves VMs while they run. */
    static RecoveryFixture movingLive(int self, int hosts) {
        return movingLive(self, hosts, 8, new SearchingPlanner());
    }

    static RecoveryFixture movingLive(int self, int hosts, int maxVms, FailoverPlanner planner) {
        return online(new RecoveryFixture(
                self,
                hosts,
                false,
                RecoveryRules.ALL,
                false,
                maxVms,
                planner,
                INCARNATION,
                BOOT,
                new HighWaterMark(),
                true));
    }

    private static RecoveryFixture online(RecoveryFixture fixture) {
        int self = fixture.view.self;
        int hosts = fixture.view.hostCount;
        fixture.settle();
        fixture.view.online = true;
        fixture.view.liveset = HostSet.firstHosts(hosts);
        fixture.view.watchdogTimeoutMillis = 2000;
        for (int host = 0; host < hosts; host++) {
            if (host != self) {
                fixture.peer(host, 5, 1, true, 0, List.of(), List.of());
            }
        }
        fixture.view.incarnation[self] = INCARNATION;
        fixture.settle();
        return fixture;
    }

    /** The next agent of this host after a reboot, before its first step. The statefile is as this one left it. */
    RecoveryFixture rebooted() {
        RecoveryFixture next = new RecoveryFixture(
                view.self,
                view.hostCount,
                false,
                RecoveryRules.ALL,
                true,
                8,
                new SearchingPlanner(),
                incarnation + 1,
                own.bootIdLow() + 1,
                mark.copy(),
                false);
        next.own = own;
        next.ownTable = ownTable;
        next.peers.putAll(peers);
        next.tables.putAll(tables);
        return next;
    }

    /** Starts, and is online and armed in this liveset. Sections name the manifests that the statefile has. */
    void join(long liveset) {
        peers.forEach((host, manifest) -> {
            view.incarnation[host] = manifest.incarnation();
            view.regionSequence[host] = manifest.sequence();
        });
        pass(4000);
        view.online = true;
        view.liveset = liveset;
        view.silentHosts = HostSet.firstHosts(view.hostCount) & ~liveset;
        Arrays.fill(view.leftNanos, view.nowNanos);
        view.watchdogTimeoutMillis = 2000;
        view.incarnation[view.self] = incarnation;
        pass(1000);
    }

    /** What another host's manifest says from now on, and its trailer names. */
    void peer(
            int host,
            long incarnation,
            long sequence,
            boolean armed,
            long promised,
            List<Claim> claims,
            List<Answer> answered) {
        peers.put(
                host,
                new Manifest(
                        host,
                        incarnation,
                        sequence,
                        0,
                        host,
                        armed,
                        armed ? 2000 : 0,
                        promised,
                        4096,
                        claims,
                        answered,
                        0,
                        peersMayClaim,
                        false,
                        List.of(),
                        0,
                        false,
                        true,
                        Manifest.Fitness.FIT));
        view.incarnation[host] = incarnation;
        view.regionSequence[host] = sequence;
    }

    /** The other host promises what this master wrote last, with these claims and answers. */
    void promise(int host, List<Claim> claims, List<Answer> answered) {
        Manifest last = peers.get(host);
        peer(host, last.incarnation(), last.sequence() + 1, last.armed(), ownTable.epoch(), claims, answered);
        settle();
    }

    /** Another host becomes master with this table. */
    void follow(int master, PoolTable table) {
        view.lockHolder = master;
        tables.put(master, table);
        Manifest last = peers.get(master); // a master writes its manifest once more after the table
        peer(
                master,
                last.incarnation(),
                view.regionSequence[master] + 1,
                last.armed(),
                last.promisedEpoch(),
                last.claims(),
                last.answers());
        settle();
    }

    /** Lets everything that was asked for happen, and nothing else, until nothing more is asked for. */
    public void settle() {
        for (int i = 0; i < 30; i++) {
            recovery.advance(view, this);
            completeWrites();
            while (!plansHang && !plans.isEmpty()) {
                recovery.onProbed(plans.remove(0), new Probe.Result(Probe.Outcome.PASSED, ""));
            }
            int count = readsHang ? 0 : readsOneByOne ? Math.min(1, reads.size()) : reads.size();
            List<Runnable> due = new ArrayList<>(reads.subList(0, count));
            reads.subList(0, due.size()).clear();
            due.forEach(Runnable::run);
            if (lists && !listsHang) {
                lists = false;
                if (sights == null) {
                    recovery.onVmsListed(running);
                } else {
                    recovery.onVmsSeen(sights);
                }
            }
        }
        view.regionSequence[view.self] = recovery.durableRegionSequence();
        if (peersList) {
            Arrays.fill(view.listedNanos, view.nowNanos);
            Arrays.fill(view.aliveNanos, view.nowNanos);
        }
    }

    private void completeWrites() {
        while (!manifestWritesHang && !manifestWrites.isEmpty()) {
            Manifest written = manifestWrites.remove(0);
            own = writesFail ? own : written;
            recovery.onManifestWritten(written.sequence(), !writesFail);
        }
        while (!tableWritesHang && !tableWrites.isEmpty()) {
            PoolTable written = tableWrites.remove(0);
            ownTable = writesFail ? ownTable : written;
            recovery.onTableWritten(tableSequences.remove(0), !writesFail);
        }
    }

    public void pass(long millis) {
        for (long left = millis; left > 0; left -= 250) {
            view.nowNanos += Math.min(left, 250) * 1_000_000L;
            view.reads += readsHang ? 0 : 1;
            settle();
        }
    }

    /** One step of time, however long, in which nothing else happens than what was asked for. */
    void leap(long millis) {
        view.nowNanos += millis * 1_000_000L;
        settle();
    }

    public void leave(int host) {
        view.liveset = HostSet.without(view.liveset, host);
        view.leftNanos[host] = view.nowNanos;
        view.silentHosts = HostSet.with(view.silentHosts, host);
        settle();
    }

    CommandResult command(PoolCommand command) {
        long id = ++commands;
        recovery.onCommand(id, command, view, this);
        settle();
        return answers.get(id);
    }

    CommandResult lastAnswer() {
        return answers.get(commands);
    }

    void started(Call call, CallOutcome outcome) {
        recovery.onVmStarted(call.vm(), call.id(), outcome, "");
        settle();
    }

    void stopped(Call call, CallOutcome outcome) {
        recovery.onVmStopped(call.vm(), call.id(), outcome, "");
        settle();
    }

    @Override
    public void writeManifest(Manifest manifest) {
        manifestWrites.add(manifest);
    }

    @Override
    public void writeTable(PoolTable table, long regionSequence) {
        tablesWritten++;
        tableWrites.add(table);
        tableSequences.add(regionSequence);
    }

    @Override
    public void readRegion(int host, RegionKind kind) {
        long began = view.nowNanos;
        readsAsked.add(new Read(host, kind));
        reads.add(() -> {
            if (unreadable.contains(host)) {
                tellUnreadable(host, kind, began);
            } else if (kind == RegionKind.MANIFEST) {
                Manifest manifest = host == view.self ? own : peers.get(host);
                recovery.onManifest(host, began, manifest == null ? RegionStatus.NO_VALID_SLOT : slots, manifest);
            } else {
                PoolTable table = host == view.self ? ownTable : tables.get(host);
                recovery.onTable(host, began, table == null ? RegionStatus.NO_VALID_SLOT : slots, table);
            }
        });
    }

    /** What the disk says of regions that it has. */
    RegionStatus slots = RegionStatus.VALID;

    private void tellUnreadable(int host, RegionKind kind, long began) {
        if (kind == RegionKind.MANIFEST) {
            recovery.onManifest(host, began, RegionStatus.UNREADABLE, null);
        } else {
            recovery.onTable(host, began, RegionStatus.UNREADABLE, null);
        }
    }

    @Override
    public void listVms() {
        lists = true;
        listsAsked++;
    }

    @Override
    public void startVm(VmRecord vm, Permit permit, long callId) {
        starts.add(new Call(vm.vm(), permit, callId));
    }

    private void stopVm(VmId vm, Permit permit, long callId) {
        stops.add(new Call(vm, permit, callId));
    }

    @Override
    public void stopVm(VmId vm, Permit permit, long callId, VmStop.Reason reason, int next, boolean asksGuest) {
        stopReasons.add(reason);
        stopVm(vm, permit, callId);
    }

    @Override
    public void answer(long commandId, CommandResult result) {
        answers.put(commandId, result);
    }

    @Override
    public void overcommitted(boolean raised, int target, int planExistsFor) {
        overcommitted.add(raised);
    }

    @Override
    public void promiseDropped(int before, int planExistsFor) {
        drops.add(before + " to " + planExistsFor);
    }

    @Override
    public void restartFailed(VmId vm, String why) {
        failures.add(why);
    }

    @Override
    public void tell(PoolNews told) {
        news.add(told);
    }

    @Override
    public void report(RunNews run) {}

    @Override
    public void warn(String sentence) {
        warnings.add(sentence);
    }

    @Override
    public void probe(Probe probe, long callId) {
        if (probe.work() instanceof AutoMoves.Search search) {
            searches.add(() -> {
                search.run();
                recovery.onProbed(callId, new Probe.Result(Probe.Outcome.PASSED, ""));
            });
        } else if (probe.kind() == Probe.Kind.PLAN) {
            plans.add(callId);
        }
    }

    @Override
    public boolean mayResetHost() {
        return true;
    }

    @Override
    public void resetHost(VmId hung) {
        resetsFor.add(hung);
    }
}
