package dev.liveset.recovery.table;

import dev.liveset.HostSet;

/**
 * The requests that are currently in effect to put hosts into maintenance, to reboot hosts, or to stop all VMs. They
 * are stored in the {@link PoolTable}, so they survive the loss of any host or state directory; see
 * <a href="{@docRoot}/manual/RECOVERY.html">RECOVERY</a>. Sets of hosts are {@link HostSet} bit masks.
 *
 * @param maintenance the hosts that must give up their VMs, leave, and stay out until {@link PoolCommand#hostOn}
 * @param rebooting the hosts that must give up their VMs and leave; a host is dropped from this set once it has left
 * @param rebootStamp a hash that identifies the current runs of the rebooting hosts, so that a master can notice that
 *     one of those hosts has already restarted
 * @param recalled the hosts that were taken out of maintenance and have not rejoined yet
 * @param poolOff whether the VMs were stopped by {@link PoolCommand#poolOff}
 * @param masterStamp a hash that identifies the run of the master that stored these requests, or 0 if unknown
 */
public record PoolIntent(
        long maintenance, long rebooting, int rebootStamp, long recalled, boolean poolOff, int masterStamp) {
    /** The value for a pool with no request for maintenance, for a reboot or to stop all VMs. */
    public static final PoolIntent NONE = new PoolIntent(HostSet.EMPTY, HostSet.EMPTY, 0, HostSet.EMPTY, false);

    private static final long MIX = 0x9E3779B97F4A7C15L;

    /** Creates an instance that does not record which master wrote it. */
    public PoolIntent(long maintenance, long rebooting, int rebootStamp, long recalled, boolean poolOff) {
        this(maintenance, rebooting, rebootStamp, recalled, poolOff, 0);
    }

    /**
     * Returns the 24-bit hash that identifies one run of a master, given the number of that run (its incarnation). The
     * hash is never 0.
     */
    public static int masterStamp(long incarnation) {
        return Math.max(1, (int) ((incarnation * MIX) >>> 40));
    }

    public PoolIntent withPoolOff(boolean off) {
        return new PoolIntent(maintenance, rebooting, rebootStamp, recalled, off, masterStamp);
    }

    /**
     * Returns a copy that is marked as written by one particular run of a master, given the number of that run (its
     * incarnation).
     */
    public PoolIntent by(long incarnation) {
        return new PoolIntent(maintenance, rebooting, rebootStamp, recalled, poolOff, masterStamp(incarnation));
    }

    /**
     * Computes a hash that identifies the current runs of the given hosts, for use as the {@link #rebootStamp}.
     *
     * @param incarnations the number of each host's current run, by host index
     */
    public static int stamp(long hosts, long[] incarnations) {
        long stamp = 0;
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            stamp = (stamp + incarnations[HostSet.lowest(rest)]) * MIX;
        }
        return (int) (stamp >>> Integer.SIZE);
    }

    /** Returns the hosts that are in maintenance or about to reboot. They give up their VMs and receive no new ones. */
    public long draining() {
        return maintenance | rebooting;
    }

    public boolean isDraining(int host) {
        return HostSet.contains(draining(), host);
    }

    public boolean isInMaintenance(int host) {
        return HostSet.contains(maintenance, host);
    }

    public boolean isRebooting(int host) {
        return HostSet.contains(rebooting, host);
    }

    public boolean isRecalled(int host) {
        return HostSet.contains(recalled, host);
    }
}
