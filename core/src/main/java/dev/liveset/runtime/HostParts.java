package dev.liveset.runtime;

import dev.liveset.HostConfig;
import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.MeasuredTimes;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.AgentConfig;
import dev.liveset.agent.Event;
import dev.liveset.agent.PoolEvent;
import dev.liveset.agent.PoolStatus;
import dev.liveset.codec.PoolCodec;
import dev.liveset.codec.StatefileStore;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.VmRecord;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/** What one life of a {@link LivesetHost} consists of: puts the parts together at the start, takes them apart at the end. */
final class HostParts {
    private static final long LISTENER_DEADLINE_NANOS = 10_000_000_000L;
    /** Time enough for a pool to elect its master, and for this host to read the master's table. */
    private static final long WHOLE_MILLIS = 5_000;

    /** How many checks whether a VM is ready may be under way at once. */
    private static final int READY_CHECKS = 4;

    private final LivesetHost.Builder given;
    private final Machine machine;
    private final int self;
    private final String name;
    private final EventQueue queue;
    private final HostPromises promises;
    private final Figures figures;
    private final HostRequests requests;
    private final HostDisks disks;
    private boolean started;
    private BoundedLog log;
    private volatile VerdictBook verdicts;
    private volatile VmStories vms;
    private AgentDuty duty;
    private Runnable afterwards;

    HostParts(LivesetHost.Builder given, Machine machine, int self) {
        this.given = given;
        this.machine = machine;
        this.self = self;
        name = given.pool.host(self).name();
        queue = new EventQueue(given.heartbeat::wakeup);
        promises = new HostPromises(
                machine.threads("liveset-continuation-" + name, HostPromises.THREADS, HostPromises.MAX_WAITING));
        disks = new HostDisks(given, promises::call);
        figures = new Figures(given.pool.hostCount());
        requests = new HostRequests(queue, promises, given.clock, this::running);
    }

    /** Starts the host. When it has joined, the answer waits until it knows the pool's master and VMs. */
    CompletableFuture<StartResult> startWhole(boolean ownThread) {
        boolean hasTable = given.recovery == null && given.pool.mode() == PoolConfig.Mode.STRICT;
        CompletableFuture<StartResult> whole = hasTable ? promises.startedWhole(WHOLE_MILLIS) : promises.started();
        CompletableFuture<StartResult> unused = start(ownThread);
        if (hasTable) {
            Rehearsal.begin();
        }
        return whole;
    }

    synchronized CompletableFuture<StartResult> start(boolean ownThread) {
        if (started) {
            throw new IllegalStateException("a host is started once; build another one");
        }
        started = true;
        try {
            assemble();
        } catch (LivesetException e) {
            promises.end(new HostEnd.Stopped(e.code(), e.getMessage()));
            closePorts();
            promises.released();
            return promises.started();
        }
        if (ownThread) {
            AgentRunner.start(name, this::prepareThread, duty, afterwards);
        }
        return promises.started();
    }

    /**
     * Runs what the embedder wants first on the agent's thread. A failure there may cost pauses, but never safety, so
     * it is logged and the host starts.
     */
    private void prepareThread() {
        try {
            given.onAgentThread.run();
        } catch (RuntimeException | Error e) {
            log.error(
                    "What the embedder wanted to do first on the agent's thread failed; the host starts without it.",
                    e);
        }
    }

    boolean invoke(long maxWaitNanos) {
        if (!running()) {
            return false;
        }
        boolean more = duty.work(maxWaitNanos);
        if (promises.over()) {
            afterwards.run();
        }
        return more;
    }

    /** Carries out the rest of a step that the simulator has paused. */
    void resume() {
        duty.resume();
    }

    /** Queues an event for the agent. */
    void tell(Event event) {
        queue.put(event);
    }

    /** What may be asked of the host. */
    HostRequests requests() {
        return requests;
    }

    List<ToldVerdict> why(HostId host) {
        int index = given.pool.indexOf(host);
        VerdictBook book = verdicts;
        return book == null ? List.of() : book.about(index);
    }

    List<ToldOfVm> why(VmId vm) {
        VmStories stories = vms;
        return stories == null ? List.of() : stories.about(vm);
    }

    HostFigures figures(String reader) {
        return figures.take(reader);
    }

    MeasuredTimes times() {
        return figures.times();
    }

    synchronized boolean running() {
        return started && !promises.over();
    }

    PoolConfig pool() {
        return given.pool;
    }

    PoolStatus status() {
        return promises.status();
    }

    CompletableFuture<HostEnd> ended() {
        return promises.ended();
    }

