package dev.liveset.failover.search;

import dev.liveset.failover.AntiAffinityGroup;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A pool as flat arrays, for the inner loops. Resource 0 is memory. The arrays are read-only after construction. */
public final class PoolArrays {

    /** A margin for rounding errors: the products overflow a long, so they are compared as doubles. */
    private static final double ROUNDING = 1 - 1e-9;

    public final int hostCount;
    public final int vmCount;
    final int resourceCount;
    final int groupCount;

    /** The name of each resource. */
    final String[] resourceName;

    /** Free capacity, at index {@code resource * hostCount + host}; never negative. */
    final long[] free;

    /** What each VM needs, at index {@code resource * vmCount + vm}. */
    public final long[] need;

    public final int[] vmHost;
    final int[] vmIncoming;
    public final Protection[] protection;

    /** The restart order of each VM, with negative orders mapped to the maximum. */
    public final int[] rank;

    final int[] group;
    final boolean[] groupHard;

    /** Whether each group is kept apart by rack. */
    final boolean[] groupRacks;

    /** Each host's rack, identified by the rack's first host. */
    public final int[] rack;

    /** The number of hosts in the largest rack. */
    final int largestRack;

    /** The bit map of allowed hosts for each VM, or null for a VM that may run anywhere. */
    final long[][] allowed;

    public final boolean[] alive;

    /** Whether each host can receive VMs: it is alive and enabled. */
    public final boolean[] receives;

    /** All VMs, sorted by descending memory and then by index. */
    public final int[] largestFirst;

    final SizeChain sizes;

    /** Whether every VM that fits by memory also fits by all other resources. */
    final boolean memoryDecides;

    /** Whether only memory matters: there is no other resource, no host restriction and no anti-affinity. */
    final boolean isPlain;

    /** @param knownOrder the value of {@link #largestFirst} in a pool with the same VMs, or null */
    public PoolArrays(
            List<PlannerHost> hosts,
            List<PlannerVm> vms,
            List<AntiAffinityGroup> groups,
            List<String> resources,
            int[] knownOrder) {
        hostCount = hosts.size();
        vmCount = vms.size();
        resourceCount = 1 + resources.size();
        groupCount = groups.size();
        resourceName = new String[resourceCount];
        resourceName[0] = "memory";
        for (int r = 1; r < resourceCount; r++) {
            resourceName[r] = resources.get(r - 1);
        }
        free = new long[resourceCount * hostCount];
        need = new long[resourceCount * vmCount];
        vmHost = new int[vmCount];
        vmIncoming = new int[vmCount];
        protection = new Protection[vmCount];
        rank = new int[vmCount];
        group = new int[vmCount];
        groupHard = new boolean[groupCount];
        allowed = new long[vmCount][];
        alive = new boolean[hostCount];
        groupRacks = new boolean[groupCount];
        rack = new int[hostCount];
        largestRack = findRacks(hosts);
        receives = new boolean[hostCount];
        for (int g = 0; g < groupCount; g++) {
            groupHard[g] = groups.get(g).hard();
            groupRacks[g] = groups.get(g).racks();
        }
        for (int h = 0; h < hostCount; h++) {
            addHost(h, hosts.get(h), resources);
        }
        for (int v = 0; v < vmCount; v++) {
            addVm(v, vms.get(v), resources);
        }
        for (int i = 0; i < free.length; i++) {
            free[i] = Math.max(0, free[i]);
        }
        largestFirst = knownOrder == null ? largestFirst() : knownOrder;
        sizes = new SizeChain(this);
        memoryDecides = memoryDecides();
        isPlain =
                resourceCount == 1 && groupCount == 0 && Arrays.stream(allowed).allMatch(a -> a == null);
    }

    /**
     * Whether memory alone decides what fits (lemma 7). It does if, per MiB, no VM needs more of another resource than
     * any receiving host has free.
     */
    private boolean memoryDecides() {
        for (int i = vmCount; i < need.length; i++) {
            int vm = i % vmCount;
            int row = i / vmCount * hostCount;
            if (need[i] == 0 || protection[vm] == Protection.UNPROTECTED) {
                continue;
            }
            for (int h = 0; h < hostCount; h++) {
                if (receives[h] && (double) need[i] * free[h] > (double) free[row + h] * need[vm] * ROUNDING) {
                    return false;
                }
            }
        }
        return true;
    }

    private int findRacks(List<PlannerHost> hosts) {
        Map<String, Integer> first = new HashMap<>();
        int[] size = new int[hostCount];
        int largest = 1;
        for (int h = 0; h < hostCount; h++) {
            String name = hosts.get(h).rack();
            rack[h] = name.isEmpty() ? h : first.merge(name, h, Math::min);
            largest = Math.max(largest, ++size[rack[h]]);
        }
        return largest;
    }

