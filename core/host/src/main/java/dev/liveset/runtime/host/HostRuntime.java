package dev.liveset.runtime.host;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.MeasuredTimes;
import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.fencing.Watchdog;
import dev.liveset.internal.DelayLimit;
import dev.liveset.observer.Fate;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.ToldVerdict;
import dev.liveset.runtime.calls.VmSurvey;
import dev.liveset.runtime.disk.HostDisks;
import dev.liveset.runtime.fate.FateAnswers;
import dev.liveset.runtime.fate.MasterAnswers;
import dev.liveset.runtime.metrics.Metrics;
import dev.liveset.runtime.support.EventQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;

/**
 * The threads, ports and agent of one host, for one configuration of its pool. It starts only once. It owns the
 * statefile, heartbeat channel and watchdog that it was built with, and closes them when its agent stops. Thread-safe.
 */
public final class HostRuntime extends LivesetHost implements AutoCloseable {
    /** How long a command for the whole pool waits for a master to accept it. */
    public static final Duration COMMAND_PATIENCE = Duration.ofSeconds(30);

    static final String MISSES_VMS = "This host's watchdog kills only its own process group, so a VM outside that group"
            + " could run twice. If every VM stays in the group, let Hypervisor.runsVmsAsChildren return true. Otherwise"
            + " use a hardware watchdog, or name the VMs' control groups with KeeperConfig.withVmsIn.";

    /** Long enough for a pool to elect its master, and for this host to read the master's table. */
    private static final long WHOLE_MILLIS = 5_000;

    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(30);

    private final HostSpec spec;
    private final boolean inspectsVms;
    private final Machine machine;
    private final int self;
    private final String name;
    private final EventQueue queue;
    private final PendingFutures futures;
    private final Metrics figures;
    private final HostRequests requests;
    private final HostDisks disks;
    private final FateAnswers fates;
    private final MasterAnswers master;
    private final boolean resumes;
    private boolean started;
    /** Null until the host has started. */
    private volatile Assembly assembly;

    HostRuntime(HostSpec spec, Machine machine, int self) {
        this.spec = spec;
        inspectsVms = managesVms() && VmSurvey.isInspectedBy(spec.hypervisor());
        this.machine = machine;
        this.self = self;
        name = spec.pool().host(self).name();
        queue = new EventQueue(spec.heartbeat()::wakeup);
        futures = new PendingFutures(machine.callbacks("liveset-continuation-" + name));
        resumes = StartOrResume.expectsResume(spec, machine);
        disks = new HostDisks(spec.ports(), machine, resumes);
        figures = new Metrics(spec.pool().hostCount());
        fates = new FateAnswers(spec.pool(), spec.clock(), futures::over);
        master = new MasterAnswers(spec.clock(), futures::over);
        requests = new HostRequests(queue, futures, spec.clock(), this::running);
    }

    /** Starts the agent on its own thread. If it joins, the result waits up to 5 s for the pool's master and VMs. */
    public CompletableFuture<StartResult> start() {
        return startWhole(true);
    }

    /** Like {@link #start()}, but without a thread. The caller drives the agent with {@link #invoke}. */
    public CompletableFuture<StartResult> startInvoked() {
        return startWhole(false);
    }

    private CompletableFuture<StartResult> startWhole(boolean ownThread) {
        boolean hasTable = managesVms();
        CompletableFuture<StartResult> whole = hasTable ? futures.startedWhole(WHOLE_MILLIS) : futures.started();
        CompletableFuture<StartResult> unused = start(ownThread);
        if (hasTable && resumes) {
            unused = futures.started().whenComplete((result, failure) -> PlannerWarmUp.begin()); // The watchdog first.
        } else if (hasTable) {
            PlannerWarmUp.begin();
        }
        return whole;
    }

