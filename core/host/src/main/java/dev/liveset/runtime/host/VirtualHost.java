package dev.liveset.runtime.host;

import dev.liveset.agent.step.AgentConfig;
import dev.liveset.agent.step.Command;
import dev.liveset.agent.step.Effect;
import dev.liveset.agent.step.Event;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.table.LivesetOnlyRecovery;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.VmRecovery;
import dev.liveset.runtime.calls.BlockingHypervisor;
import dev.liveset.runtime.calls.HypervisorPort;
import dev.liveset.runtime.calls.NoOpHypervisor;
import dev.liveset.runtime.disk.DiskThread;
import dev.liveset.runtime.disk.RegionLanes;
import dev.liveset.runtime.disk.StatefileWork;
import dev.liveset.runtime.state.ResumeNotes;
import dev.liveset.runtime.support.BoundedLog;
import dev.liveset.runtime.support.DirectExecutor;
import dev.liveset.runtime.support.StateFiles;
import dev.liveset.runtime.threads.DaemonThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

/**
 * A host for the simulator. Its {@link HostRuntime} gets its time and files from a
 * {@link World} and has no threads, so a whole pool can run in one thread. Not thread-safe. The world may call back
 * into the host from its own methods, except for {@link #work} and {@link #resume}.
 */
public final class VirtualHost {
    /** The simulated machine and environment of a virtual host. */
    public interface World {
        /** Returns the watchdog's clock. The host's own clock is {@link HostBuilder#clock}. */
        long nanoTime();

        /** Returns the milliseconds since the epoch, from a clock that may be wrong. */
        long wallClockMillis();

        /** Returns an ID that changes with each boot. */
        UUID bootId();

        /** Returns a number that almost certainly differs between machines. */
        int machineNumber();

        /**
         * Returns the host's state files. Throws {@link dev.liveset.LivesetException} if another agent is using them.
         */
        StateFiles stateFiles();

        /** Returns what the last agent has noted in the state files, without opening them. May be null. */
        default byte[] lastResumeRecord() {
            return null;
        }

        AsyncHypervisor hypervisor();

        /** Returns the hypervisor for a host that was built with {@code given}. By default that one is ignored. */
        default AsyncHypervisor hypervisor(Hypervisor given) {
            return hypervisor();
        }

        /** Runs the task, with a pause after each run, until it returns false. The default uses a real thread. */
        default void repeat(String name, long pauseMillis, BooleanSupplier task) {
            DaemonThreads.repeat(name, pauseMillis, task);
        }

        /**
         * Returns what makes the calls of one handle of a disk. A call that has not run by the time that the consumer
         * returns has missed its deadline, which is the second argument. Later calls must wait behind it.
         */
        default ObjLongConsumer<Runnable> diskCalls() {
            return (call, deadlineNanos) -> call.run();
        }

        /** Returns a value that changes when a file system is mounted. */
        default Object mounts() {
            return List.of();
        }

        /** Receives each warning and error of the host's log, with its exception or null. */
        default void logged(String text, Throwable trouble) {}

        /** Called when the host has worked around a failure of its planner, fencing policy or quorum advisor. */
        default void moduleFailed(String sentence) {}

        /** Called before the agent is created, with the modules that it should use. By default they are ignored. */
        default void use(FailoverPlanner planner, FencingPolicy policy) {}

        Agent agent(AgentConfig config, RecoverySettings settings);

        /**
         * Creates the agent for a host built with {@link HostBuilder#livesetOnly}. By default, the world ignores
         * {@code recovery} and chooses its own.
         */
        default Agent agent(AgentConfig config, RecoverySettings settings, VmRecovery recovery) {
            return agent(config, settings);
        }

        /**
         * Called before each effect. Returning false pauses the process before that effect, until
         * {@link VirtualHost#resume}.
         */
        boolean reaches(Effect effect);

        /**
         * Returns whether the world carries out this effect itself. If so, it reports the result through
         * {@link VirtualHost#tell}.
         */
        boolean takes(Effect effect);

        /** Called when the host needs to access the statefile. Accesses overlap only if the disk allows that. */
        void access(StatefileAccess access);

        /**
         * Called when the host has announced that it will fence itself. {@code reset} must run before the host's clock
         * reaches the limit.
         */
        void fences(long limitNanos, Runnable reset);
    }

    /** The agent, or a wrapper that observes its steps. */
    @FunctionalInterface
    public interface Agent {
        /** See {@link dev.liveset.agent.step.HostAgent#step}. */
        List<Effect> step(long nowNanos, Event event);
    }

    /** One access to the statefile. The world calls {@link #carryOut} and then, after any delay, {@link #end}. */
    public interface StatefileAccess {
        /**
         * Returns the agent's request, or null if the runtime made the access, for example to read a host's last words.
         */
        Effect effect();

        /** Makes all calls to the {@link dev.liveset.statefile.StatefileVdi}. */
        void carryOut();

        /** Reports the result to the agent. */
        void end();
    }

    private final World world;
    private final HostRuntime parts;
    private final Access access = new Access();
    private final ArrayDeque<StatefileAccess> besideCycles = new ArrayDeque<>();
    private StatefileWork statefile;

    /**
     * Creates a virtual host.
     *
     * @param given the host's settings; the world's hypervisor and state files replace those given here
     */
    public VirtualHost(HostBuilder given, World world) {
        this.world = world;
        HostSpec spec = given.spec();
        parts = new HostRuntime(spec, new VirtualMachine(spec), spec.pool().indexOf(spec.self()));
    }

