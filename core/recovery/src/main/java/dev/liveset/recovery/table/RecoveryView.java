package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.Timings;
import java.util.Arrays;

/**
 * The current state of the host and the liveset, as a {@link VmRecovery} sees it. The agent updates the fields before
 * every call. Sets of hosts are {@link HostSet} bit masks, and arrays are indexed by host.
 */
public final class RecoveryView {
    /** The timestamp of an event that has never happened. */
    public static final long NEVER = Long.MIN_VALUE / 4;

    private static final long COMMAND_NANOS = 15_000_000_000L;
    private static final int IOS_OF_A_COMMAND = 30;

    /** The current time on this host's monotonic clock, in nanoseconds. */
    public long nowNanos;
    /** The index of this host. */
    public int self;

    public int hostCount;
    /** The indexes of the hosts that were permanently removed from the pool. */
    public long vacant;
    /** Whether this host has started, is in the liveset and has not fenced itself. */
    public boolean online;
    /**
     * Whether the statefile is in normal use: this host can read and write it, the pool is not running without it, and
     * no failure is being handled. Only while this is true may the master assign VMs, hosts accept them, and commands
     * be carried out.
     */
    public boolean statefileUsable;
    /**
     * Whether {@link #statefileUsable} is false only because a failure is being handled. Commands should wait for the
     * end of that.
     */
    public boolean handlesFault;
    /**
     * The timeout that the watchdog reported, in milliseconds. The value is 0 if the watchdog is not running, or if the
     * host must announce itself as unarmed.
     */
    public int watchdogTimeoutMillis;

    /** How long this host's last write to the statefile took, if it exceeded the I/O bound; otherwise 0. */
    public long slowIoNanos;

    /** Whether this host is leaving the pool. */
    public boolean leaves;
    /** Whether this host {@link #leaves} with its VMs running. */
    public boolean suspends;

    /** The hosts in the current liveset. */
    public long liveset;
    /**
     * The hosts in the liveset that are running without the statefile. These hosts cannot record on the statefile that
     * they run a VM, so no VMs are assigned to them.
     */
    public long withoutStatefile;
    /**
     * The hosts outside the liveset that were silent for their whole watchdog timeout or have since restarted. A custom
     * {@link VmRecovery} sees only fenced hosts here, not hosts that left cleanly or had no armed watchdog.
     */
    public long silentHosts;

    /** For each host, its newest incarnation in a liveset if its watchdog has provably reset it; otherwise 0. */
    public final long[] resetIncarnation = new long[HostSet.MAX_HOSTS];
    /**
     * For each host, a time at or after which the host last obtained its list of VMs from the hypervisor, according to
     * its heartbeats. The host's {@link Manifest} includes every VM in that list.
     */
    public final long[] listedNanos = new long[HostSet.MAX_HOSTS];
    /** For each host, the most recent time at which the host is known to have been alive, based on its heartbeats. */
    public final long[] aliveNanos = new long[HostSet.MAX_HOSTS];
    /**
     * The hosts that have been seen writing to the statefile within the statefile timeout. This field is filled in even
     * before this host has joined.
     */
    public long writing;
    /**
     * For each host, when it last left the liveset, on this host's clock. A copy of that host's {@link Manifest} that
     * was read before that time may be out of date and must not be used.
     */
    public final long[] leftNanos = new long[HostSet.MAX_HOSTS];
    /** For each host, the run that this host last removed from the liveset, or 0 if it has removed none. */
    public final long[] removedIncarnation = new long[HostSet.MAX_HOSTS];
    /** The index of the master (the host that holds the master lock), or -1 if there is none. */
    public int lockHolder = -1;
    /**
     * For each host, the number of its most recent run that was seen in its section of the statefile, or 0 if none was
     * seen.
     */
    public final long[] incarnation = new long[HostSet.MAX_HOSTS];
    /**
     * For each host, the sequence number of its most recent write of a {@link Manifest} or {@link PoolTable}, as the
     * host announced it in the statefile or in its heartbeats.
     */
    public final long[] regionSequence = new long[HostSet.MAX_HOSTS];

    /**
     * A counter that increases whenever {@link #leftNanos}, {@link #incarnation} or {@link #regionSequence} may have
     * changed. A {@link VmRecovery} therefore needs to compare those arrays only when the counter has changed. The
     * counter stays 0 if the code that fills this view does not track changes.
     */
    public long revision;

    /** The number of times that this agent has read the hosts' sections of the statefile. */
    public long reads;

    /** The liveset in this host's own section, as it was last read back. */
    public long writtenLiveset;

    /** Whether, at the last read, a write that had missed its deadline had still not returned. */
    public boolean hasHangingWrite;

    /** The hosts whose sections of the statefile contain older data than this agent has already read. */
    public long rolledBack;

    /** The pool's timings. */
    public Timings timings = Timings.builder().build();

    /** The pool's policy. */
    public PoolConfig.Policy policy = PoolConfig.Policy.XENSERVER;

    /** Whether a different machine has ever been seen to write this host's section of the statefile. */
    public boolean onOtherMachine;

    /** Whether this machine lacks a unique hardware id. */
    public boolean hardwareUnknown;

    /** The number of VMs that the statefile has room for, or 0 if that is not known yet. */
    public int diskVms;

    /** Whether attributes must share the room of the VM records, as on a statefile that release 0.8.0 has formatted. */
    public boolean hasCompactDisk;

    /** The hosts that can read a table with labels: they last ran release 0.9.0 or later, or have never run. */
    public long knowsLabels;

    /** Returns the pool's hosts as a {@link HostSet}, without the vacant slots of removed hosts. */
    public long countedHosts() {
        return HostSet.firstHosts(hostCount) & ~vacant;
    }

    /** Returns the maximum number of VMs: the statefile's capacity or the configured limit, whichever is lower. */
    public int room(RecoverySettings settings) {
        return diskVms > 0 ? Math.min(diskVms, settings.maxVms()) : settings.maxVms();
    }

    /**
     * Returns whether every other host in the liveset has listed its VMs since the given time. If so, any VM that
     * arrived on one of those hosts before that time has been noticed.
     */
    public boolean haveOthersListedSince(int self, long nanos) {
        for (long rest = HostSet.without(liveset, self); rest != 0; rest &= rest - 1) {
            if (listedNanos[HostSet.lowest(rest)] - nanos < 0) {
                return false;
            }
        }
        return true;
    }

    public RecoveryView() {
        Arrays.fill(listedNanos, NEVER);
        Arrays.fill(aliveNanos, NEVER);
    }

    /** Returns whether this host holds the master lock, which makes it the master. */
    public boolean holdsLock() {
        return lockHolder == self;
    }

    /**
     * Returns when the table should show a command that a master could take at {@code begunNanos}. Slow storage extends
     * that. When it recovers, the command is still under way, so the usual time remains.
     *
     * @param formerNanos the last result, or {@link #NEVER}
     */
    public long commandDeadlineNanos(long begunNanos, long formerNanos) {
        return Math.max(
                begunNanos + COMMAND_NANOS + IOS_OF_A_COMMAND * slowIoNanos,
                Math.min(formerNanos, nowNanos + COMMAND_NANOS));
    }
}
