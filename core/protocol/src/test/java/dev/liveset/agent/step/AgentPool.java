package dev.liveset.agent.step;

import dev.liveset.AllocatedBytes;
import dev.liveset.HostConfig;
import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import dev.liveset.VmId;
import dev.liveset.agent.HealthSettings;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.heartbeat.messages.HeartbeatMessage;
import dev.liveset.internal.PoolState;
import dev.liveset.quorum.membership.QuorumPools;
import dev.liveset.recovery.assembly.TableRecovery;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.HighWaterMark;
import dev.liveset.recovery.table.LivesetOnlyRecovery;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.MonitoringSettings;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import dev.liveset.statefile.SectionStatus;
import dev.liveset.statefile.sections.BootRecord;
import dev.liveset.statefile.sections.GlobalSection;
import dev.liveset.statefile.sections.StatefileSnapshot;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;
import java.util.stream.IntStream;

/** A faultless pool of agents in one thread whose world answers at once: to look at single steps. */
final class AgentPool {
    static final long TICK = 50_000_000L;

    final HostAgent[] agents;
    final List<List<Effect>> told = new ArrayList<>();
    private final PoolConfig pool;
    private final HealthSettings health;
    final StatefileSnapshot disk = new StatefileSnapshot();
    /** What the hosts of {@link #elsewhere} take for the pool's disk. */
    private final StatefileSnapshot otherDisk = new StatefileSnapshot();

    long elsewhere;
    final Manifest[] manifests;
    /** The machine id and the number of reboots of each host that leaves the VMs to its embedder. */
    final int[] machines;

    private final int[] boots;
    private final FateLink[] links;
    private final PoolTable[] tables;
    final List<Set<VmId>> running = new ArrayList<>();
    private final Event.SectionWritten written = new Event.SectionWritten();
    private final Event.StatefileRead read = new Event.StatefileRead(disk);
    private final Event.StatefileRead readElsewhere = new Event.StatefileRead(otherDisk);
    private final Event.PacketReceived[] packets;
    private final long powerDeadlineNanos;
    private final Queue<Runnable> reads = new ArrayDeque<>();
    private ObjLongConsumer<Event> watch = (event, bytes) -> {};
    long now;
    /** Hosts whose reads of the statefile fail, and whose writes of their section never come back. */
    long readsFail;

    long writesHang;
    /** Whether what is written over a bad block does not heal it. */
    boolean overwriteFails;
    /** Why no watchdog can be armed, or null. */
    String armingFails;
    /** Whether the watchdogs reset nothing. */
    boolean shadow;
    /** Hosts that are switched off. */
    long off;
    /** Hosts whose network is cut. */
    long cut;

    AgentPool(int hosts) {
        this(hosts, PoolConfig.Mode.STRICT);
    }

    AgentPool(int hosts, PoolConfig.Mode mode) {
        this(hosts, mode, null, 0);
    }

    /**
     * @param health how every host looks after its management agent, null not at all
     * @param powerDeadlineNanos of a power fencer that the test plays, 0 for none
     */
    AgentPool(int hosts, PoolConfig.Mode mode, HealthSettings health, long powerDeadlineNanos) {
        this.health = health;
        this.powerDeadlineNanos = powerDeadlineNanos;
        pool = QuorumPools.pool(hosts, Timings.builder().build(), mode);
        agents = new HostAgent[hosts];
        manifests = new Manifest[hosts];
        machines = IntStream.rangeClosed(1, hosts).toArray();
        boots = new int[hosts];
        links = new FateLink[hosts];
        tables = new PoolTable[hosts];
        packets = new Event.PacketReceived[hosts];
        disk.globalStatus = SectionStatus.VALID;
        disk.global.poolState = PoolState.INIT;
        otherDisk.globalStatus = SectionStatus.VALID;
        otherDisk.global.poolState = PoolState.INIT;
        for (int host = 0; host < hosts; host++) {
            disk.status[host] = SectionStatus.NEVER_WRITTEN;
            otherDisk.status[host] = SectionStatus.NEVER_WRITTEN;
            manifests[host] = Manifest.initial(host);
            running.add(new TreeSet<>());
            told.add(new ArrayList<>());
            restart(host, 1);
        }
    }