    synchronized CompletableFuture<StartResult> start(boolean ownThread) {
        if (started) {
            throw new IllegalStateException("a host can be started only once; build another one");
        }
        started = true;
        try {
            assembly = new Assembly(spec, machine, self, queue, futures, figures, requests, disks, fates, master);
        } catch (LivesetException e) {
            futures.end(new HostEnd.Stopped(e.code(), e.getMessage()));
            closePorts();
            futures.released();
            return futures.started();
        }
        if (spec.keptDisks() != null) {
            disks.keepIn(spec.keptDisks());
        }
        if (ownThread) {
            AgentRunner.start(name, this::prepareThread, assembly.duty, assembly::takeApart);
        }
        return futures.started();
    }

    /**
     * Runs the embedder's setup task on the agent's thread. A failure may cause pauses but does not affect safety, so
     * it is logged and the host starts anyway.
     */
    private void prepareThread() {
        try {
            spec.onAgentThread().run();
        } catch (RuntimeException | Error e) {
            assembly.log.error(
                    "The application's setup task for the agent's thread has failed; the host starts without it.", e);
        }
    }

    /** Runs one round of the agent's loop, always on the same thread. Returns false once the agent has stopped. */
    public boolean invoke(Duration maxWait) {
        if (!running()) {
            return false;
        }
        boolean more = assembly.duty.work(maxWait.toNanos());
        if (futures.over()) {
            assembly.takeApart();
        }
        return more;
    }

    /** Executes the rest of a step that the simulator has paused. */
    void resume() {
        boolean wasRunning = running();
        assembly.duty.resume();
        if (wasRunning && futures.over()) {
            assembly.takeApart();
        }
    }

    /** Queues an event for the agent. */
    void tell(Event event) {
        queue.put(event);
    }

    /** Whether the pool would rely on a watchdog that may leave VMs running. The watchdog is null in shadow mode. */
    static boolean missesVms(Watchdog watchdog, Hypervisor hypervisor) {
        return watchdog != null
                && watchdog.guaranteesAllVms()
                && !watchdog.reachesOtherProcesses()
                && !hypervisor.runsVmsAsChildren();
    }

    /** Describes the exceptions that the application's code has thrown within the last minute. */
    public Optional<String> problem() {
        return assembly == null ? Optional.empty() : assembly.errors.recent();
    }

    /** Returns the way in for commands. */
    public HostRequests requests() {
        return requests;
    }

    /** Returns the fate of a host's newest incarnation. Never blocks. */
    public Fate fate(UUID host) {
        return fates.of(Objects.requireNonNull(host, "host"));
    }

    /** Returns the fate of one incarnation of a host. Never blocks. */
    public Fate fate(UUID host, long incarnation) {
        return fates.of(Objects.requireNonNull(host, "host"), incarnation);
    }

    /** Returns the {@link dev.liveset.agent.step.FateLink#mastership} that is in effect now. Never blocks. */
    public long mastership() {
        return master.current();
    }

    /** Returns whether another host is master, and needs no further write from this one to act as such. */
    public boolean backsAnotherMaster() {
        return master.backsAnotherMaster();
    }

    /** Whether the pool has recorded that a watchdog ended this incarnation of the host with that index. */
    public boolean wasResetByWatchdog(int host, long incarnation) {
        return fates.wasResetByWatchdog(host, incarnation);
    }

