package dev.liveset.runtime.host;

import dev.liveset.HostConfig;
import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.agent.step.FateLink;
import dev.liveset.agent.step.PoolEvent;
import dev.liveset.agent.step.PoolStatus;
import dev.liveset.agent.step.ReplacementRule.Occasion;
import dev.liveset.codec.formats.PoolCodec;
import dev.liveset.codec.formats.StatefileStore;
import dev.liveset.observer.protocol.ObserverSession;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PoolCommand;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.runtime.VmDeadlines;
import dev.liveset.runtime.calls.CallDeadlines;
import dev.liveset.runtime.calls.EmbedderCalls;
import dev.liveset.runtime.calls.HealthCalls;
import dev.liveset.runtime.calls.HypervisorLink;
import dev.liveset.runtime.calls.HypervisorPort;
import dev.liveset.runtime.calls.ListenerThread;
import dev.liveset.runtime.calls.PowerCalls;
import dev.liveset.runtime.calls.ProbeCalls;
import dev.liveset.runtime.calls.ReadinessGate;
import dev.liveset.runtime.calls.VmSurvey;
import dev.liveset.runtime.changes.ChangeContext;
import dev.liveset.runtime.changes.ChangeRunner;
import dev.liveset.runtime.changes.DiskMessages;
import dev.liveset.runtime.commands.CommandChannel;
import dev.liveset.runtime.commands.VmWaits;
import dev.liveset.runtime.disk.CloneWarning;
import dev.liveset.runtime.disk.DiskTrial;
import dev.liveset.runtime.disk.HostDisks;
import dev.liveset.runtime.disk.RegionLanes;
import dev.liveset.runtime.disk.StatefileWork;
import dev.liveset.runtime.fate.FateAnswers;
import dev.liveset.runtime.fate.MasterAnswers;
import dev.liveset.runtime.fate.SchedulerCalls;
import dev.liveset.runtime.metrics.Metrics;
import dev.liveset.runtime.net.DatagramReader;
import dev.liveset.runtime.net.HeartbeatSender;
import dev.liveset.runtime.net.ObserverQuestions;
import dev.liveset.runtime.net.WitnessMonitor;
import dev.liveset.runtime.net.WitnessProbe;
import dev.liveset.runtime.state.HighWaterFile;
import dev.liveset.runtime.state.IncarnationFile;
import dev.liveset.runtime.state.NewerIncarnationWatch;
import dev.liveset.runtime.state.SavedRegions;
import dev.liveset.runtime.support.ApplicationErrors;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.support.EventQueue;
import dev.liveset.runtime.support.StateFiles;
import dev.liveset.runtime.verdicts.EventLog;
import dev.liveset.runtime.verdicts.LastWordsReader;
import dev.liveset.runtime.verdicts.VerdictRecorder;
import dev.liveset.runtime.verdicts.VerdictStore;
import dev.liveset.runtime.watchdog.ResetGuard;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/** Creates and connects the parts of a host when it starts, and closes them when it ends. */
final class Assembly {
    private static final long LISTENER_DEADLINE_NANOS = 10_000_000_000L;

    /** The maximum number of concurrent VM readiness checks. */
    private static final int READY_CHECKS = 4;

    private static final int LIVENESS_PROBES = 8;
    private static final int DISK_PROBES = 4;

    final BoundedLog log;
    final ApplicationErrors errors;
    final VerdictStore verdicts;
    final DiskTrial trial;
    final AgentDuty duty;

    private final HostSpec spec;
    private final Machine machine;
    private final int self;
    private final String name;
    private final EventQueue queue;
    private final PendingFutures futures;
    private final UUID bootId;
    private final StateFiles files;
    private final IncarnationFile incarnations;
    private final StartOrResume startOrResume;
    private final IncarnationFile.Start start;
    private final ListenerThread listener;
    private final ObservedPorts ports;
    private final ResetGuard guard;
    private final EmbedderCalls calls;
    private final HealthCalls health;
    private final ProbeCalls probes;
    private final PowerCalls power;
    private final FateAnswers fates;
    private final MasterAnswers master;
    private final ObserverQuestions observers;
    /** Null if the application has no scheduler. */
    private final SchedulerCalls scheduler;

    private final PoolCodec codec;
    private final StatefileWork statefile;

