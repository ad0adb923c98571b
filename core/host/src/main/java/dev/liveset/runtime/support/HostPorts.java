package dev.liveset.runtime.support;

import dev.liveset.HostId;
import dev.liveset.PoolConfig;
import dev.liveset.codec.PoolKeys;
import dev.liveset.fencing.Watchdog;
import dev.liveset.heartbeat.HeartbeatChannel;
import dev.liveset.statefile.StatefileVdi;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * A host's configuration, and the parts supplied by the embedder that a configuration change affects.
 *
 * @param statefile the only disk; null if {@code disks} is given
 * @param disks opens a disk by name; null if the host has one fixed disk
 * @param watchdog null in shadow mode
 * @param nextPool receives the next configuration; null if the host takes no part in changes
 * @param keptDisks null if no agent takes the disks over
 * @param dryRun the embedder's own check of the next configuration
 */
public record HostPorts(
        PoolConfig pool,
        HostId self,
        PoolKeys keys,
        LongSupplier clock,
        StatefileVdi statefile,
        Function<String, StatefileVdi> disks,
        HeartbeatChannel heartbeat,
        Watchdog watchdog,
        Consumer<PoolConfig> nextPool,
        KeptDisks keptDisks,
        Consumer<PoolConfig> dryRun) {}
