package dev.liveset.member;

import dev.liveset.MeasuredTimes;
import dev.liveset.PoolConfig;
import dev.liveset.TimingPresets;
import dev.liveset.Timings;
import dev.liveset.internal.DelayLimit;
import dev.liveset.statefile.StatefileVdi;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The longest time from a host's power cut or crash until another host can start the first of its VMs. It assumes that the
 * host was the master, and that storage and network are as slow as the timings allow. A host that is busy starting
 * other VMs first finishes one of those starts. Immutable.
 */
@NullMarked
public final class FailoverTime {
    /** The longest pause between two attempts to start a VM whose disk is locked. */
    private static final Duration RETRY = Duration.ofSeconds(10);
    /** The master writes both slots of its table, and the new host reads it and writes both slots of its claim. */
    private static final int REQUESTS_FOR_START = 5;

    /**
     * With Ceph's defaults, an OSD that dies with the host stalls I/O for about 30 s. Only then do the 30 s begin for
     * which the dead host keeps its images locked.
     */
    private static final Duration CEPH_WAIT = Duration.ofSeconds(60);

    /** A new master reads each host's table and manifest, and then its promise. */
    private static final int REQUESTS_FOR_A_HOST = 3;

    /** The proven bound has time for the requests of this many hosts, one after the other. */
    private static final int SMALL_POOL = 3;

    private static final long ENOUGH_SAMPLES = 1_000;

    private final Timings timings;
    private final PoolConfig.Policy policy;
    private final int hosts;

    /** The requests that a new master must make one after the other, beyond those in a small pool. */
    private final int serialRequests;

    private final String locks;
    /** Null if the locks never expire. */
    private final @Nullable Duration lease;

    /** Whether the locks of all disks have been counted. */
    private final boolean isComplete;

    private FailoverTime(
            Timings timings,
            PoolConfig.Policy policy,
            int hosts,
            int serialRequests,
            String locks,
            @Nullable Duration lease,
            boolean isComplete) {
        this.timings = timings;
        this.policy = policy;
        this.hosts = hosts;
        this.serialRequests = serialRequests;
        this.locks = locks;
        this.lease = lease;
        this.isComplete = isComplete;
    }

    /**
     * Returns the time for a statefile in a file or on a block device, and VMs whose storage keeps no locks of a dead
     * host. It is longer while the statefile is being moved.
     */
    public static FailoverTime of(PoolConfig pool) {
        FailoverTime usual =
                new FailoverTime(pool.timings(), pool.policy(), pool.hostCount(), 0, "", Duration.ZERO, false);
        return pool.edition().mirror() == null ? usual : usual.withSerialDisk();
    }

    /** Returns the time if the statefile is on this disk, which is neither read nor closed. */
    public FailoverTime withStatefile(StatefileVdi disk) {
        return disk.allowsConcurrentCalls() ? this : withSerialDisk();
    }

    /**
     * Returns the time if the statefile takes one call at a time, like etcd or a {@code StatefileVdi} that does not allow
     * concurrent calls. It grows with the number of hosts.
     */
    public FailoverTime withSerialDisk() {
        return new FailoverTime(
                timings,
                policy,
                hosts,
                REQUESTS_FOR_A_HOST * Math.max(0, hosts - SMALL_POOL),
                locks,
                lease,
                isComplete);
    }

    /**
     * Returns the time if some disks stay locked for a lease. The longest lease counts. It is added in full although it runs
     * during the pool's own wait, because a server may release expired locks late.
     *
     * @param name such as "the NFS lease"
     */
    public FailoverTime withLocks(String name, Duration time) {
        return lease != null && time.compareTo(lease) > 0
                ? new FailoverTime(timings, policy, hosts, serialRequests, name, time, isComplete)
                : this;
    }

    /** Returns the time if the statefile or some disks are on Ceph. It lasts until a restarted VM can write. */
    public FailoverTime withCeph() {
        return withLocks("Ceph's wait for a dead host", CEPH_WAIT);
    }

    /** Returns the time if some disks stay locked until the dead host has booted. */
    public FailoverTime withLastingLocks(String name) {
        return new FailoverTime(timings, policy, hosts, serialRequests, name, null, isComplete);
    }