    /** A new agent on a machine that was reset. */
    void restart(int host, long incarnation) {
        List<String> names = pool.hosts().stream().map(HostConfig::name).toList();
        RecoverySettings settings = new RecoverySettings(
                host,
                names,
                incarnation,
                7,
                host + 100 * incarnation,
                4096,
                16,
                false,
                false,
                false,
                0,
                0,
                new HighWaterMark(),
                MonitoringSettings.DEFAULTS);
        AgentConfig config = new AgentConfig(
                pool,
                host,
                incarnation,
                true,
                health,
                powerDeadlineNanos,
                host + 1,
                0,
                0,
                null,
                false,
                new FateLink(0, 0));
        links[host] = config.fates();
        boolean keepsVms = pool.mode() == PoolConfig.Mode.STRICT;
        agents[host] = new HostAgent(
                config, keepsVms ? new TableRecovery(settings, new SearchingPlanner()) : new LivesetOnlyRecovery(host));
        packets[host] = null;
    }

    /** A new agent that leaves the VMs to its embedder. */
    void restartLivesetOnly(int host, long incarnation, boolean firstOfBoot) {
        List<String> names = pool.hosts().stream().map(HostConfig::name).toList();
        RecoverySettings settings = new RecoverySettings(
                host,
                names,
                incarnation,
                7,
                host,
                0,
                16,
                false,
                firstOfBoot,
                false,
                0,
                0,
                new HighWaterMark(),
                MonitoringSettings.DEFAULTS);
        boots[host] += firstOfBoot ? 1 : 0;
        links[host] = new FateLink(host, boots[host]);
        AgentConfig config = new AgentConfig(
                pool,
                host,
                incarnation,
                true,
                health,
                powerDeadlineNanos,
                machines[host],
                0,
                0,
                null,
                firstOfBoot,
                links[host]);
        agents[host] = new HostAgent(config, new LivesetOnlyRecovery(settings));
        packets[host] = null;
    }

    HeartbeatMessage lastHeartbeat(int host) {
        return packets[host].message();
    }

    FateLink link(int host) {
        return links[host];
    }

    Fates fates(int host) {
        return links[host].fates();
    }

    String outageWarning(int host) {
        return links[host].outageWarning();
    }

    long key(int host) {
        return BootRecord.key(pool.host(host).id());
    }

    /** Tells every event and how many bytes its step allocated. */
    void watch(ObjLongConsumer<Event> watcher) {
        watch = watcher;
    }

    /** The disk block of a host that is off can no longer be read. */
    void breakSection(int host) {
        disk.status[host] = SectionStatus.UNREADABLE;
        disk.badBlocks = HostSet.with(disk.badBlocks, host);
    }

    /** As a host that died while it wrote would leave it. */
    void damageGlobal() {
        disk.globalStatus = SectionStatus.CORRUPT;
        disk.global.poolState = PoolState.NONE;
        disk.global.master = GlobalSection.NO_MASTER;
    }

    SectionStatus globalStatus() {
        return disk.globalStatus;
    }

    int globalMaster() {
        return disk.global.master;
    }

