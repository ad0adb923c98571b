package dev.liveset.runtime.host;

import dev.liveset.HostId;
import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.PoolConfig;
import dev.liveset.agent.HealthProbe;
import dev.liveset.agent.HealthSettings;
import dev.liveset.codec.PoolKeys;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.fencing.PowerFencer;
import dev.liveset.fencing.Watchdog;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.quorum.QuorumAdvisor;
import dev.liveset.recovery.ForwardingHypervisor;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.PoolLink;
import dev.liveset.runtime.HostEnd;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.Monitoring;
import dev.liveset.runtime.ReadinessCheck;
import dev.liveset.runtime.RecorderMode;
import dev.liveset.runtime.Scheduler;
import dev.liveset.runtime.UdpHeartbeatChannel;
import dev.liveset.runtime.VmDeadlines;
import dev.liveset.runtime.calls.NoOpHypervisor;
import dev.liveset.runtime.support.EventText;
import dev.liveset.runtime.support.KeptDisks;
import dev.liveset.statefile.StatefileVdi;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Configures a {@link HostRuntime}. These settings are required:
 *
 * <ul>
 *   <li>{@link #pool}, {@link #heartbeat} and {@link #stateDirectory};
 *   <li>{@link #statefile} or {@link #statefiles};
 *   <li>{@link #watchdog} or {@link #shadow};
 *   <li>{@link #hypervisor} or {@link #livesetOnly}.
 * </ul>
 */
public final class HostBuilder extends LivesetHost.Builder {
    private PoolConfig pool;
    private HostId self;
    private StatefileVdi statefile;
    private Function<String, StatefileVdi> disks;
    private HeartbeatChannel heartbeat;
    private Watchdog watchdog;
    private boolean shadow;
    private Hypervisor hypervisor;
    private HealthProbe healthProbe;
    private HealthSettings health;
    private InetSocketAddress witness;
    private PowerFencer powerFencer;
    private Duration powerDeadline = Duration.ZERO;
    private Path stateDirectory;
    /** Null if an agent cannot resume from its predecessor. */
    private Path resumeDirectory;
    /** Null if the pool's configuration cannot change while this host runs. */
    private Consumer<PoolConfig> nextPool;

    private KeptDisks keptDisks;

    private Consumer<PoolConfig> dryRun = next -> {};
    private final List<PoolListener> listeners = new ArrayList<>();
    private UnaryOperator<StatefileVdi> diskWrapper = UnaryOperator.identity();
    private PoolKeys keys = PoolKeys.none();
    private FailoverPlanner planner = new SearchingPlanner();
    /** Null for the pool's policy. */
    private FencingPolicy fencingPolicy;

    private QuorumAdvisor quorum;
    private boolean livesetOnly;

    private Scheduler scheduler;
    private UUID bootId;
    private LongSupplier clock = System::nanoTime;
    private Runnable onAgentThread = () -> {};
    private Consumer<PoolLink> onPoolLink = link -> {};
    private long memoryMib;
    private int maxVms = 1000;
    private boolean acceptsUnarmed;
    private boolean letIn;
    private boolean poolIsGuessed;
    private boolean asksForMaster = true;
    private VmDeadlines vmDeadlines = VmDeadlines.USUAL;
    private int hypervisorCalls = 16;
    /** Null if a VM counts as ready as soon as it runs. */
    private ReadinessCheck readiness;

    private Duration readyLimit = Duration.ZERO;
    private Monitoring monitoring = Monitoring.DEFAULTS;
    private RecorderMode recorder = RecorderMode.WITHOUT_NAMES;

    /** Returns the whole builder behind the one that a member shows to its application. */
    public static HostBuilder of(LivesetHost.Builder shown) {
        return (HostBuilder) shown;
    }

    /** Sets the pool's configuration, and the ID of this host in it. */
    public HostBuilder pool(PoolConfig config, HostId host) {
        pool = config;
        self = host;
        return this;
    }

    /** Returns the configuration that has been set. */
    public PoolConfig pool() {
        return pool;
    }

    /**
     * Sets the statefile, the shared disk through which the hosts exchange heartbeats and pool state. Prefer
     * {@link #statefiles}, with which the host can open it again after a remount.
     */
    public HostBuilder statefile(StatefileVdi vdi) {
        statefile = vdi;
        return this;
    }

    /**
     * Sets the function that opens a statefile, given the name of its disk. Use this instead of {@link #statefile}
     * if the pool may move to another statefile while it runs (see
     * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>). While a disk fails, the host opens it
     * again, on another thread. It closes every statefile that it opens.
     *
     * @param port opens the disk that a {@link dev.liveset.StatefilePlace} names, or throws
     *     {@link LivesetException}; the empty name means the disk that this host was originally configured with
     */
    public HostBuilder statefiles(Function<String, StatefileVdi> port) {
        disks = Objects.requireNonNull(port, "port");
        return this;
    }

    /** Sets the channel for network heartbeats, usually a {@link UdpHeartbeatChannel}. */
    public HostBuilder heartbeat(HeartbeatChannel channel) {
        heartbeat = channel;
        return this;
    }

    /** Sets the watchdog, which resets this host if the agent stops feeding it. */
    public HostBuilder watchdog(Watchdog port) {
        watchdog = port;
        return this;
    }

    /**
     * Selects shadow mode, a trial mode without a watchdog. The host takes part in the pool as usual but is never
     * reset. When it would have fenced itself, it only reports {@link HostEnd.WouldHaveFenced}.
     *
     * <p>The host tells the pool that it is not armed, so its VMs are never restarted elsewhere without an
     * operator's confirmation. In shadow mode, the host runs the pool's VMs only if {@link #acceptsUnarmed} is set.
     */
    public HostBuilder shadow() {
        shadow = true;
        return this;
    }

    /** Sets the hypervisor that runs this host's VMs, and the memory available to those VMs in MiB. */
    public HostBuilder hypervisor(Hypervisor port, long memoryForVmsMib) {
        ForwardingHypervisor.requireComplete(port);
        hypervisor = port;
        memoryMib = atLeast(0, memoryForVmsMib, "the memory for VMs in MiB");
        return this;
    }

    /**
     * Sets the directory for this host's persistent state, such as the counter that distinguishes one start of the
     * agent from the next. The directory must be private to this host and must survive a reboot.
     */
    public HostBuilder stateDirectory(Path directory) {
        stateDirectory = directory;
        return this;
    }

    /**
     * Lets the host resume after a crash or upgrade of its process, by taking over the previous process's running
     * watchdog and VMs. Without this setting, the watchdog resets the machine after such a crash or upgrade.
     *
     * <p>Resuming has three requirements. The {@link #hypervisor} must list the VMs that the previous process
     * started. The {@link #watchdog} must support {@link Watchdog#takeUp}. The {@link #clock} must be shared by all
     * processes on the machine, and must not restart until the next reboot.
     *
     * @param memoryDirectory where the agent keeps a small file for the next agent process. The file is written
     *     with every heartbeat, so use a RAM-backed directory, for example under {@code /run}.
     */
    public HostBuilder resumesFrom(Path memoryDirectory) {
        resumeDirectory = Objects.requireNonNull(memoryDirectory, "memoryDirectory");
        return this;
    }

    /**
     * Lets this host take part in configuration changes while the pool is running (see
     * <a href="{@docRoot}/manual/EDITIONS.html">EDITIONS</a>). Without this setting, the host refuses every change.
     * Requires {@link #resumesFrom}.
     *
     * <p>When the pool has decided on a change, {@code port} receives the new configuration. The agent stops once
     * {@code port} has returned and no VM is being started, stopped or moved. The watchdog and the VMs keep
     * running. As soon as {@link HostRuntime#ended()} completes, you must build and start a new host with the new
     * configuration, leaving all other settings the same. A {@code Member} does all this for you, and also keeps
     * the statefile open, in case its name has come to lead to a replica.
     *
     * @param port receives the new configuration, possibly more than once; if it throws, it is called again
     */
    public HostBuilder changes(Consumer<PoolConfig> port) {
        nextPool = Objects.requireNonNull(port, "port");
        return this;
    }

    /** Lets this host take its disks over from the last agent, and leave them open for the next one. */
    public HostBuilder keepDisksIn(KeptDisks kept) {
        keptDisks = kept;
        return this;
    }

    /**
     * Sets a callback with which your application can reject a proposed change to the pool's configuration. Use it
     * to check that you could build a {@link HostRuntime} with the new configuration. Liveset itself already checks
     * the {@linkplain HeartbeatChannel#check heartbeat addresses}, the
     * {@linkplain Watchdog#checkTimeout watchdog timeout} and any new statefile disk.
     *
     * <p>The callback runs on a separate thread. It is called before this host agrees to a change, and the host
     * refuses the change if that call takes more than 10 s. The callback is called again just before the host
     * switches to the new configuration.
     *
     * @param port checks the configuration without side effects; to refuse the configuration, throw an exception
     *     with a message for the operator
     */
    public HostBuilder dryRun(Consumer<PoolConfig> port) {
        dryRun = Objects.requireNonNull(port, "port");
        return this;
    }

    @Override
    public HostBuilder health(HealthProbe probe, HealthSettings settings) {
        healthProbe = Objects.requireNonNull(probe, "probe");
        health = Objects.requireNonNull(settings, "settings");
        return this;
    }

    @Override
    public HostBuilder powerFencer(PowerFencer port, Duration deadline) {
        powerFencer = Objects.requireNonNull(port, "port");
        if (deadline.isNegative() || deadline.isZero()) {
            throw new IllegalArgumentException(
                    "the deadline of a power fencer must be positive, but it is " + deadline);
        }
        powerDeadline = deadline;
        return this;
    }

    @Override
    public HostBuilder witness(InetSocketAddress address) {
        if (address.isUnresolved()) {
            throw new LivesetException(
                    Code.INVALID_CONFIG, "The witness " + address + " is unresolved; give an IP address.");
        }
        witness = address;
        return this;
    }

    @Override
    public HostBuilder listener(Consumer<String> warnings) {
        Objects.requireNonNull(warnings, "warnings");
        listeners.add(event ->
                EventText.warning(event, host -> pool.host(host).name()).ifPresent(warnings));
        return this;
    }

    /**
     * Sets the pool's shared secret keys, which authenticate heartbeats and statefile data. By default there are
     * none.
     */
    public HostBuilder keys(PoolKeys poolKeys) {
        keys = Objects.requireNonNull(poolKeys, "poolKeys");
        return this;
    }

    /** See {@code Member.Builder.fencingPolicy}. */
    public HostBuilder fencingPolicy(FencingPolicy policy) {
        fencingPolicy = Objects.requireNonNull(policy, "policy");
        return this;
    }

    /**
     * Sets an advisor that influences which side of a partition survives and which host is master. By default there
     * is none.
     */
    public HostBuilder quorum(QuorumAdvisor advisor) {
        quorum = Objects.requireNonNull(advisor, "advisor");
        return this;
    }

    /** See {@code Member.Builder.planner}. */
    public HostBuilder planner(FailoverPlanner port) {
        planner = Objects.requireNonNull(port, "port");
        return this;
    }

    /**
     * Leaves all VMs to other software. The host starts none, rejects VM commands and needs no {@link #hypervisor}.
     *
     * @param hasVmsHere the host leaves for maintenance once this returns false
     */
    public HostBuilder livesetOnly(BooleanSupplier hasVmsHere) {
        hypervisor = new NoOpHypervisor(hasVmsHere);
        livesetOnly = true;
        return this;
    }

    /**
     * Like {@link #livesetOnly}, but also calls your scheduler about every fenced host while this host is master.
     * Give every host of the pool a scheduler.
     */
    public HostBuilder scheduler(Scheduler port) {
        scheduler = Objects.requireNonNull(port, "port");
        return livesetOnly(port::hasVmsHere);
    }

    @Override
    public HostBuilder bootId(@Nullable UUID id) {
        bootId = id;
        return this;
    }

    @Override
    public HostBuilder clock(LongSupplier nanos) {
        clock = Objects.requireNonNull(nanos, "nanos");
        return this;
    }

    /**
     * Sets an action that runs once on the agent thread, before the agent starts. Use it, for example, to raise the
     * thread's priority with {@code dev.liveset.io.ProcessCare}. It does not run if you use
     * {@link HostRuntime#startInvoked}.
     */
    public HostBuilder onAgentThread(Runnable first) {
        onAgentThread = Objects.requireNonNull(first, "first");
        return this;
    }

    /** Says that the configuration is only the last one known. A new incarnation then needs the statefile to show it. */
    public HostBuilder poolIsGuessed(boolean isGuessed) {
        poolIsGuessed = isGuessed;
        return this;
    }

    /** Sets a receiver for what {@link Hypervisor#attach} gets, even on a host that has a scheduler. It must not block. */
    public HostBuilder onPoolLink(Consumer<PoolLink> receiver) {
        onPoolLink = Objects.requireNonNull(receiver, "receiver");
        return this;
    }

    @Override
    public HostBuilder maxVms(int count) {
        maxVms = (int) atLeast(1, count, "the number of VMs");
        return this;
    }

    @Override
    public HostBuilder acceptsUnarmed(boolean accepted) {
        acceptsUnarmed = accepted;
        return this;
    }

    @Override
    public HostBuilder letIn() {
        letIn = true;
        return this;
    }

    @Override
    public HostBuilder asksForMaster(boolean asks) {
        asksForMaster = asks;
        return this;
    }

    @Override
    public HostBuilder vmDeadlines(VmDeadlines deadlines) {
        vmDeadlines = Objects.requireNonNull(deadlines, "deadlines");
        return this;
    }

    @Override
    public HostBuilder hypervisorCalls(int atOnce) {
        hypervisorCalls = (int) atLeast(1, atOnce, "the number of calls to the hypervisor");
        return this;
    }

    @Override
    public HostBuilder readiness(ReadinessCheck check, Duration limit) {
        readiness = Objects.requireNonNull(check, "check");
        if (limit.toMillis() < 1 || limit.compareTo(Duration.ofMinutes(1)) > 0) {
            throw new IllegalArgumentException(
                    "the wait for a VM to be ready must be from 1 ms to one minute, but it is " + limit);
        }
        readyLimit = limit;
        return this;
    }

    @Override
    public HostBuilder monitoring(Monitoring settings) {
        monitoring = Objects.requireNonNull(settings, "settings");
        return this;
    }

    @Override
    public HostBuilder recorder(RecorderMode mode) {
        recorder = Objects.requireNonNull(mode, "mode");
        return this;
    }

    /** Adds a listener for the events of the protocol. It is called before those that were added earlier. */
    public HostBuilder observer(PoolListener observer) {
        listeners.add(0, Objects.requireNonNull(observer, "observer"));
        return this;
    }

    /** Wraps each disk that {@link #statefiles} opens. */
    public HostBuilder wrapStatefiles(UnaryOperator<StatefileVdi> wrapper) {
        diskWrapper = wrapper;
        return this;
    }

    private static long atLeast(long least, long value, String what) {
        if (value < least) {
            throw new IllegalArgumentException(what + " must be at least " + least + ", but it is " + value);
        }
        return value;
    }

    /**
     * Builds the host without starting it.
     *
     * @throws NullPointerException if a required setting is missing
     * @throws IllegalStateException if neither or both of {@link #watchdog} and {@link #shadow} are set, or if
     *     {@link #changes} is set without {@link #resumesFrom}
     * @throws LivesetException if this host is not in the pool, if its watchdog does not cover the VMs, or if a
     *     power fencer is set in a pool that may include XenServer's HA daemon
     */
    public HostRuntime build() {
        Objects.requireNonNull(pool, "pool");
        Objects.requireNonNull(disks == null ? statefile : disks, "statefile");
        Objects.requireNonNull(heartbeat, "heartbeat");
        if ((watchdog == null) != shadow) {
            throw new IllegalStateException("give the host either a watchdog or shadow mode, but not both");
        }
        if (powerFencer != null && pool.mode() == PoolConfig.Mode.INTEROP) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "A pool that includes XenServer's daemon cannot shorten its wait for a dead host; remove the power fencer.");
        }
        Objects.requireNonNull(hypervisor, "hypervisor");
        if (HostRuntime.missesVms(watchdog, hypervisor)) {
            throw new LivesetException(Code.INVALID_CONFIG, HostRuntime.MISSES_VMS);
        }
        Objects.requireNonNull(stateDirectory, "stateDirectory");
        if (nextPool != null && resumeDirectory == null) {
            throw new IllegalStateException(
                    "to follow changes of the pool's configuration, a host needs a directory in which it saves the state to resume from");
        }
        HostSpec spec = spec();
        return new HostRuntime(spec, new RealMachine(spec), pool.indexOf(self));
    }

    /** Freezes the current settings, without checking them. */
    HostSpec spec() {
        return new HostSpec(
                pool,
                self,
                statefile,
                disks == null ? null : disks.andThen(diskWrapper),
                heartbeat,
                watchdog,
                hypervisor,
                healthProbe,
                health,
                witness,
                powerFencer,
                powerDeadline,
                stateDirectory,
                resumeDirectory,
                nextPool,
                keptDisks,
                dryRun,
                new PoolListeners(List.copyOf(listeners)),
                keys,
                planner,
                fencingPolicy,
                quorum,
                livesetOnly,
                scheduler,
                bootId,
                clock,
                onAgentThread,
                onPoolLink,
                memoryMib,
                maxVms,
                acceptsUnarmed,
                letIn,
                poolIsGuessed,
                asksForMaster,
                vmDeadlines,
                hypervisorCalls,
                readiness,
                readyLimit,
                monitoring,
                recorder);
    }
}