    /** Closes the ports of a host that was built and never started. */
    synchronized void neverStarted() {
        if (!started) {
            started = true;
            promises.end(new HostEnd.Stopped(null, "The host was closed before it was started."));
            closePorts();
            promises.released();
        }
    }

    private void assemble() {
        UUID bootId = machine.bootId();
        StateFiles files = machine.stateFiles();
        IncarnationFile incarnations = new IncarnationFile(files);
        Succession succession;
        try {
            succession = Succession.begin(given, machine, files, incarnations, bootId);
        } catch (LivesetException e) {
            files.close();
            throw e;
        }
        IncarnationFile.Start start = succession.start();
        log = machine.log(given.pool.name(), name);
        HostTools tools = new HostTools(machine, given.clock, log, figures);
        ListenerThread listener =
                new ListenerThread(given.listener, LISTENER_DEADLINE_NANOS, log, thread("liveset-listener-"));
        Guard guard = new Guard(given.watchdog, given.clock, machine::nanoTime, given.hypervisor.runsVmsAsChildren());
        if (succession.goesOn()) {
            guard.goOn(succession.former().deadlineNanos, given.pool.timings().watchdogTimeoutNanos());
        }
        EmbedderCalls calls = new EmbedderCalls(
                given.readiness == null ? machine.hypervisor(given.hypervisor) : readyStarts(),
                given.readiness == null ? given.vmDeadlines : given.vmDeadlines.withLongerStart(given.readyLimit),
                given.pool.hosts(),
                machine.threads("liveset-vm-" + name, given.hypervisorCalls, EmbedderCalls.MAX_PENDING),
                thread("liveset-vms-"),
                queue::put,
                guard::overdue);
        HealthCalls health = new HealthCalls(given.healthProbe, queue::put, thread("liveset-health-"));
        int hosts = given.pool.hostCount();
        PowerCalls power = new PowerCalls(
                given.pool.hosts(),
                given.powerFencer,
                queue::put,
                machine.threads("liveset-power-" + name, hosts, hosts));
        PoolCodec codec = new PoolCodec(given.pool, self, given.keys);
        StatefileStore store = new StatefileStore(codec.forHost(self), start.incarnation(), disks.statefile());
        NewsLog newsLog = new NewsLog(given.pool, log);
        Consumer<Event> events =
                new LaterStart(self, start.process(), n -> skipTo(incarnations, n, bootId), queue::put);
        Consumer<PoolEvent> diskNews = event -> {
            newsLog.tell(event);
            listener.tell(event);
        };
        StatefileWork statefile = new StatefileWork(
                hosts,
                store,
                () -> release(store),
                copyNotice(start, store, diskNews).andThen(events),
                log,
                given.clock,
                figures,
                diskNews);
        KeptRegions kept = new KeptRegions(
                files,
                () -> new PoolCodec(given.pool, self, given.keys),
                self,
                succession,
                machine.threads("liveset-regions-" + name, 1, KeptRegions.FILES));
        statefile.keepRegionsIn(kept);
        VmWaits waits = new VmWaits(
                given.pool,
                () -> promises.over() ? null : promises.status(),
                statefile::findManifest,
                promises::answer,
                given.clock);
        verdicts = new VerdictBook(
                files,
                hosts,
                log,
                machine::wallClockMillis,
                machine.threads("liveset-verdicts-" + name, 1, VerdictBook.MAX_WAITING));
        VerdictNews verdictNews = new VerdictNews(given.pool, self, verdicts);
        vms = verdictNews.vms();
        if (!succession.goesOn()) {
            verdictNews.started(start.incarnation());
        }
        FoundWords found = new FoundWords(given.pool, self, verdicts, statefile);
        found.lookFor(self, start.former());
        machine.start("liveset-statefile-" + name, statefile);
        News news = new News(newsLog, verdictNews, found, promises, listener);
        HeartbeatSender heartbeats = new HeartbeatSender(codec, given.heartbeat);
        EffectRunner effects =
                new EffectRunner(tools, guard, heartbeats, statefile, calls, health, power, news, promises);
        boolean passesOrders = given.pool.mode() == PoolConfig.Mode.STRICT && machine.passesOrders();
        PassedOrders orders = passesOrders
                ? new PassedOrders(
                        given.pool, self, start.process(), given.keys, given.heartbeat, requests, given.clock, log)
                : null;
        PoolChanges changes = null;
        if (given.pool.mode() == PoolConfig.Mode.STRICT) {
            changes = new PoolChanges(given, self, store, disks, tools, effects::leaveToNext, promises::call);
            store.talkOfPool(changes);
        }
        requests.begin(effects, orders, waits, changes);
        duty = new AgentDuty(
                agent(succession, bootId),
                orders == null ? given.heartbeat : orders.channel(),
                new DatagramReader(
                        codec, log, figures, given.clock, given.pool.timings().heartbeatIntervalNanos()),
                queue,
                effects,
                given.clock,
                given.pool.paceNanos(Timings::tickNanos));
        WitnessMonitor witness = witness();
        afterwards = () -> {
            if (witness != null) {
                witness.close();
            }
            statefile.close();
            if (orders != null) {
                orders.close();
            }
            given.heartbeat.close();
            guard.close();
            kept.close();
            // The directory is free only after the last call, so that the next agent finds what that has done.
            calls.close(files::close);
            promises.released(); // Before the parts that a hanging local disk may hold up.
            health.close();
            power.close();
            listener.close();
            verdicts.close();
            codec.close();
            log.close();
        };
        log.info(succession.sentence());
    }

