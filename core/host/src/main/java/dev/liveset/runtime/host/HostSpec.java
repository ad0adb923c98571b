package dev.liveset.runtime.host;

import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.agent.HealthProbe;
import dev.liveset.agent.HealthSettings;
import dev.liveset.codec.PoolKeys;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.fencing.FencingPolicy;
import dev.liveset.fencing.PowerFencer;
import dev.liveset.fencing.Watchdog;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.quorum.QuorumAdvisor;
import dev.liveset.recovery.Hypervisor;
import dev.liveset.recovery.PoolLink;
import dev.liveset.runtime.Monitoring;
import dev.liveset.runtime.ReadinessCheck;
import dev.liveset.runtime.RecorderMode;
import dev.liveset.runtime.Scheduler;
import dev.liveset.runtime.VmDeadlines;
import dev.liveset.runtime.support.HostPorts;
import dev.liveset.runtime.support.KeptDisks;
import dev.liveset.statefile.StatefileVdi;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The settings of {@link HostBuilder}, frozen when the host is built. The builder documents each of them.
 *
 * @param watchdog null in shadow mode
 * @param resumeDirectory null if the host never resumes an incarnation
 * @param nextPool null if the host takes no part in configuration changes
 * @param fencingPolicy null to use the pool's policy
 * @param quorum null if the host has no advisor
 * @param livesetOnly whether other software manages the VMs
 * @param scheduler null if the application is not called about fenced hosts
 * @param readiness null if a VM is ready as soon as it runs
 */
record HostSpec(
        PoolConfig pool,
        HostId self,
        StatefileVdi statefile,
        Function<String, StatefileVdi> disks,
        HeartbeatChannel heartbeat,
        Watchdog watchdog,
        Hypervisor hypervisor,
        HealthProbe healthProbe,
        HealthSettings health,
        InetSocketAddress witness,
        PowerFencer powerFencer,
        Duration powerDeadline,
        Path stateDirectory,
        Path resumeDirectory,
        Consumer<PoolConfig> nextPool,
        KeptDisks keptDisks,
        Consumer<PoolConfig> dryRun,
        PoolListeners listener,
        PoolKeys keys,
        FailoverPlanner planner,
        FencingPolicy fencingPolicy,
        QuorumAdvisor quorum,
        boolean livesetOnly,
        Scheduler scheduler,
        UUID bootId,
        LongSupplier clock,
        Runnable onAgentThread,
        Consumer<PoolLink> onPoolLink,
        long memoryMib,
        int maxVms,
        boolean acceptsUnarmed,
        boolean letIn,
        boolean poolIsGuessed,
        boolean asksForMaster,
        VmDeadlines vmDeadlines,
        int hypervisorCalls,
        ReadinessCheck readiness,
        Duration readyLimit,
        Monitoring monitoring,
        RecorderMode recorder) {
    /** The settings that the disks and configuration changes need. */
    HostPorts ports() {
        return new HostPorts(
                pool, self, keys, clock, statefile, disks, heartbeat, watchdog, nextPool, keptDisks, dryRun);
    }
}
