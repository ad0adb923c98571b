package dev.liveset.sim.world;

import dev.liveset.PoolConfig;
import dev.liveset.agent.AgentConfig;
import dev.liveset.agent.HostAgent;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.quorum.QuorumRules;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.LivesetOnlyRecovery;
import dev.liveset.recovery.RecoveryRules;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.TableRecovery;
import dev.liveset.recovery.VmRecovery;
import dev.liveset.runtime.LivesetHost;
import dev.liveset.runtime.Scheduler;
import dev.liveset.runtime.VirtualHost;
import dev.liveset.runtime.VmDeadlines;
import java.time.Duration;
import java.util.function.Function;

/** Creates the processes of a simulated pool: real hosts, including any planted bug, or xhad models. */
public final class ProcessFactory {
    private static final long HOST_MEMORY_MIB = 65_536;

    /** An observer of the agents' decisions. */
    public interface OnLooker {
        /** Returns a wrapper that is stepped in place of the agent, and steps the agent. */
        VirtualHost.Agent watch(HostAgent agent, AgentConfig config, RecoverySettings settings);
    }

    private final SimPool pool;
    private boolean looksAfterManagement;
    private boolean hasOwnScheduler;
    private boolean keepsProductionSettings;
    private RecoveryRules recoveryRules = RecoveryRules.ALL;
    /** Null if the hosts call no scheduler. */
    private Function<SimHost, Scheduler> schedulers;

    private OnLooker onLooker = (agent, config, settings) -> agent::step;

    ProcessFactory(SimPool pool) {
        this.pool = pool;
    }

    /** Hosts that start from now on check the health of their management agents. */
    public void lookAfterManagement() {
        looksAfterManagement = true;
    }

    /** Hosts that start from now on keep their application's deadlines, and nobody lifts their quarantine. */
    public void keepProductionSettings() {
        keepsProductionSettings = true;
    }

    /** Returns a hypervisor that stands for the machine's own, which migrates live and sees the faults of guests. */
    public Hypervisor hypervisorOf(SimHost host) {
        return new PlaceholderPorts(true, host);
    }

    /** Hosts that start from now on wait for their planner as they do in a large pool. */
    public void planAsInALargePool() {
        recoveryRules = recoveryRules.asInALargePool();
    }

    /** Hosts that start from now on leave the VMs to their embedder. */
    public void useOwnScheduler() {
        hasOwnScheduler = true;
    }

    /** Like {@link #useOwnScheduler()}, and the master reports losses to its scheduler. */
    public void useOwnScheduler(Function<SimHost, Scheduler> ofHost) {
        hasOwnScheduler = true;
        schedulers = ofHost;
    }

    public boolean hasOwnScheduler() {
        return hasOwnScheduler;
    }

    /** Attaches the observer to the hosts that start from now on. */
    public void watchBy(OnLooker other) {
        onLooker = other;
    }

    OnLooker onLooker() {
        return onLooker;
    }

    /** Creates the process for a host that has just booted or restarts. Throws if its configuration is wrong. */
    public HostProcess process(SimHost host) {
        PoolComposition makeup = pool.makeup();
        return makeup.isXhad(host.index()) ? new XhadProcess(host, makeup.timings()) : new AgentProcess(host);
    }

    /** Returns a builder set up as an embedder would, except for the ports to the outside world. */
    public LivesetHost.Builder host(SimHost host) {
        PlaceholderPorts ports = new PlaceholderPorts(pool.otherHands().movesLive(), host);
        PoolConfig config = pool.editions().of(host);
        LivesetHost.Builder builder = LivesetHost.builder()
                .pool(config, pool.editions().idOf(host, config))
                .keys(pool.keys().readBy(host))
                .dryRun(next -> host.givenConfig().dryRun())
                .monitoring(pool.guests().monitoring(host))
                .changes(next -> pool.editions().goOn(host, next));
        if (schedulers != null) {
            builder.scheduler(schedulers.apply(host));
        } else if (hasOwnScheduler) {
            builder.livesetOnly();
        } else {
            builder.hypervisor(ports, HOST_MEMORY_MIB);
        }
        return equip(builder);
    }

    /** Adds the settings that follow from the simulated conditions. */
    LivesetHost.Builder equip(LivesetHost.Builder builder) {
        PlaceholderPorts ports = new PlaceholderPorts(false, null);
        if (!keepsProductionSettings) {
            builder.vmDeadlines(VmDeadlines.ofAll(pool.settings().callDeadline()))
                    .letIn(); // an operator deals with a host that resets repeatedly
        }
        if (looksAfterManagement) {
            builder.health(ports, SimHealth.SETTINGS);
        }
        if (pool.settings().powerFencers()) {
            builder.powerFencer(ports, Duration.ofNanos(SimPower.DEADLINE_NANOS));
        }
        return builder;
    }

    /** Creates a host's agent with the pool's rules. */
    HostAgent agent(AgentConfig config, RecoverySettings settings, FailoverPlanner planner, FencingPolicy policy) {
        VmRecovery recovery = config.pool().mode() == PoolConfig.Mode.INTEROP
                ? new LivesetOnlyRecovery(config.self()) // E10
                : new TableRecovery(
                        settings, planner, recoveryRules.countedIn(pool.tally().branches()));
        return agent(config, recovery, policy);
    }

    HostAgent agent(AgentConfig config, VmRecovery recovery, FencingPolicy policy) {
        return new HostAgent(
                config, recovery, QuorumRules.OURS.countedIn(pool.tally().branches()), policy);
    }
}
