package dev.liveset.failover.search;

import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.VmPreference;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A pool in which VMs are tried on different hosts. It rates each host by the rules that it breaks and by its load. */
final class Layout {
    // Each kind of rule outweighs any number of breaches of the next kind.
    static final long HARD_RULE = 1L << 48;
    static final long PREFERRED = 1L << 34;
    static final long APART = 1L << 17;

    final PoolArrays arrays;
    final Survivors state;

    private final List<VmPreference> preferences;
    /** At index {@code resource * hostCount + host}. {@link Survivors} cannot tell by how much a host is overcommitted. */
    private final long[] capacity;

    private final long[] used;

    /** For each VM, how many VMs of its keep-together group are on each host; null if it has no such group. */
    private final int[][] together;

    Layout(PlannerPool pool, List<VmPreference> preferences) {
        if (preferences.size() != pool.vmCount()) {
            throw new IllegalArgumentException("there are " + pool.vmCount() + " VMs but " + preferences.size()
                    + " preferences; give one for each");
        }
        this.preferences = preferences;
        arrays = pool.arrays();
        state = new Survivors(arrays);
        capacity = new long[arrays.free.length];
        Arrays.setAll(capacity, i -> {
            PlannerHost host = pool.host(i % arrays.hostCount);
            return i < arrays.hostCount
                    ? host.memoryMib() - host.reservedMib()
                    : host.resources().getOrDefault(arrays.resourceName[i / arrays.hostCount], 0L);
        });
        used = new long[capacity.length];
        together = new int[arrays.vmCount][];
        Map<Integer, int[]> groups = new HashMap<>();
        for (int v = 0; v < arrays.vmCount; v++) {
            if (preferences.get(v).together() != 0) {
                together[v] = groups.computeIfAbsent(preferences.get(v).together(), group -> new int[arrays.hostCount]);
            }
            if (state.hostOf(v) >= 0) {
                count(v, state.hostOf(v), 1);
            }
            if (state.incomingOf(v) >= 0) {
                use(v, state.incomingOf(v), 1);
            }
        }
    }

    /** Returns the pool as it is after the migrations. */
    static PlannerPool after(PlannerPool pool, List<Rebalancing.Move> moves) {
        PlannerPool.Builder after = pool.toBuilder();
        moves.forEach(move -> after.set(move.vm(), pool.vm(move.vm()).on(move.to())));
        return after.build();
    }

    boolean isMovable(int vm) {
        return state.hostOf(vm) >= 0 && state.incomingOf(vm) < 0;
    }

    void start(int vm, int host) {
        state.start(vm, host);
        count(vm, host, 1);
    }

    void stop(int vm) {
        count(vm, state.hostOf(vm), -1);
        state.stop(vm);
    }

    private void use(int vm, int host, int by) {
        for (int r = 0; r < arrays.resourceCount; r++) {
            used[r * arrays.hostCount + host] += by * arrays.need(r, vm);
        }
    }

    private void count(int vm, int host, int by) {
        use(vm, host, by);
        if (together[vm] != null) {
            together[vm][host] += by;
        }
    }

    /** Whether a VM that runs nowhere may start on the host. */
    boolean fits(int vm, int host) {
        for (int r = 0; r < arrays.resourceCount; r++) {
            int at = r * arrays.hostCount + host;
            if (arrays.need(r, vm) > 0 && used[at] + arrays.need(r, vm) > capacity[at]) {
                return false;
            }
        }
        return arrays.receives[host] && state.fits(vm, host);
    }

    boolean hasMemory(int host, long mib) {
        return used[host] + mib <= capacity[host];
    }

    /** Rates the rules that a VM that runs nowhere would break on the host. Lower is better. */
    long penalty(int vm, int host) {
        int near = state.groupNear(vm, host);
        boolean isHard = near > 0 && arrays.groupHard[arrays.group[vm]];
        return (arrays.allows(vm, host) ? 0 : HARD_RULE)
                + (isHard ? near * HARD_RULE : 0)
                + (preferences.get(vm).rejects(host) ? PREFERRED : 0)
                + (near + state.groupOnHost(vm, host)) * APART
                - (together[vm] == null ? 0 : together[vm][host]);
    }

    /** Returns the share of the host's memory that is in use once {@code mib} more are added. */
    double load(int host, long mib) {
        return (double) (used[host] + mib) / Math.max(1, capacity[host]);
    }
}
