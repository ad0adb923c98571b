package dev.liveset.failover.search;

import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import java.util.Arrays;
import java.util.BitSet;

/**
 * The state of a pool during planning: the free capacity of the survivors and the location of each VM. This is the only
 * mutable form of a pool, so the same code plans a single loss and a long sequence of them.
 */
public final class Survivors {

    /** Marks a host that cannot receive VMs. Every need is larger than this value. */
    private static final long CLOSED = -1;

    final PoolArrays pool;

    /**
     * Free capacity, at index {@code resource * hostCount + host}. A host that cannot receive VMs has {@link #CLOSED}
     * memory.
     */
    final long[] free;

    private final boolean[] gone;
    private final int[] at;
    private final int[] incoming;
    private final int[] members;

    /** Like {@link #members}, but by rack. Empty if no rack has several hosts. */
    private final int[] rackMembers;

    private int left;

    public Survivors(PoolArrays pool) {
        this.pool = pool;
        free = pool.free.clone();
        gone = new boolean[pool.hostCount];
        at = pool.vmHost.clone();
        incoming = pool.vmIncoming.clone();
        members = new int[pool.groupCount * pool.hostCount];
        rackMembers = new int[pool.largestRack > 1 ? members.length : 0];
        for (int h = 0; h < pool.hostCount; h++) {
            gone[h] = !pool.alive[h];
            left += pool.alive[h] ? 1 : 0;
            if (!pool.receives[h]) {
                free[h] = CLOSED;
            }
        }
        for (int v = 0; v < pool.vmCount && pool.groupCount > 0; v++) {
            count(v, at[v], 1);
            count(v, incoming[v], 1);
        }
        settle();
    }

    private void count(int vm, int host, int by) {
        if (host >= 0 && pool.group[vm] >= 0) {
            members[pool.group[vm] * pool.hostCount + host] += by;
            if (rackMembers.length > 0) {
                rackMembers[pool.group[vm] * pool.hostCount + pool.rack[host]] += by;
            }
        }
    }

    /** Copies {@code other}, which must be a state of the same pool, into this state. */
    public void copyFrom(Survivors other) {
        System.arraycopy(other.free, 0, free, 0, free.length);
        System.arraycopy(other.gone, 0, gone, 0, gone.length);
        System.arraycopy(other.at, 0, at, 0, at.length);
        System.arraycopy(other.incoming, 0, incoming, 0, incoming.length);
        System.arraycopy(other.members, 0, members, 0, members.length);
        System.arraycopy(other.rackMembers, 0, rackMembers, 0, rackMembers.length);
        left = other.left;
    }

    /** The host on which the VM runs, or -1. For a migrating VM, this is the source. */
    int hostOf(int vm) {
        return at[vm];
    }

    /** The host to which the VM is migrating, or -1. */
    int incomingOf(int vm) {
        return incoming[vm];
    }

    boolean isGone(int host) {
        return gone[host];
    }

    /** The number of surviving hosts. */
    int left() {
        return left;
    }

    /** Whether the host can receive VMs, runs none, and is not the destination of a migration. */
    boolean isSpare(int host) {
        if (gone[host] || !pool.receives[host]) {
            return false;
        }
        for (int v = 0; v < at.length; v++) {
            if (at[v] == host || incoming[v] == host) {
                return false;
            }
        }
        return true;
    }

    void lose(int host) {
        close(host);
        settle();
    }

    private void close(int host) {
        left -= gone[host] ? 0 : 1;
        gone[host] = true;
        free[host] = CLOSED;
    }

    void lose(BitSet hosts) {
        for (int h = hosts.nextSetBit(0); h >= 0; h = hosts.nextSetBit(h + 1)) {
            close(h);
        }
        settle();
    }

    public void lose(int[] hosts, int count) {
        for (int i = 0; i < count; i++) {
            close(hosts[i]);
        }
        settle();
    }

    /** Removes VMs from the lost hosts. A migrating VM stays on whichever of its hosts survives. */
    private void settle() {
        for (int v = 0; v < at.length; v++) {
            if (incoming[v] >= 0 && gone[incoming[v]]) {
                count(v, incoming[v], -1);
                incoming[v] = -1;
            }
            if (at[v] >= 0 && gone[at[v]]) {
                count(v, at[v], -1);
                at[v] = incoming[v];
                incoming[v] = -1;
            }
        }
    }