    /** Returns the same time for a caller that has counted the locks of all disks, so that none comes on top. */
    public FailoverTime withNoOtherLocks() {
        return new FailoverTime(timings, policy, hosts, serialRequests, locks, lease, true);
    }

    /** Returns the time, or nothing if it has no limit. */
    public Optional<Duration> limit() {
        return Optional.ofNullable(lease)
                .map(wait -> (wait.isZero() ? wait : wait.plus(RETRY)).plusNanos(poolNanos(timings)));
    }

    private long poolNanos(Timings of) {
        // Each request may wait for a cycle's read and write, and the new host notices the table within two cycles.
        long start = REQUESTS_FOR_START * 3 * of.ioBoundNanos() + 2 * of.statefileIntervalNanos();
        return of.proof().under(policy).failoverOfMaster().nanos() + start + serialNanos(of);
    }

    /** A request takes two I/Os on average in the largest regions, and may wait for a cycle. */
    private long serialNanos(Timings of) {
        return 4L * serialRequests * of.ioBoundNanos();
    }

    /** Names the longest single wait, such as "the watchdog timeout (16 s)". */
    public String largestPart() {
        Duration watchdog = Duration.ofNanos(timings.watchdogTimeoutNanos());
        if (lease == null) {
            return locks;
        }
        Duration reads = Duration.ofNanos(serialNanos(timings));
        if (reads.compareTo(watchdog) > 0 && reads.compareTo(lease) > 0) {
            return "reading the statefile one call at a time (" + seconds(reads) + ")";
        }
        return lease.compareTo(watchdog) > 0
                ? locks + " (" + seconds(lease) + ")"
                : "the watchdog timeout (" + seconds(watchdog) + ")";
    }

    /** States the time and its largest part for an operator. Without {@link #withNoOtherLocks}, it says what comes on top. */
    public String sentence() {
        String onTop = isComplete
                ? ""
                : " Any " + (locks.isEmpty() ? "" : "longer ")
                        + "wait for disk locks, such as an NFS lease, comes on top.";
        return limit().map(time -> "The pool begins to restart VMs within " + seconds(time)
                        + " of a host's crash. The largest part is " + largestPart() + "." + onTop)
                .orElse("After a host's crash, " + locks + " keep VMs down until that host has booted.");
    }

    /**
     * Returns the name of the fastest {@linkplain TimingPresets preset} that a host's measurements allow. Returns nothing if
     * none does, or if the host has measured too little. Under the majority policy, the storage is expected to stall when a
     * host fails, so a preset must tolerate as long a stall as {@code balanced}. A preset that is faster than the pool's timings must also
     * leave room, so that it does not raise {@link Problem.Code#TIMINGS_TIGHT}.
     *
     * @param isAllowed any further condition, such as the failover time of multipath
     */
    public Optional<String> fastestPreset(MeasuredTimes measured, Predicate<Timings> isAllowed) {
        boolean isEnough = Stream.of(
                        MeasuredTimes.Kind.STATEFILE_LATENCY,
                        MeasuredTimes.Kind.HEARTBEAT_LATENESS,
                        MeasuredTimes.Kind.PAUSE)
                .allMatch(kind -> measured.of(kind).count() >= ENOUGH_SAMPLES);
        return TimingPresets.NAMES.stream()
                .filter(name -> {
                    Timings preset = TimingPresets.named(name);
                    return isEnough
                            && (policy != PoolConfig.Policy.MAJORITY || outlastsStalls(preset))
                            && measured.against(preset).isEmpty()
                            && (!isFaster(preset) || DelayLimit.leaveRoom(measured, preset))
                            && isAllowed.test(preset);
                })
                .min(Comparator.comparingLong(name -> poolNanos(TimingPresets.named(name))));
    }

    private boolean isFaster(Timings preset) {
        return preset.watchdogTimeoutNanos() < timings.watchdogTimeoutNanos();
    }

    /** Returns whether the timings suit storage that stalls when a host fails, such as etcd or Ceph. */
    public static boolean outlastsStalls(Timings timings) {
        return timings.statefileTimeoutNanos() >= TimingPresets.balanced().statefileTimeoutNanos();
    }

    private static String seconds(Duration time) {
        return time.plusSeconds(1).minusNanos(1).toSeconds() + " s";
    }
}