    private final SavedRegions kept;
    private final HighWaterFile highWater;
    private final CommandChannel orders;
    /** Null in a pool without a witness. */
    private final WitnessMonitor witness;

    private volatile boolean hasActed;

    /** Null if no storage outage would reset a host. */
    volatile String outageWarning;

    /** Throws {@link LivesetException} if the host is not allowed to start. */
    Assembly(
            HostSpec spec,
            Machine machine,
            int self,
            EventQueue queue,
            PendingFutures futures,
            Metrics figures,
            HostRequests requests,
            HostDisks disks,
            FateAnswers fates,
            MasterAnswers master) {
        this.master = master;
        this.fates = fates;
        this.spec = spec;
        this.machine = machine;
        this.self = self;
        this.queue = queue;
        this.futures = futures;
        PoolConfig pool = spec.pool();
        int hosts = pool.hostCount();
        name = pool.host(self).name();

        files = machine.stateFiles();
        bootId = machine.bootId();
        incarnations = new IncarnationFile(files);
        startOrResume = succeed();
        start = startOrResume.start();
        log = machine.log(pool.name(), name);
        HostContext hostContext = new HostContext(machine, spec.clock(), log, figures);

        EventLog eventLog = new EventLog(pool, log);

        // The embedder's ports.
        errors = new ApplicationErrors(log, spec.clock());
        log.observeErrors(errors::logged);
        ports = new ObservedPorts(spec, errors);
        listener =
                new ListenerThread(spec.listener()::onEvent, LISTENER_DEADLINE_NANOS, log, thread("liveset-listener-"));
        guard = guard();
        calls = hypervisorCalls();
        health = new HealthCalls(ports, queue::put, thread("liveset-health-"));
        probes = probeCalls();
        power = new PowerCalls(pool.hosts(), ports, queue::put, machine.threads("liveset-power-" + name, hosts, hosts));
        scheduler = schedulerCalls();

        // The statefile.
        codec = new PoolCodec(pool, self, spec.keys());
        StatefileStore store = new StatefileStore(codec.forHost(self), start.incarnation(), disks.statefile());
        statefile = statefileWork(store, disks, eventLog, figures);
        kept = new SavedRegions(
                files,
                codec.forHost(self),
                self,
                start.incarnation(),
                startOrResume.resumes(),
                machine.threads("liveset-regions-" + name, 1, SavedRegions.FILES));
        statefile.keepRegionsIn(kept);
        statefile.runRegionsIn(new RegionLanes(self, disks.gate(), machine.lanes("liveset-lane-" + name)));
        trial = new DiskTrial(spec.ports(), disks, store, this::status);
        if (startOrResume.resumes()) {
            trial.resume(startOrResume.former().hadStatefile(self));
        }
        statefile.guardWith(trial);
        statefile.onSectionWritten(disks.recognizer()::onWritten);
        highWater = new HighWaterFile(files, pool, self, log, thread("liveset-high-water-"));

        // The host's reporting.
        verdicts = new VerdictStore(
                files,
                pool.idsOf(pool.allHosts()),
                log,
                machine::wallClockMillis,
                machine.threads("liveset-verdicts-" + name, 1, VerdictStore.MAX_WAITING));
        VerdictRecorder verdictRecorder = new VerdictRecorder(pool, self, verdicts);
        if (!startOrResume.resumes()) {
            verdictRecorder.started(
                    start.incarnation(), highWater.hasLeftForMaintenance() || startOrResume.followsUnarmed());
        }
        LastWordsReader found = new LastWordsReader(pool, self, verdicts, statefile);
        found.lookFor(self, start.former());
        machine.start("liveset-statefile-" + name, statefile);
        EventDispatcher news =
                new EventDispatcher(eventLog, verdictRecorder, found, futures, listener, spec.listener());

        // The agent and the requests to it.
        HeartbeatSender heartbeats = new HeartbeatSender(codec, spec.heartbeat());
        orders = new CommandChannel(pool, self, spec.keys(), spec.heartbeat(), log);
        EffectRunner effects = new EffectRunner(
                hostContext, guard, heartbeats, statefile, calls, health, probes, power, news, futures, orders);
        DiskMessages diskMessages = new DiskMessages(pool, self, spec.keys(), spec.heartbeat());
        boolean isStrict = pool.mode() == PoolConfig.Mode.STRICT;
        ChangeRunner changes = null;
        if (isStrict) {
            Runnable leave = () -> {
                var unused = requests.submitHere(new Command.Leave(false, true));
            };
            ChangeContext context = new ChangeContext(machine::wallClockMillis, log, machine.resumeNotes());
            changes = new ChangeRunner(
                    spec.ports(),
                    store,
                    disks,
                    files,
                    context,
                    diskMessages,
                    (sentence, later) -> effects.leaveToNext(Occasion.NEEDED, sentence, refusal -> later.run()),
                    leave,
                    futures::call,
                    queue::put,
                    scheduler == null && !spec.livesetOnly(),
                    scheduler != null);
            if (spec.poolIsGuessed()) {
                changes.doubtEdition();
            }
            effects.runChangesWith(changes);
            store.talkOfPool(changes);
        }
        requests.begin(
                effects,
                new VmWaits(
                        pool,
                        this::status,
                        statefile::findManifest,
                        futures::answer,
                        spec.clock(),
                        task -> machine.repeat("liveset-waits", VmWaits.LOOK_MILLIS, task)),
                changes);
        observers = observerQuestions();
        duty = new AgentDuty(
                agent(new ReplacedModules(spec, machine, requests, text -> warn(eventLog, text), errors)),
                observers.channel(spec.heartbeat()),
                new DatagramReader(
                        codec, log, figures, spec.clock(), pool.timings().heartbeatIntervalNanos()),
                queue,
                orders,
                diskMessages,
                effects,
                spec.clock(),
                pool.paceNanos(Timings::tickNanos));
        witness = witness();
        if (isStrict) {
            attachHypervisor(requests, eventLog);
        }
        log.info(startOrResume.sentence());
    }