    /** Whether the VM is allowed on any survivor that can receive VMs, regardless of capacity. */
    boolean isReachable(int vm) {
        for (int h = 0; h < pool.hostCount; h++) {
            if (isReachable(vm, h)) {
                return true;
            }
        }
        return false;
    }

    boolean isReachable(int vm, int host) {
        return !gone[host] && pool.receives[host] && pool.allows(vm, host);
    }

    /**
     * Whether the VM is restricted to hosts that are all lost or disabled. No plan could place it, so the guarantee
     * does not cover it.
     */
    boolean isStranded(int vm) {
        return pool.allowed[vm] != null && !isReachable(vm);
    }

    boolean hasRoom(int vm, int host) {
        for (int r = 0; r < pool.resourceCount; r++) {
            long need = pool.need(r, vm);
            if (need > 0 && need > free[r * pool.hostCount + host]) {
                return false;
            }
        }
        return true;
    }

    /** Returns how many VMs of this VM's anti-affinity group are on the host. */
    int groupOnHost(int vm, int host) {
        return pool.group[vm] < 0 ? 0 : members[pool.group[vm] * pool.hostCount + host];
    }

    /** Like {@link #groupOnHost}, but counts the host's whole rack if the group is kept apart by rack. */
    int groupNear(int vm, int host) {
        int group = pool.group[vm];
        return group >= 0 && rackMembers.length > 0 && pool.groupRacks[group]
                ? rackMembers[group * pool.hostCount + pool.rack[host]]
                : groupOnHost(vm, host);
    }

    public boolean fits(int vm, int host) {
        return hasRoom(vm, host)
                && pool.allows(vm, host)
                && !(groupNear(vm, host) > 0 && pool.groupHard[pool.group[vm]]);
    }

    void start(int vm, int host) {
        change(vm, host, 1);
        at[vm] = host;
    }

    /** Undoes a {@link #start}. */
    void stop(int vm) {
        change(vm, at[vm], -1);
        at[vm] = -1;
    }

    private void change(int vm, int host, int by) {
        for (int r = 0; r < pool.resourceCount; r++) {
            free[r * pool.hostCount + host] -= by * pool.need(r, vm);
        }
        count(vm, host, by);
    }

    /**
     * Collects the VMs with this protection that are neither running nor stranded, largest first. Returns their count.
     */
    int waiting(Protection protection, boolean[] candidate, int[] into) {
        int count = 0;
        for (int vm : pool.largestFirst) {
            if (at[vm] < 0 && pool.protection[vm] == protection && (candidate == null || candidate[vm])) {
                if (!isStranded(vm)) {
                    into[count++] = vm;
                }
            }
        }
        return count;
    }

    /** Explains why {@code vm} fits nowhere, and names the survivor with the smallest shortfall. */
    LeftOver explain(int vm) {
        if (isStranded(vm)) {
            return new LeftOver(vm, LeftOver.Reason.STRANDED, PlannerVm.NO_HOST, "", 0);
        }
        int nearest = PlannerVm.NO_HOST;
        int resource = 0;
        long missing = pool.need(0, vm);
        for (int h = 0; h < pool.hostCount; h++) {
            if (!isReachable(vm, h)) {
                continue;
            }
            if (hasRoom(vm, h)) {
                return new LeftOver(vm, LeftOver.Reason.ANTI_AFFINITY, h, "", 0);
            }
            int lacking = firstLacking(vm, h);
            long lack = pool.need(lacking, vm) - free[lacking * pool.hostCount + h];
            if (nearest < 0 || lacking < resource || (lacking == resource && lack < missing)) {
                nearest = h;
                resource = lacking;
                missing = lack;
            }
        }
        return new LeftOver(vm, LeftOver.Reason.NO_ROOM, nearest, pool.resourceName[resource], missing);
    }

    private int firstLacking(int vm, int host) {
        int r = 0;
        while (pool.need(r, vm) <= free[r * pool.hostCount + host]) {
            r++;
        }
        return r;
    }

    /** Marks each VM that is not running. */
    boolean[] nowhere() {
        boolean[] nowhere = new boolean[at.length];
        for (int v = 0; v < at.length; v++) {
            nowhere[v] = at[v] < 0;
        }
        return nowhere;
    }

    int[] places() {
        return Arrays.copyOf(at, at.length);
    }
}
