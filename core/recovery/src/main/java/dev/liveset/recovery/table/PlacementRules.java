package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import dev.liveset.failover.AntiAffinityGroup;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.Room;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Translates hosts and VMs into the planner's terms, for the master and for every view of the pool. */
public final class PlacementRules {
    private static final long MAX_MIB = 1L << 40;

    private PlacementRules() {}

    public static VmPreference preference(VmRecord vm) {
        return new VmPreference(
                vm.attributes().hosts(Attribute.PREFER),
                vm.attributes().number(Attribute.TOGETHER),
                vm.assignment() == null ? PlannerVm.NO_HOST : vm.assignment().host());
    }

    /** Returns the hosts on which the VM is allowed and could start. */
    public static long fitHosts(VmRecord vm) {
        return safeHosts(vm) & ~vm.attributes().hosts(Attribute.CANNOT_START_ON);
    }

    /** Returns the hosts on which the VM is allowed and would start from its latest disks. */
    public static long safeHosts(VmRecord vm) {
        return vm.eligibleHosts() & (vm.unmirroredHost() < 0 ? -1L : HostSet.of(vm.unmirroredHost()));
    }

    /** Returns the clause for a VM whose requirements no host meets. */
    public static String noHostMatches(VmRecord vm) {
        return "no host has the labels that it requires, "
                + LabelList.format(vm.attributes().requires());
    }

    /** Returns the positions of the VMs that a live host could not start, although they are allowed on it. */
    public static BitSet unfit(List<VmRecord> vms, long liveset) {
        BitSet unfit = new BitSet();
        for (int place = 0; place < vms.size(); place++) {
            unfit.set(place, (liveset & vms.get(place).eligibleHosts() & ~fitHosts(vms.get(place))) != 0);
        }
        return unfit;
    }

    /** Returns the positions of the VMs that wait for an ordered start, as opposed to a restart. */
    public static BitSet newcomers(List<VmRecord> vms) {
        BitSet newcomers = new BitSet();
        for (int place = 0; place < vms.size(); place++) {
            newcomers.set(place, isNewcomer(vms.get(place)));
        }
        return newcomers;
    }

    public static boolean isNewcomer(VmRecord vm) {
        return vm.shouldRun() && vm.assignment() == null && vm.hold() == VmRecord.Hold.NONE;
    }

    /** Returns how many hosts may fail together before the policy resets the others. A majority needs half the pool. */
    public static int mostAtOnce(PoolConfig.Policy policy, long hosts) {
        return policy == PoolConfig.Policy.MAJORITY ? HostSet.size(hosts) / 2 : HostSet.MAX_HOSTS;
    }

    /** Returns the hosts that are out of the liveset, although nobody has ordered a maintenance or a reboot. */
    public static long missing(long hosts, long liveset, PoolIntent intent) {
        return hosts & ~liveset & ~intent.draining();
    }

    public static PlannerHost host(String name, Manifest manifest, Attributes attributes) {
        long memory = manifest == null ? 0 : Math.max(0, Math.min(MAX_MIB, manifest.memoryMib()));
        return new PlannerHost(
                name,
                memory,
                0,
                true,
                true,
                LabelList.amounts(attributes.resources()),
                attributes.get(Attribute.RACK),
                LabelList.pairs(attributes.labels()));
    }

    /** Returns a copy of the VM that is not allowed on these hosts. */
    public static PlannerVm without(long hosts, PlannerVm vm) {
        if (hosts == HostSet.EMPTY) {
            return vm;
        }
        BitSet allowed = BitSet.valueOf(new long[] {~hosts});
        if (vm.allowedHosts() != null) {
            allowed.and(vm.allowedHosts());
        }
        return vm.allowedOn(allowed);
    }

    /** Whether the VM is allowed on that other host and fits there, even if the host takes no VMs now. */
    public static boolean hasRoom(PlannerPool pool, int host, PlannerVm vm) {
        return vm.host() != host
                && (vm.allowedHosts() == null || vm.allowedHosts().get(host))
                && new Room(pool).fits(vm, host);
    }

    /** Adds the VMs' anti-affinity groups to the pool, and returns their indexes by number. */
    public static Map<Integer, Integer> addGroups(List<VmRecord> vms, PlannerPool.Builder pool) {
        Map<Integer, Integer> groups = new HashMap<>();
        Set<Integer> byRack = rackGroups(vms);
        for (VmRecord vm : vms) {
            if (vm.group() != 0) {
                groups.computeIfAbsent(
                        vm.group(),
                        group -> pool.add(
                                new AntiAffinityGroup("group " + group, vm.hardGroup(), byRack.contains(group))));
            }
        }
        return groups;
    }

    /**
     * Translates a VM, with the protection that it has while HA is on.
     *
     * @param on the host whose memory it occupies, or -1
     * @param hosts all hosts of the pool
     */
    public static PlannerVm vm(VmRecord record, int on, long allowed, long hosts, Map<Integer, Integer> groups) {
        Permit move = record.move();
        boolean migrates = move != null && on >= 0 && move.host() != on && HostSet.contains(hosts, move.host());
        return new PlannerVm(
                record.name().isBlank() ? record.vm().toString() : record.name(),
                Math.max(1, Math.min(MAX_MIB, record.memoryMib())),
                on,
                migrates ? move.host() : PlannerVm.NO_HOST,
                switch (record.shouldRun() ? record.protection() : VmRecord.Protection.UNPROTECTED) {
                    case RESTART -> Protection.PROTECTED;
                    case BEST_EFFORT -> Protection.BEST_EFFORT;
                    case UNPROTECTED -> Protection.UNPROTECTED;
                },
                record.order(),
                Duration.ofMillis(Math.max(0, record.startDelayMillis())),
                HostSet.isSubset(hosts, allowed) ? null : BitSet.valueOf(new long[] {allowed}),
                groups.getOrDefault(record.group(), PlannerVm.NO_GROUP),
                record.resources(),
                record.labels());
    }

    /** Returns the numbers of the anti-affinity groups in which some VM asks to be kept apart by rack. */
    public static Set<Integer> rackGroups(List<VmRecord> vms) {
        return vms.stream()
                .filter(vm -> vm.attributes().isSet(Attribute.APART_RACKS))
                .map(VmRecord::group)
                .collect(Collectors.toSet());
    }
}