    /** What the host was told to do of this kind, other than what the pool does at once. */
    <T> List<T> told(int host, Class<T> kind) {
        return told.get(host).stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    /** The news of this kind that the host told. */
    <T> List<T> news(int host, Class<T> kind) {
        return told(host, Effect.Notify.class).stream()
                .map(Effect.Notify::event)
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    void run(long nanos) {
        for (long end = now + nanos; now < end; now += TICK) {
            for (int host = 0; host < agents.length; host++) {
                if (!HostSet.contains(off, host)) {
                    step(host, Event.Tick.INSTANCE);
                }
            }
        }
    }

    void step(int host, Event event) {
        long before = AllocatedBytes.now();
        List<Effect> effects = agents[host].step(now, event);
        watch.accept(event, AllocatedBytes.now() - before);
        for (Effect effect : List.copyOf(effects)) {
            carryOut(host, effect);
        }
    }

    /** One read leads to the next. In a loop, the reads of 64 hosts do not overflow the stack. */
    private void answer(int host, Event.RegionRead read) {
        reads.add(() -> step(host, read));
        if (reads.size() == 1) {
            for (; !reads.isEmpty(); reads.remove()) {
                reads.element().run();
            }
        }
    }

    private void carryOut(int host, Effect effect) {
        if (effect instanceof Effect.SendHeartbeat send) {
            if (packets[host] == null) {
                packets[host] = new Event.PacketReceived(send.message);
            }
            long reached = HostSet.contains(cut, host) ? 0 : send.destinations & ~cut & ~off;
            for (long to = reached; to != 0; to &= to - 1) {
                step(HostSet.lowest(to), packets[host]);
            }
        } else if (effect instanceof Effect.ReadStatefile && HostSet.contains(readsFail, host)) {
            step(host, new Event.StatefileReadFailed("cut"));
        } else if (effect instanceof Effect.ReadStatefile) {
            disk.beganNanos = now;
            otherDisk.beganNanos = now;
            step(host, HostSet.contains(elsewhere, host) ? readElsewhere : read);
        } else if (effect instanceof Effect.WriteSection write && !HostSet.contains(writesHang, host)) {
            StatefileSnapshot written = HostSet.contains(elsewhere, host) ? otherDisk : disk;
            written.status[host] = SectionStatus.VALID;
            written.badBlocks = HostSet.without(written.badBlocks, host);
            written.section[host].copyFrom(write.section);
            step(host, this.written.with(true, now));
        } else if (effect instanceof Effect.OverwriteSection over) {
            told.get(host).add(effect);
            if (!overwriteFails) {
                disk.status[over.host()] = SectionStatus.CORRUPT;
                disk.fingerprint[over.host()] = 1 + 64 * (int) over.attempt() + host;
                disk.badBlocks = HostSet.without(disk.badBlocks, over.host());
            }
            step(host, new Event.SectionOverwritten(over.host(), !overwriteFails));
        } else if (effect instanceof Effect.WriteGlobal write) {
            boolean whole = write.poolState() != null && write.master() != Effect.WriteGlobal.KEEP_MASTER;
            disk.globalStatus = whole ? SectionStatus.VALID : disk.globalStatus;
            disk.global.poolState = write.poolState() == null ? disk.global.poolState : write.poolState();
            disk.global.master = write.master() == Effect.WriteGlobal.KEEP_MASTER ? disk.global.master : write.master();
            step(host, new Event.GlobalWritten(true));
        } else if (effect instanceof Effect.ReadRegion region) {
            Object content = region.kind() == RegionKind.MANIFEST ? manifests[region.host()] : tables[region.host()];
            RegionStatus status = content == null ? RegionStatus.NO_VALID_SLOT : RegionStatus.VALID;
            answer(host, new Event.RegionRead(region.host(), region.kind(), now, status, content));
        } else if (effect instanceof Effect.WriteManifest write) {
            manifests[host] = write.manifest();
            step(
                    host,
                    new Event.RegionWritten(
                            RegionKind.MANIFEST, write.manifest().sequence(), true));
        } else if (effect instanceof Effect.WriteTable write) {
            tables[host] = write.table();
            step(host, new Event.RegionWritten(RegionKind.MASTER, write.regionSequence(), true));
        } else if (effect instanceof Effect.ArmWatchdog arm) {
            long timeout = armingFails == null ? arm.timeoutNanos() : 0;
            step(host, new Event.WatchdogArmed(timeout, 0, !shadow, armingFails == null ? "" : armingFails));
        } else if (effect instanceof Effect.StartVm start) {
            running.get(host).add(start.vm().vm());
            step(host, new Event.VmStarted(start.vm().vm(), start.callId(), CallOutcome.DONE, "", false));
        } else if (effect instanceof Effect.StopVm stop) {
            running.get(host).remove(stop.vm());
            step(host, new Event.VmStopped(stop.vm(), stop.callId(), CallOutcome.DONE, ""));
        } else if (effect instanceof Effect.DisarmWatchdog) {
            step(host, new Event.WatchdogDisarmed(true));
        } else if (effect instanceof Effect.ListVms) {
            step(host, new Event.VmsListed(Set.copyOf(running.get(host))));
        } else if (!(effect instanceof Effect.FeedWatchdog) && !(effect instanceof Effect.WriteSection)) {
            told.get(host).add(effect);
        }
    }
}