    /** Returns the last 16 verdicts about a host, newest first, including those from before this agent. */
    public List<ToldVerdict> why(HostId host) {
        int index = spec.pool().indexOf(host);
        if (assembly == null) {
            return List.of();
        }
        return assembly.verdicts.about(index).stream()
                .map(stored -> new ToldVerdict(stored.toldBy(), stored.wallClockMillis(), stored.verdict()))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** Returns the metrics, and resets this reader's minimum and maximum latencies. There may be 15 readers. */
    public HostFigures figures(String reader) {
        Metrics.Snapshot now = figures.take(reader);
        return new HostFigures(
                latency(now.statefile()),
                latency(now.heartbeat()),
                now.refusedPackets(),
                now.refusedSections(),
                now.olderGlobalSections());
    }

    private static HostFigures.Latency latency(Metrics.Latency measured) {
        return new HostFigures.Latency(measured.lastMillis(), measured.maxMillis(), measured.minMillis());
    }

    /** Says which outage of the whole pool's storage would reset hosts, why, and in a last sentence what to do. */
    public Optional<String> outageWarning() {
        return Optional.ofNullable(assembly == null || futures.over() ? null : assembly.outageWarning);
    }

    /** Says why this host has for some time not used a disk that it has opened again, and what to do. */
    public Optional<String> diskInDoubt() {
        return assembly == null ? Optional.empty() : assembly.trial.doubt();
    }

    /** Returns how long this host's heartbeat writes to the statefile have lately taken. */
    public long usualWriteNanos() {
        return figures.usualWriteNanos();
    }

    /** Returns the longest delay of each kind since the last call. */
    public Map<DelayLimit, Long> takeLongestDelays() {
        return figures.delays().take();
    }

    /** Returns the share of that host's recent heartbeats that were lost, or 0 unless the link keeps losing them. */
    public int lostPercent(int host) {
        return figures.loss().percent(host);
    }

    @Override
    public MeasuredTimes times() {
        return figures.times();
    }

    private synchronized boolean running() {
        return started && !futures.over();
    }

    /** Whether this host, as master, gives VMs to hosts without a watchdog. */
    public boolean acceptsUnarmed() {
        return spec.acceptsUnarmed();
    }

    public boolean movesRunningVms() {
        return managesVms() && spec.hypervisor().movesRunningVms();
    }

    /** See {@link Hypervisor#runningOn}. It may block. */
    public Set<VmId> runningOn(HostConfig other) throws Exception {
        return spec.hypervisor().runningOn(other);
    }

    /** Whether this host reports what {@link dev.liveset.recovery.Hypervisor#inspect} says about the pool's VMs. */
    public boolean inspectsVms() {
        return inspectsVms;
    }

    public FailoverPlanner planner() {
        return spec.planner();
    }

    /** Whether Liveset keeps a table of the pool's VMs. */
    public boolean managesVms() {
        return !spec.livesetOnly() && spec.pool().mode() == PoolConfig.Mode.STRICT;
    }

    /** Whether this host takes over the watchdog and VMs of an agent with the same configuration. */
    public boolean resumes() {
        return resumes;
    }

    /** Returns the latest status, or null if there is none yet. */
    public PoolStatus status() {
        return futures.shownStatus();
    }

    /** Makes {@link #status} show the VMs of this status, if it is not null, until the agent has read them itself. */
    public void inherit(PoolStatus last) {
        futures.inherit(last);
    }

    /** Whether this agent has read the pool's VMs, or has none to read. */
    public boolean knowsVms() {
        return !managesVms() || futures.hasReadTable();
    }

    /** Whether the agent has stopped. {@link #ended} completes a moment later. */
    public boolean isOver() {
        return futures.over();
    }

    /** Completes when the ports are closed. The state directory stays locked until all hypervisor calls return. */
    public CompletableFuture<HostEnd> ended() {
        return futures.ended();
    }

    @Override
    public void awaitEnd() throws InterruptedException {
        try {
            var unused = ended().get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("an agent always ends with a result", e);
        }
    }

    /**
     * Leaves the pool cleanly if the agent is still running, and waits for it to stop.
     *
     * @throws LivesetException if protected VMs may still run here, or the host could not leave in time
     */
    @Override
    public void close() {
        if (!running()) {
            neverStarted();
            return;
        }
        try {
            CommandResult left = requests.submit(new Command.Leave(false))
                    .get(COMMAND_PATIENCE.plusSeconds(2).toMillis(), TimeUnit.MILLISECONDS);
            if (left.status() == CommandResult.Status.REFUSED) {
                throw new LivesetException(Code.INVALID_LOCALHOST_STATE, left.sentence());
            }
            ended().get(LEAVE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw LivesetException.outcomeUnknown("The host has not left the pool in time, but may still do so.");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Closes the ports of a host that was built but never started. */
    private synchronized void neverStarted() {
        if (!started) {
            started = true;
            futures.end(new HostEnd.Stopped(null, "The host was closed before it was started."));
            closePorts();
            futures.released();
        }
    }

    private void closePorts() {
        spec.heartbeat().close();
        if (spec.watchdog() != null) {
            spec.watchdog().close();
        }
        disks.close();
        machine.release();
    }
}
