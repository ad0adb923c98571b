package dev.liveset.failover.search;

import dev.liveset.failover.Protection;
import java.util.Arrays;

/**
 * A pool as input to the packing tests: the room that each live host offers if it survives, and the VMs that its loss
 * displaces. Not every pool has such a model; see {@link #of}.
 */
final class LossModel {

    /** Live hosts of the pool. */
    final int[] hosts;

    /** Free memory by position in {@link #hosts}; 0 for a host that cannot receive VMs. */
    final long[] room;

    /** The sizes of the VMs that a loss can displace or that are already waiting for a host, in descending order. */
    final long[] size;

    /** For each entry of {@link #size}, the position of the VM's host, or -1 if the VM is waiting. */
    final int[] home;

    /** For each entry of {@link #size}, true if the VM is protected and false if it is best-effort. */
    final boolean[] isProtected;

    final SizeChain sizes;

    /** Whether any VM is waiting for a host. */
    final boolean hasWaiting;

    /** Whether plans preserve whole slots: the sizes divide each other and there are no anti-affinity groups. */
    final boolean keepsSlots;

    /** Whether plans use best-fit: the sizes do not divide each other and there are no anti-affinity groups. */
    final boolean fitsBest;

    private LossModel(
            int[] hosts,
            long[] room,
            long[] size,
            int[] home,
            boolean[] isProtected,
            SizeChain sizes,
            boolean keepsSlots,
            boolean fitsBest) {
        this.hosts = hosts;
        this.room = room;
        this.size = size;
        this.home = home;
        this.isProtected = isProtected;
        boolean anyWaiting = false;
        for (int host : home) {
            anyWaiting |= host < 0;
        }
        hasWaiting = anyWaiting;
        this.sizes = sizes;
        this.keepsSlots = keepsSlots;
        this.fitsBest = fitsBest;
    }

    /**
     * Returns the model of this state, or null if the packing tests do not apply to the pool. They need three
     * conditions: only memory can run out, there is no hard anti-affinity, and every VM either may run everywhere or is
     * stranded as soon as its host is lost.
     */
    static LossModel of(Survivors state) {
        PoolArrays pool = state.pool;
        if (!pool.memoryDecides) {
            return null;
        }
        for (boolean hard : pool.groupHard) {
            if (hard) {
                return null;
            }
        }
        int[] position = new int[pool.hostCount];
        int[] hosts = new int[pool.hostCount];
        long[] room = new long[pool.hostCount];
        int live = 0;
        for (int h = 0; h < pool.hostCount; h++) {
            position[h] = -1;
            if (!state.isGone(h)) {
                position[h] = live;
                hosts[live] = h;
                room[live++] = pool.receives[h] ? state.free[h] : 0;
            }
        }
        long[] size = new long[2 * pool.vmCount];
        int[] home = new int[2 * pool.vmCount];
        boolean[] isProtected = new boolean[2 * pool.vmCount];
        int count = 0;
        for (int vm : pool.largestFirst) {
            boolean guarded = pool.protection[vm] == Protection.PROTECTED;
            int host = state.hostOf(vm);
            if (pool.protection[vm] == Protection.UNPROTECTED || (host < 0 && !guarded)) {
                continue;
            }
            if (pool.allowed[vm] != null) {
                if (!isBoundToItsHost(state, vm)) {
                    return null;
                }
                continue;
            }
            int incoming = state.incomingOf(vm);
            // A migrating VM is lost only if both of its hosts are. Counting it on each host can only overestimate a
            // loss.
            for (int h = host; ; h = incoming) {
                size[count] = pool.need[vm];
                home[count] = h < 0 ? -1 : position[h];
                isProtected[count++] = guarded;
                if (incoming < 0 || h == incoming) {
                    break;
                }
            }
        }
        return new LossModel(
                Arrays.copyOf(hosts, live),
                Arrays.copyOf(room, live),
                Arrays.copyOf(size, count),
                Arrays.copyOf(home, count),
                isProtected,
                pool.sizes,
                pool.sizes.divides && pool.groupCount == 0,
                !pool.sizes.divides && pool.groupCount == 0);
    }

    /**
     * Whether {@link #after} can derive the model of the changed pool. False if the change may switch the
     * {@link FitRule} that plans use.
     */
    boolean isKnownAfter(VmDelta delta) {
        return !delta.mayDivide() && !(keepsSlots && delta.addsSize());
    }

    /** Returns the model after a change to one VM. */
    LossModel after(VmDelta delta) {
        int position = Arrays.binarySearch(hosts, delta.host());
        long[] newRoom = room.clone();
        newRoom[position] = room[position] == 0 ? 0 : delta.roomAfter();
        long[] newSize = new long[size.length + 1];
        int[] newHome = new int[size.length + 1];
        boolean[] newProtected = new boolean[size.length + 1];
        boolean removed = delta.before() == 0;
        boolean added = delta.after() == 0;
        int count = 0;
        for (int i = 0; i <= size.length; i++) {
            if (!added && (i == size.length || size[i] <= delta.after())) {
                newSize[count] = delta.after();
                newHome[count] = position;
                newProtected[count++] = delta.protectedAfter();
                added = true;
            }
            if (i == size.length) {
                break;
            }
            if (!removed
                    && size[i] == delta.before()
                    && home[i] == position
                    && isProtected[i] == delta.protectedBefore()) {
                removed = true;
            } else {
                newSize[count] = size[i];
                newHome[count] = home[i];
                newProtected[count++] = isProtected[i];
            }
        }
        return new LossModel(
                hosts,
                newRoom,
                Arrays.copyOf(newSize, count),
                Arrays.copyOf(newHome, count),
                newProtected,
                sizes,
                keepsSlots,
                fitsBest);
    }

    private static boolean isBoundToItsHost(Survivors state, int vm) {
        if (state.incomingOf(vm) >= 0) {
            return false;
        }
        for (int h = 0; h < state.pool.hostCount; h++) {
            if (h != state.hostOf(vm) && state.isReachable(vm, h)) {
                return false;
            }
        }
        return state.hostOf(vm) >= 0 || !state.isReachable(vm);
    }
}
