package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.agent.step.HostReport;
import dev.liveset.agent.step.LivesetReport;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.internal.DelayLimit;
import dev.liveset.internal.Phase;
import dev.liveset.internal.PoolState;
import dev.liveset.member.FailoverTime;
import dev.liveset.member.HostView;
import dev.liveset.member.MemberState;
import dev.liveset.member.Problem;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.supervisor.RunningAgent;
import dev.liveset.member.supervisor.Supervisor;
import dev.liveset.member.support.MemberSettings;
import dev.liveset.member.support.MemberWorld;
import dev.liveset.member.support.Tasks;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.runtime.host.HostBuilder;
import dev.liveset.runtime.host.HostRuntime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Takes a member's views. It only asks the agent for a report; all other work runs as the member's own tasks. */
public final class Views {
    private static final long REPORT_NANOS = 1_000_000_000L;

    /** A statefile that the agent has lost is not worth a long wait. */
    private static final long LOST_STATEFILE_NANOS = 300_000_000L;

    private static final long FOLLOW_NANOS = 5_000_000_000L;

    private final Supervisor supervisor;
    private final MemberSettings settings;
    private final MemberWorld world;
    private final Tasks tasks;
    private final Observations observations;
    private final List<Supplier<List<Problem>>> sources;
    private final MeasuredProblems measured = new MeasuredProblems();
    private final AtomicBoolean followsVms = new AtomicBoolean();

    /** One for all agents, because they pass their disks on. */
    private final StatefileWatch statefile;

    /** The manifests as they were last read, for the metrics. */
    private volatile List<Manifest> lastManifests = List.of();
    /** Null before the first agent. */
    private volatile Network network;

    private record Network(PoolConfig pool, int self, HeartbeatChannel channel) {}

    public Views(
            Supervisor supervisor, MemberSettings settings, MemberWorld world, List<Supplier<List<Problem>>> sources) {
        this.supervisor = supervisor;
        this.settings = settings;
        this.world = world;
        this.sources = List.copyOf(sources);
        tasks = new Tasks(world);
        observations = new Observations(world::wallClockMillis);
        statefile = new StatefileWatch(world::nanoTime);
    }

    /** Follows the agent that is being built. */
    public void observe(HostBuilder agent, PoolConfig pool) {
        statefile.onNewAgent();
        agent.observer(observations.onNewAgent(pool, pool.indexOf(supervisor.self())))
                .wrapStatefiles(statefile::watch);
    }

    public FailoverTime failoverTime(PoolConfig pool) {
        FailoverTime usual = FailoverTime.of(pool);
        return statefile.allowsConcurrentCalls() ? usual : usual.withSerialDisk();
    }

    /** Follows the channel of the agent that is being built. */
    public void observe(HeartbeatChannel channel, PoolConfig pool) {
        network = new Network(pool, pool.indexOf(supervisor.self()), channel);
    }

    /** Returns {@code next}, unless it drops the only network on which this host hears some other host. */
    public PoolConfig requireHeard(PoolConfig next) {
        Network now = network;
        return Networks.requireHeard(now.pool, next, now.self, now.channel);
    }

    public CompletableFuture<SeenPool> take() {
        PoolStatus status = supervisor.view();
        if (status == null) {
            return tasks.call(this::offline);
        }
        RunningAgent agent = supervisor.agent();
        CompletableFuture<List<Manifest>> read = readManifests(agent);
        return (status.statefileAccess() ? read : tasks.within(read, LOST_STATEFILE_NANOS, List.<Manifest>of()))
                .thenCompose(manifests -> report(agent)
                        .thenCompose(report -> tasks.call(() -> online(agent, status, manifests, report))));
    }

    private CompletableFuture<List<Manifest>> readManifests(RunningAgent agent) {
        return supervisor.readManifests(agent.pool()).thenApply(read -> {
            if (read.stream().anyMatch(Objects::nonNull)) {
                lastManifests = read;
            }
            return read;
        });
    }

    /** Completes with null if the agent does not answer. */
    private CompletableFuture<LivesetReport> report(RunningAgent agent) {
        return tasks.within(agent.host().requests().report().exceptionally(ended -> null), REPORT_NANOS, null)
                .thenCompose(report -> tasks.call(() -> observations.take(report)));
    }