    private int[] largestFirst() {
        int[] order = new int[vmCount];
        long[] key = new long[vmCount];
        // Amounts stay below 2^41 and pools below 2^22 VMs, so size and index fit into one sort key.
        for (int v = 0; v < vmCount; v++) {
            key[v] = ((Checks.MAX_AMOUNT - need[v]) << 22) + v;
        }
        Arrays.sort(key);
        for (int i = 0; i < vmCount; i++) {
            order[i] = (int) (key[i] & ((1 << 22) - 1));
        }
        return order;
    }

    private void addHost(int h, PlannerHost host, List<String> resources) {
        alive[h] = host.alive();
        receives[h] = host.alive() && host.enabled();
        free[h] = host.memoryMib() - host.reservedMib();
        for (int r = 1; r < resourceCount; r++) {
            free[r * hostCount + h] = host.resources().getOrDefault(resources.get(r - 1), 0L);
        }
    }

    private void addVm(int v, PlannerVm vm, List<String> resources) {
        vmHost[v] = vm.host();
        vmIncoming[v] = vm.incomingHost();
        protection[v] = vm.protection();
        rank[v] = vm.order() < 0 ? Integer.MAX_VALUE : vm.order();
        group[v] = vm.group();
        BitSet hosts = vm.allowedHosts();
        if (hosts != null) {
            boolean everywhere = hosts.nextClearBit(0) >= hostCount;
            allowed[v] = everywhere ? null : Arrays.copyOf(hosts.toLongArray(), (hostCount + 63) >>> 6);
        }
        need[v] = vm.memoryMib();
        for (int r = 1; r < resourceCount; r++) {
            need[r * vmCount + v] = vm.resources().getOrDefault(resources.get(r - 1), 0L);
        }
        for (int r = 0; r < resourceCount; r++) {
            long n = need[r * vmCount + v];
            if (vmHost[v] >= 0) {
                free[r * hostCount + vmHost[v]] -= n;
            }
            if (vmIncoming[v] >= 0) {
                free[r * hostCount + vmIncoming[v]] -= n;
            }
        }
    }

    /** Throws unless everything that the hosts and VMs refer to is in the pool. */
    public static void validate(List<PlannerHost> hosts, List<PlannerVm> vms, int groupCount, List<String> resources) {
        for (PlannerHost host : hosts) {
            requireDeclared(host.resources(), resources, "host " + host.name());
        }
        for (PlannerVm vm : vms) {
            if (!vm.resources().isEmpty()) {
                requireDeclared(vm.resources(), resources, "VM " + vm.name());
            }
            requireInRange(vm.host(), hosts.size(), "host", vm);
            requireInRange(vm.incomingHost(), hosts.size(), "incomingHost", vm);
            requireInRange(vm.group(), groupCount, "group", vm);
        }
    }

    private static void requireDeclared(Map<String, Long> amounts, List<String> resources, String owner) {
        for (String name : amounts.keySet()) {
            if (!resources.contains(name)) {
                throw new IllegalArgumentException(
                        owner + " has resource " + name + " that the pool does not know; declare it on the builder");
            }
        }
    }

    private static void requireInRange(int index, int count, String what, PlannerVm vm) {
        if (index < -1 || index >= count) {
            throw new IllegalArgumentException(
                    what + " " + index + " of VM " + vm.name() + " is not in the pool; it has " + count);
        }
    }

    public long free(int resource, int host) {
        return free[resource * hostCount + host];
    }

    public long need(int resource, int vm) {
        return need[resource * vmCount + vm];
    }

    /** Whether at most one restartable VM has this size. */
    boolean isOnlyOne(long memory) {
        int count = 0;
        for (int v = 0; v < vmCount; v++) {
            count += need[v] == memory && protection[v] != Protection.UNPROTECTED ? 1 : 0;
        }
        return count <= 1;
    }

    /** Whether {@code vm} is allowed on {@code host}, regardless of capacity. */
    boolean allows(int vm, int host) {
        long[] words = allowed[vm];
        return words == null || (words[host >>> 6] & 1L << host) != 0;
    }

    /** Returns the members of {@code lostHosts} that were alive. */
    BitSet newlyLost(BitSet lostHosts) {
        if (lostHosts.length() > hostCount) {
            throw new IllegalArgumentException(
                    "lost host " + (lostHosts.length() - 1) + " is not in the pool; it has " + hostCount + " hosts");
        }
        BitSet lost = new BitSet(hostCount);
        lostHosts.stream().filter(h -> alive[h]).forEach(lost::set);
        return lost;
    }
}