    /** Closes the parts. Call this after the agent has ended. */
    void takeApart() {
        if (witness != null) {
            witness.close();
        }
        statefile.close();
        orders.close();
        observers.close();
        spec.heartbeat().close();
        guard.close();
        kept.close();
        highWater.close();
        // Release the directory only after the last call has returned, so that the next agent sees its effects.
        calls.close(this::releaseFiles);
        futures.released(); // Close these before the parts that a hung local disk could block.
        health.close();
        probes.close();
        power.close();
        if (scheduler != null) {
            scheduler.close();
        }
        listener.close();
        verdicts.close();
        codec.close();
        machine.release();
        log.close();
    }

    private void releaseFiles() {
        if (!hasActed) {
            incarnations.forgetBoot();
        }
        files.close();
    }

    /** Whether the effect is one with which an agent begins to take part in the pool. */
    private static boolean isAct(Effect effect) {
        return effect instanceof Effect.WriteManifest
                || effect instanceof Effect.WriteSection
                || effect instanceof Effect.ArmWatchdog;
    }

    private StartOrResume succeed() {
        try {
            return StartOrResume.begin(spec, machine, files, incarnations, bootId);
        } catch (LivesetException e) {
            files.close();
            throw e;
        }
    }

    private ResetGuard guard() {
        ResetGuard made = new ResetGuard(spec.watchdog(), spec.clock(), machine::nanoTime);
        if (startOrResume.resumes() && !startOrResume.former().isUnwatched) {
            made.resume(
                    startOrResume.former().deadlineNanos, spec.pool().timings().watchdogTimeoutNanos());
        }
        return made;
    }

    private EmbedderCalls hypervisorCalls() {
        VmDeadlines deadlines = spec.vmDeadlines();
        HypervisorPort hypervisor = new ObservedHypervisor(machine.hypervisor(spec.hypervisor()), errors);
        return new EmbedderCalls(
                spec.readiness() == null ? hypervisor : readyStarts(hypervisor),
                new CallDeadlines(deadlines.look(), deadlines.start(), deadlines.stop(), deadlines.move()),
                spec.readiness() == null ? Duration.ZERO : spec.readyLimit(),
                spec.pool().hosts(),
                spec.hypervisorCalls(),
                machine.threads("liveset-vm-" + name, spec.hypervisorCalls(), EmbedderCalls.MAX_PENDING),
                thread("liveset-vms-"),
                queue::put,
                guard::overdue);
    }