    /** Returns this host as an application sees it. Start and drive it only through this class. */
    public HostRuntime host() {
        return parts;
    }

    /** Returns whether the host has fenced itself because its agent threw an exception. */
    public boolean hasAgentThrown() {
        return parts.requests().hasAgentThrown();
    }

    /** Like {@link HostRuntime#startInvoked}. */
    public CompletableFuture<StartResult> start() {
        CompletableFuture<StartResult> result = parts.start(false);
        access.beginNext();
        return result;
    }

    /** Like {@link HostRuntime#invoke}, but never waits. */
    public boolean work() {
        boolean more = parts.invoke(Duration.ZERO);
        access.beginNext();
        return more;
    }

    /** Resumes the process where it was paused. */
    public void resume() {
        parts.resume();
        access.beginNext();
    }

    /** Queues an event for the agent's next round of work. */
    public void tell(Event event) {
        parts.tell(event);
    }

    /** Like {@link HostRequests#submit}, but does not forward a pool command to the master. */
    public CompletableFuture<CommandResult> submit(Command command) {
        return parts.requests().submitHere(command);
    }

    /** Like {@link HostRequests#submit(Command, Duration)}: a pool command is forwarded to the master in datagrams. */
    public CompletableFuture<CommandResult> submit(Command command, Duration patience) {
        return parts.requests().submit(command, patience);
    }

    private record LaneAccess(RegionLanes.Access lane) implements StatefileAccess {
        @Override
        public Effect effect() {
            return lane.effect();
        }

        @Override
        public void carryOut() {
            lane.carryOut();
        }

        @Override
        public void end() {
            lane.end();
        }
    }

    private final class Access implements StatefileAccess {
        private boolean underWay;
        /** Whether a statefile request may be queued. */
        private boolean due;

        void beginNext() {
            if (due && !underWay) {
                due = false;
                underWay = statefile.begin(false);
                if (underWay) {
                    world.access(this);
                }
            }
            while (!besideCycles.isEmpty()) {
                world.access(besideCycles.remove());
            }
        }

        @Override
        public Effect effect() {
            return statefile.effect();
        }

        @Override
        public void carryOut() {
            statefile.carryOut();
        }

        @Override
        public void end() {
            underWay = false;
            due = true;
            statefile.end();
            beginNext();
        }
    }

    private final class VirtualMachine implements Machine {
        private final HostSpec spec;
        private final ResumeNotes resumeNotes = new ResumeNotes();

        VirtualMachine(HostSpec spec) {
            this.spec = spec;
        }

        @Override
        public long nanoTime() {
            return world.nanoTime();
        }

        @Override
        public long wallClockMillis() {
            return world.wallClockMillis();
        }

        @Override
        public UUID bootId() {
            return world.bootId();
        }

        @Override
        public int number() {
            return world.machineNumber();
        }

        @Override
        public StateFiles stateFiles() {
            return world.stateFiles();
        }

        @Override
        public byte[] lastResumeRecord() {
            return world.lastResumeRecord();
        }

        @Override
        public ResumeNotes resumeNotes() {
            return resumeNotes;
        }

        @Override
        public BoundedLog log(String pool, String host) {
            return BoundedLog.unread(world::logged);
        }

        @Override
        public ExecutorService threads(String name, int most, int waiting) {
            return new DirectExecutor();
        }

        @Override
        public Consumer<RegionLanes.Access> lanes(String name) {
            return lane -> besideCycles.add(new LaneAccess(lane));
        }

        @Override
        public void start(String name, StatefileWork work) {
            statefile = work;
            access.due = true;
        }

        @Override
        public HypervisorPort hypervisor(Hypervisor port) {
            return port instanceof NoOpHypervisor ? new BlockingHypervisor(port) : world.hypervisor(port);
        }

        @Override
        public AgentSteps agent(AgentConfig config, RecoverySettings settings, ReplacedModules modules) {
            world.use(modules.planner, modules.policy);
            Agent agent = !spec.livesetOnly()
                    ? world.agent(config, settings)
                    : world.agent(config, settings, new LivesetOnlyRecovery(settings));
            return agent::step;
        }

        @Override
        public void repeat(String name, long pauseMillis, BooleanSupplier task) {
            world.repeat(name, pauseMillis, task);
        }

        @Override
        public DiskThread diskThread(String name) {
            ObjLongConsumer<Runnable> calls = world.diskCalls();
            return new DiskThread() {
                @Override
                public void run(Runnable call, BooleanSupplier hasReturned, long deadlineNanos) {
                    calls.accept(call, deadlineNanos);
                }

                @Override
                public void end(Runnable last) {
                    calls.accept(last, 0);
                }
            };
        }

        @Override
        public Object mounts() {
            return world.mounts();
        }

        @Override
        public void moduleFailed(String sentence) {
            world.moduleFailed(sentence);
        }

        @Override
        public boolean reaches(Effect effect) {
            access.due |= StatefileWork.takes(effect);
            boolean reached = world.reaches(effect);
            if (reached) {
                resumeNotes.note(effect);
            }
            return reached;
        }

        @Override
        public boolean takes(Effect effect) {
            return world.takes(effect);
        }

        @Override
        public void finish(List<CountDownLatch> latches, long limitNanos, Runnable last) {
            access.due = true;
            access.beginNext();
            world.fences(limitNanos, last);
        }
    }
}