    private Consumer<Event> copyNotice(IncarnationFile.Start start, StatefileStore store, Consumer<PoolEvent> news) {
        String known = given.pool.mode() == PoolConfig.Mode.STRICT ? machine.name() : null;
        return known == null
                ? event -> {}
                : new CopyNotice(
                        given.pool.host(self),
                        self,
                        start.incarnation(),
                        known,
                        store,
                        text -> news.accept(new PoolEvent.Warning(text)));
    }

    private AsyncHypervisor readyStarts() {
        return new ReadyStarts(
                machine.hypervisor(given.hypervisor),
                given.readiness,
                given.readyLimit.toNanos(),
                this::isToRunHere,
                body -> DaemonThreads.start("liveset-ready-" + name, body),
                machine.threads("liveset-ready-check-" + name, READY_CHECKS, EmbedderCalls.MAX_PENDING),
                given.clock,
                log);
    }

    private boolean isToRunHere(VmId vm) {
        PoolStatus status = promises.over() ? null : promises.status();
        VmRecord record =
                status == null || !status.online() ? null : status.table().find(vm);
        return record != null
                && record.desiredRunning()
                && record.move() == null
                && record.assignment() != null
                && record.assignment().host() == self;
    }

    /** A failure is only logged: a full disk costs at most one more refused start. */
    private void skipTo(IncarnationFile incarnations, long incarnation, UUID bootId) {
        try {
            incarnations.skipTo(incarnation, bootId);
        } catch (LivesetException e) {
            log.warn(e.getMessage());
        }
    }

    /** One thread, for which one task may wait. */
    private ExecutorService thread(String name) {
        return machine.threads(name + this.name, 1, 1);
    }

    /** Tells the loss of the witness within T1/2: after two failed looks, each with a pause after it. */
    private WitnessMonitor witness() {
        if (given.witness == null) {
            return null;
        }
        List<InetAddress> own = given.pool.host(self).addresses().stream()
                .map(InetSocketAddress::getAddress)
                .toList();
        int lookMillis = (int) (given.pool.timings().heartbeatTimeoutNanos() / 8 / 1_000_000);
        WitnessProbe probe = new WitnessProbe(given.witness, own, lookMillis);
        return new WitnessMonitor(name, probe::reached, lookMillis, queue::put);
    }

    private AgentDuty.Steps agent(Succession succession, UUID bootId) {
        IncarnationFile.Start start = succession.start();
        RecoverySettings settings = new RecoverySettings(
                self,
                given.pool.hosts().stream().map(HostConfig::name).toList(),
                start.incarnation(),
                bootId.getMostSignificantBits(),
                bootId.getLeastSignificantBits(),
                given.memoryMib,
                Math.max(given.maxVms, given.pool.edition().statefile().maxVms()),
                given.acceptsUnarmed,
                start.firstOfBoot(),
                given.hypervisor.movesRunningVms(),
                machine.number(),
                succession.formerRegion());
        AgentConfig config = new AgentConfig(
                given.pool,
                self,
                start.incarnation(),
                given.asksForMaster,
                given.health,
                given.powerDeadline.toNanos(),
                machine.number(),
                start.former(),
                verdicts.healthResets(self),
                succession.former());
        AgentDuty.Steps agent = machine.agent(config, settings);
        return (nowNanos, event) -> {
            machine.life().note(event);
            return agent.step(nowNanos, event);
        };
    }

    private void release(StatefileStore store) {
        store.close();
        disks.close();
    }

    private void closePorts() {
        given.heartbeat.close();
        if (given.watchdog != null) {
            given.watchdog.close();
        }
        disks.close();
    }
}