    private ObserverQuestions observerQuestions() {
        return new ObserverQuestions(
                spec.pool(),
                spec.keys(),
                (host, incarnation) ->
                        incarnation == ObserverSession.NEWEST ? fates.of(host) : fates.of(host, incarnation),
                () -> {
                    PoolStatus status = status();
                    return status != null && status.online();
                },
                spec.clock(),
                machine.threads("liveset-answers-" + name, 1, ObserverQuestions.MOST_QUESTIONS));
    }

    private SchedulerCalls schedulerCalls() {
        if (spec.scheduler() == null) {
            return null;
        }
        return new SchedulerCalls(
                ports::restartVmsOf,
                fates,
                futures::status,
                spec.pool().timings(),
                spec.vmDeadlines().start().toNanos(),
                machine.threads(
                        "liveset-scheduler-" + name,
                        SchedulerCalls.THREADS,
                        spec.pool().hostCount()),
                queue::put,
                log);
    }

    private void attachHypervisor(HostRequests requests, EventLog eventLog) {
        Function<PoolCommand, CompletableFuture<CommandResult>> commands =
                command -> requests.submit(new Command.ForPool(command));
        IntPredicate isFenced = host -> !HostSet.contains(spec.pool().countedHosts(), host)
                || fates.of(spec.pool().host(host).id().uuid()).isFenced();
        Optional<String> own = Optional.of(FateAnswers.name(spec.self().uuid(), start.incarnation()))
                .filter(any -> StartOrResume.endsOnlyWithMachine(spec));
        HypervisorLink link = new HypervisorLink(
                self, this::status, futures::hasLeft, isFenced, own, fates::resets, commands, spec.clock(), news -> {
                    PoolEvent warning = new PoolEvent.Warning(news);
                    if (futures.over()) {
                        return false;
                    }
                    eventLog.tell(warning);
                    listener.tell(warning);
                    return true;
                });
        spec.onPoolLink().accept(link);
        if (spec.livesetOnly()) {
            return;
        }
        Supplier<Optional<Set<VmId>>> poolVms = link; // This form reaches the hypervisor whichever one it implements.
        spec.hypervisor().attach(poolVms);
        if (VmSurvey.isOfferedBy(spec.hypervisor())) {
            VmSurvey survey =
                    new VmSurvey(spec.hypervisor(), commands, spec.clock(), name, text -> warn(eventLog, text));
            machine.repeat("liveset-survey-" + name, VmSurvey.PAUSE_MILLIS, () -> {
                survey.pass(this::status);
                return !futures.over();
            });
        }
    }

    private ProbeCalls probeCalls() {
        return new ProbeCalls(
                ports::run,
                thread("liveset-host-check-"),
                machine.threads("liveset-liveness-" + name, LIVENESS_PROBES, EmbedderCalls.MAX_PENDING),
                machine.threads("liveset-vm-disks-" + name, DISK_PROBES, EmbedderCalls.MAX_PENDING),
                thread("liveset-planning-"),
                thread("liveset-rebalancing-"),
                queue::put);
    }

    private StatefileWork statefileWork(StatefileStore store, HostDisks disks, EventLog eventLog, Metrics figures) {
        Consumer<Event> events =
                new NewerIncarnationWatch(self, spec.self(), start.process(), this::skipTo, queue::put);
        Consumer<PoolEvent> news = event -> {
            eventLog.tell(event);
            listener.tell(event);
        };
        Runnable release = () -> {
            store.close();
            disks.close();
        };
        return new StatefileWork(
                        spec.pool().hostCount(),
                        store,
                        release,
                        copyNotice(store, news).andThen(events),
                        log,
                        spec.clock(),
                        figures,
                        news)
                .signingWith(spec.keys());
    }

    private void warn(EventLog eventLog, String sentence) {
        PoolEvent warning = new PoolEvent.Warning(sentence);
        eventLog.tell(warning);
        listener.tell(warning);
    }

    /** Returns null before the first status and after the host has ended. */
    private PoolStatus status() {
        return futures.over() ? null : futures.status();
    }

    private Consumer<Event> copyNotice(StatefileStore store, Consumer<PoolEvent> news) {
        String known = spec.pool().mode() == PoolConfig.Mode.STRICT ? machine.name() : null;
        return known == null
                ? event -> {}
                : new CloneWarning(
                        spec.pool().host(self),
                        self,
                        start.incarnation(),
                        known,
                        store,
                        text -> news.accept(new PoolEvent.Warning(text)));
    }