    private SeenPool online(RunningAgent agent, PoolStatus last, List<Manifest> manifests, LivesetReport report) {
        if (supervisor.view() == null) {
            return offline();
        }
        // A successor shows its predecessor's table until it has read one.
        PoolStatus status = agent.online();
        PoolPicture picture = new PoolPicture(
                        agent.pool(),
                        status == null ? last : status,
                        manifests,
                        report == null ? List.of() : report.hosts())
                .asKnownBy(agent.host())
                .withRunningWatchdogs(supervisor.runningWatchdogs());
        Observations.Snapshot seen = observations.snapshot(picture, agent.host()::why, ownProblems());
        String whyStale = "";
        if (status == null) {
            whyStale = "This host is switching to a new configuration of the pool.";
        } else if (report == null) {
            whyStale = "This host's agent is not responding.";
        } else if (seen.awaitsFirstRead(status)) {
            whyStale = "This host has not read the statefile yet.";
        } else if (manifests.isEmpty() || !status.statefileAccess()) {
            whyStale = "The statefile is not responding.";
        } else if (!agent.host().knowsVms()) {
            whyStale = "This host has not read the pool's VMs yet.";
        }
        return ComputedExplanations.view(self(), picture, seen, whyStale);
    }

    /** Without the liveset, the manifests do not tell which VMs run. */
    private SeenPool offline() {
        PoolConfig pool = supervisor.pool();
        int self = supervisor.index();
        MemberState state = supervisor.state();
        boolean staysOut = state == MemberState.IN_MAINTENANCE || state == MemberState.OUT_UNTIL_REBOOT;
        long excluded = staysOut && self >= 0 ? HostSet.of(self) : HostSet.EMPTY;
        PoolStatus status = new PoolStatus(
                self,
                state == MemberState.JOINING ? Phase.STARTING : Phase.STARTED,
                PoolState.ACTIVE,
                0,
                0,
                0,
                0,
                excluded,
                false,
                false,
                -1,
                false,
                0,
                -1,
                lastTable(state == MemberState.IN_MAINTENANCE ? excluded : HostSet.EMPTY),
                List.of(),
                false);
        PoolPicture picture = pool == null ? null : new PoolPicture(pool, status, List.of());
        String why = Stream.concat(
                        Stream.of("This host is not online, so its view may be out of date."), supervisor.problems())
                .collect(Collectors.joining(" "));
        return ComputedExplanations.view(
                self(), picture, observations.snapshot(picture, host -> List.of(), ownProblems()), why);
    }

    /** A host can leave before it has read that it is in maintenance, and knows nothing current about the others. */
    private PoolTable lastTable(long inMaintenance) {
        PoolTable last = observations.lastTable();
        PoolIntent intent = new PoolIntent(inMaintenance, 0, 0, 0, last.intent().poolOff());
        return new PoolTable(
                last.epoch(),
                last.sequence(),
                last.haEnabled(),
                last.hostFailuresToTolerate(),
                last.confirmedDead(),
                last.vms(),
                last.haOff(),
                intent,
                last.poolAttributes(),
                last.hostAttributes());
    }

    private UUID self() {
        return settings.self().id().uuid();
    }

    /** Returns the problems that only this host knows, without reading the statefile. */
    public CompletableFuture<List<Problem>> localProblems() {
        CompletableFuture<?> asked = supervisor.view() == null || !observations.hasIllManagement()
                ? CompletableFuture.completedFuture(null)
                : report(supervisor.agent());
        return asked.thenCompose(any -> tasks.call(() ->
                observations.snapshot(null, host -> List.of(), ownProblems()).local()));
    }

    /** Lets the problem of a failed host say what has become of its VMs, and every problem since when it exists. */
    public void explainWith(Function<UUID, String> failovers, Supplier<Map<String, JournalEntry>> states) {
        observations.explainWith(failovers, states);
    }

