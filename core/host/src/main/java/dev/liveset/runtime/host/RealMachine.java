package dev.liveset.runtime.host;

import dev.liveset.PoolConfig;
import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.HostAgent;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.quorum.membership.QuorumRules;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.assembly.TableRecovery;
import dev.liveset.recovery.table.LivesetOnlyRecovery;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.VmRecovery;
import dev.liveset.replay.HostRecorder;
import dev.liveset.runtime.RecorderMode;
import dev.liveset.runtime.calls.BlockingHypervisor;
import dev.liveset.runtime.calls.ConfirmedStops;
import dev.liveset.runtime.calls.HypervisorPort;
import dev.liveset.runtime.disk.RegionLanes;
import dev.liveset.runtime.disk.StatefileWork;
import dev.liveset.runtime.state.BootFile;
import dev.liveset.runtime.state.MachineBoot;
import dev.liveset.runtime.state.ResumeNotes;
import dev.liveset.runtime.state.StateDirectory;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.support.CallbackThreads;
import dev.liveset.runtime.support.StateFiles;
import dev.liveset.runtime.threads.DaemonThreads;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** The machine that this JVM runs on. */
final class RealMachine implements Machine {
    private final HostSpec spec;
    private final ResumeNotes resumeNotes = new ResumeNotes();
    private final List<ThreadPoolExecutor> pools = new CopyOnWriteArrayList<>();
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private StateDirectory directory;
    private BoundedLog log;
    private HostAgent agent;
    /** Null if the host does not record. */
    private HostRecorder recorder;

    RealMachine(HostSpec spec) {
        this.spec = spec;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallClockMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public UUID bootId() {
        return spec.bootId() == null ? BootFile.current(spec.stateDirectory(), MachineBoot.id()) : spec.bootId();
    }

    @Override
    public int number() {
        // A host with its own boot id is not a whole machine. Other hosts, including its replacement, may run on the
        // same hardware.
        return spec.bootId() == null ? MachineBoot.machine() : 0;
    }

    @Override
    public int installation() {
        return spec.bootId() == null ? number() : MachineBoot.installation(spec.stateDirectory());
    }

    @Override
    public String name() {
        return MachineBoot.name();
    }

    @Override
    public StateFiles stateFiles() {
        directory = StateDirectory.open(spec.stateDirectory());
        StateFiles files =
                spec.resumeDirectory() == null ? directory : directory.notingIn(spec.resumeDirectory(), spec.self());
        try {
            if (spec.bootId() == null && StartOrResume.wasFenced(spec, files, bootId())) {
                BootFile.renew(files, MachineBoot.id());
            }
            return files;
        } catch (RuntimeException e) {
            files.close();
            throw e;
        }
    }

    @Override
    public byte[] lastResumeRecord() throws IOException {
        return ResumeNotes.bytesOf(spec.resumeDirectory().resolve("life-" + spec.self()));
    }

    @Override
    public ResumeNotes resumeNotes() {
        return resumeNotes;
    }

    @Override
    public BoundedLog log(String pool, String host) {
        log = new BoundedLog(pool, host);
        return log;
    }

    @Override
    public ExecutorService threads(String name, int most, int waiting) {
        return own(DaemonThreads.pool(name, most, waiting, this::onFailure));
    }

    @Override
    public Executor callbacks(String name) {
        return new CallbackThreads(own(DaemonThreads.growing(name)));
    }

    private ExecutorService own(ThreadPoolExecutor pool) {
        pools.add(pool);
        return pool;
    }

    @Override
    public void release() {
        pools.forEach(pool -> pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS));
    }

    @Override
    public Consumer<RegionLanes.Access> lanes(String name) {
        ExecutorService readers = own(DaemonThreads.growing(name, this::onFailure));
        // An idle host checks its own regions every few seconds. That must neither start a thread nor allocate.
        ThreadPoolExecutor single = DaemonThreads.pool(name, 1, 1, this::onFailure);
        single.setKeepAliveTime(1, TimeUnit.MINUTES);
        ExecutorService ofSelf = own(single);
        return access -> (access.isOwn() ? ofSelf : readers).execute(access);
    }

    @Override
    public void start(String name, StatefileWork work) {
        DaemonThreads.startOnce(name, work, this::onFailure);
    }

    @SuppressWarnings("UnusedVariable") // The signature is that of an UncaughtExceptionHandler.
    private void onFailure(Thread thread, Throwable thrown) {
        failure.set(thrown);
    }

    @Override
    public Throwable takeFailure() {
        return failure.get() == null ? null : failure.getAndSet(null);
    }

    @Override
    public boolean askForSuccessor() {
        if (spec.nextPool() != null) {
            spec.nextPool().accept(spec.pool());
        }
        return spec.nextPool() != null;
    }

    @Override
    public HypervisorPort hypervisor(Hypervisor hypervisor) {
        return new BlockingHypervisor(new ConfirmedStops(hypervisor));
    }

    @Override
    public AgentSteps agent(AgentConfig config, RecoverySettings settings, ReplacedModules modules) {
        VmRecovery recovery = recovery(config, settings, modules.planner);
        agent = new HostAgent(config, recovery, QuorumRules.OURS, modules.policy);
        boolean keepsVms = recovery instanceof TableRecovery;
        if (spec.recorder() == RecorderMode.NOTHING) {
            return agent::step;
        }
        String planner = spec.planner().getClass().getName();
        String policy = spec.fencingPolicy() == null
                ? ""
                : spec.fencingPolicy().getClass().getName();
        HostRecorder.Subject subject = new HostRecorder.Subject(agent, config, settings, keepsVms, planner, policy);
        boolean keepsNames = spec.recorder() == RecorderMode.EVERYTHING;
        recorder = new HostRecorder(spec.stateDirectory(), subject, keepsNames, this::wallClockMillis, log::warn);
        directory.beforeClose(recorder::close);
        return recorder::step;
    }

    @Override
    public int numberOf(int host) {
        return agent == null ? 0 : agent.machineId(host);
    }

    private VmRecovery recovery(AgentConfig config, RecoverySettings settings, FailoverPlanner planner) {
        if (spec.livesetOnly()) {
            return new LivesetOnlyRecovery(settings);
        }
        return config.pool().mode() == PoolConfig.Mode.INTEROP
                ? new LivesetOnlyRecovery(config.self()) // E10
                : new TableRecovery(settings, planner);
    }

    @Override
    public boolean reaches(Effect effect) {
        resumeNotes.note(effect);
        return true;
    }

    @Override
    public boolean takes(Effect effect) {
        return false;
    }

    @Override
    public void finish(List<CountDownLatch> latches, long limitNanos, Runnable last) {
        CountDownLatch recorded = recorder == null ? new CountDownLatch(0) : recorder.end();
        try {
            for (CountDownLatch one : latches) {
                boolean unused = one.await(limitNanos - spec.clock().getAsLong(), TimeUnit.NANOSECONDS);
            }
            boolean unused = recorded.await(limitNanos - spec.clock().getAsLong(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            last.run();
        }
    }
}