    private HypervisorPort readyStarts(HypervisorPort hypervisor) {
        return new ReadinessGate(
                hypervisor,
                ports::isReady,
                spec.readyLimit().toNanos(),
                this::isToRunHere,
                task -> machine.repeat("liveset-ready-" + name, ReadinessGate.LOOK_MILLIS, task),
                machine.threads("liveset-ready-check-" + name, READY_CHECKS, EmbedderCalls.MAX_PENDING),
                spec.clock(),
                log);
    }

    private boolean isToRunHere(VmId vm) {
        PoolStatus status = status();
        VmRecord record =
                status == null || !status.online() ? null : status.table().find(vm);
        return record != null
                && record.desiredRunning()
                && record.move() == null
                && record.assignment() != null
                && record.assignment().host() == self;
    }

    /** A failure is only logged: a full disk causes at most one more refused start. */
    private void skipTo(long incarnation) {
        try {
            incarnations.skipTo(incarnation, bootId);
        } catch (LivesetException e) {
            log.warn(e.getMessage());
        }
    }

    /** Returns a single thread with a queue for one task. */
    private ExecutorService thread(String name) {
        return machine.threads(name + this.name, 1, 1);
    }

    /** Creates a monitor that reports a lost witness within T1/2: two failed probes, each followed by a pause. */
    private WitnessMonitor witness() {
        if (spec.witness() == null || !(machine instanceof RealMachine)) { // A simulated machine has no sockets.
            return null;
        }
        List<InetAddress> own = spec.pool().host(self).addresses().stream()
                .map(InetSocketAddress::getAddress)
                .toList();
        int lookMillis = (int) (spec.pool().timings().heartbeatTimeoutNanos() / 8 / 1_000_000);
        WitnessProbe probe = new WitnessProbe(spec.witness(), own, lookMillis);
        return new WitnessMonitor(name, probe::reached, lookMillis, queue::put);
    }

    private AgentSteps agent(ReplacedModules modules) {
        RecoverySettings settings = new RecoverySettings(
                self,
                spec.pool().hosts().stream().map(HostConfig::name).toList(),
                start.incarnation(),
                bootId.getMostSignificantBits(),
                bootId.getLeastSignificantBits(),
                spec.memoryMib(),
                Math.max(spec.maxVms(), spec.pool().edition().statefile().maxVms()),
                spec.acceptsUnarmed(),
                start.firstOfBoot(),
                spec.hypervisor().movesRunningVms(),
                machine.installation(),
                startOrResume.formerRegion(),
                highWater.mark(),
                spec.monitoring().settings());
        AgentConfig config = new AgentConfig(
                spec.pool(),
                self,
                start.incarnation(),
                spec.asksForMaster(),
                spec.health(),
                spec.powerDeadline().toNanos(),
                machine.number(),
                start.former(),
                verdicts.healthResets(self),
                startOrResume.former(),
                start.firstOfBoot(),
                new FateLink(bootId.getMostSignificantBits(), bootId.getLeastSignificantBits()));
        AgentSteps agent = machine.agent(config, settings, modules);
        return (nowNanos, event) -> {
            modules.poll(nowNanos);
            machine.resumeNotes().noteEvent(event);
            trial.note(nowNanos, event);
            if (event instanceof Event.CommandGiven given && trial.takes(given.command())) {
                futures.answer(given.commandId(), CommandResult.OK);
                return List.of();
            }
            List<Effect> effects = agent.step(nowNanos, event);
            master.update(config.fates());
            boolean isUnwatched = guard.isShadow() || config.fates().rests();
            machine.resumeNotes().noteUnwatched(isUnwatched ? config.fates().deadlineNanos() : 0);
            for (int i = 0; i < effects.size() && !hasActed; i++) {
                hasActed = isAct(effects.get(i));
            }
            highWater.storeIfChanged();
            outageWarning = config.fates().outageWarning();
            fates.update(config.fates().fates(), config.fates().validUntilNanos());
            if (scheduler != null) {
                scheduler.advance(nowNanos, config.fates().fates());
            }
            return effects;
        };
    }
}