    private List<Problem> ownProblems() {
        RunningAgent agent = supervisor.agent();
        PoolStatus status = agent == null ? null : agent.online();
        long writeNanos = status == null ? 0 : agent.host().usualWriteNanos();
        List<Problem> found = new ArrayList<>(statefile.problems(writeNanos));
        if (status != null) {
            if (found.stream().noneMatch(problem -> problem.code() == Problem.Code.STORAGE_FAILING)) {
                agent.host()
                        .diskInDoubt()
                        .<Problem>map(why -> Finding.ofReport(Problem.Code.STORAGE_FAILING, why, ""))
                        .or(() -> measured.storage(agent.pool(), status.host(), writeNanos))
                        .ifPresent(found::add);
            }
            MeasuredProblems.network(agent.pool(), status.host(), status.liveset(), agent.host()::lostPercent)
                    .ifPresent(found::add);
        }
        if (agent != null) {
            tightTimings(agent, status != null, found).ifPresent(found::add);
        }
        if (status != null && settings.keyring().isMissing()) {
            found.add(Finding.of(
                    Problem.Code.NO_KEY,
                    (settings.keys().isPresent() ? "The pool's first key is not in force yet" : "The pool has no key")
                            + ", so anyone on its network can forge heartbeats and commands.",
                    "Change the pool's key, or decline one on every host."));
        }
        supervisor
                .keyFileTrouble()
                .ifPresent(why -> found.add(Finding.of(
                        Problem.Code.KEY_FILE_DAMAGED,
                        why,
                        "Let this host write that file, or copy pool.key from its state directory there.")));
        Network now = network;
        if (now != null && supervisor.isActive()) {
            found.addAll(Networks.problems(now.pool, now.self, now.channel));
        }
        for (Supplier<List<Problem>> source : sources) {
            try {
                found.addAll(List.copyOf(source.get()));
            } catch (RuntimeException e) {
                supervisor.report("A source of problems has failed", e);
            }
        }
        return found;
    }

    /** The delays of a host that is still starting do not count, because no limit applies to it. */
    private Optional<Problem> tightTimings(RunningAgent agent, boolean isOnline, List<Problem> found) {
        Map<DelayLimit, Long> delays = agent.host().takeLongestDelays();
        int self = agent.pool().indexOf(supervisor.self());
        return measured.timings(world.nanoTime(), agent.pool(), self, isOnline ? delays : Map.of(), found);
    }

    /** Returns a picture with the manifests that were last read. */
    private PoolPicture lastPicture(RunningAgent agent, PoolStatus status, List<HostReport> reports) {
        List<Manifest> last = lastManifests;
        PoolConfig pool = agent.pool();
        return new PoolPicture(
                        pool,
                        status,
                        last.isEmpty()
                                ? last
                                : Arrays.asList(Arrays.copyOf(last.toArray(Manifest[]::new), pool.hostCount())),
                        reports)
                .asKnownBy(agent.host())
                .withRunningWatchdogs(supervisor.runningWatchdogs());
    }

    /** Returns the counts at once. From the first call on, the manifests are read regularly. */
    public Map<String, Integer> lastVmCounts() {
        if (!followsVms.getAndSet(true)) {
            world.schedule(0, this::followVms);
        }
        PoolStatus status = supervisor.view();
        return status == null
                ? Map.of()
                : VmCounts.in(ComputedExplanations.view(
                        self(),
                        lastPicture(supervisor.agent(), status, List.of()),
                        observations.snapshot(null, host -> List.of(), List.of()),
                        ""));
    }

    private void followVms() {
        if (!supervisor.ended().isDone()) {
            var unused = supervisor.view() == null ? null : readManifests(supervisor.agent());
            world.schedule(supervisor.view() == null ? FOLLOW_NANOS / 10 : FOLLOW_NANOS, this::followVms);
        }
    }

    /** Gives the statefile only a moment, so that monitoring keeps working while the storage hangs. */
    public CompletableFuture<String> metrics() {
        RunningAgent agent = supervisor.agent();
        if (agent == null
                || agent.host().status() == null
                || agent.host().ended().isDone()) {
            return tasks.call(() -> {
                SeenPool view = offline();
                String given = settings.self().name();
                return MetricsPage.none(
                        view.name(), view.host(self()).map(HostView::name).orElse(given));
            });
        }
        HostRuntime host = agent.host();
        CompletableFuture<?> read = host.status().statefileAccess()
                ? tasks.within(readManifests(agent), LOST_STATEFILE_NANOS, List.<Manifest>of())
                : CompletableFuture.completedFuture(null);
        return read.thenCompose(any -> report(agent))
                .thenCompose(report -> tasks.call(() -> {
                    PoolPicture picture =
                            lastPicture(agent, host.status(), report == null ? List.of() : report.hosts());
                    Observations.Snapshot seen = observations.snapshot(picture, host::why, List.of());
                    SeenPool view = ComputedExplanations.view(self(), picture, seen, "");
                    return MetricsPage.of(view, seen, host.figures("metrics"), host.times());
                }));
    }
}
