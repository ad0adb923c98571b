package dev.liveset.failover.search;

import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.VmPreference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A placement rule that running VMs break.
 *
 * @param vms the indices of the VMs that break it
 */
public record BrokenRule(Kind kind, List<Integer> vms) {
    /** The kinds of rule, most important first. */
    public enum Kind {
        /** A VM runs on a host on which it is not allowed. */
        ALLOWED_HOSTS,
        /** A VM runs on none of its preferred hosts. */
        PREFERRED_HOSTS,
        /** VMs of an anti-affinity group share a host, or a rack if the group is kept apart by rack. */
        APART,
        /** The VMs of a keep-together group run on several hosts. */
        TOGETHER
    }

    public BrokenRule {
        vms = List.copyOf(vms);
    }

    /** Returns the rules that are broken in the pool. A migrating VM counts as being on its destination. */
    public static List<BrokenRule> in(PlannerPool pool, List<VmPreference> preferences) {
        PoolArrays arrays = pool.arrays();
        List<BrokenRule> broken = new ArrayList<>();
        Map<List<Integer>, List<Integer>> apart = new LinkedHashMap<>();
        Map<Integer, List<Integer>> together = new LinkedHashMap<>();
        int[] at = new int[arrays.vmCount];
        for (int vm = 0; vm < arrays.vmCount; vm++) {
            int host = arrays.vmIncoming[vm] >= 0 ? arrays.vmIncoming[vm] : arrays.vmHost[vm];
            if (host < 0 || !arrays.alive[host]) {
                continue;
            }
            at[vm] = host;
            if (!arrays.allows(vm, host)) {
                broken.add(new BrokenRule(Kind.ALLOWED_HOSTS, List.of(vm)));
            } else if (preferences.get(vm).rejects(host)) {
                broken.add(new BrokenRule(Kind.PREFERRED_HOSTS, List.of(vm)));
            }
            int group = arrays.group[vm];
            if (group >= 0) {
                apart.computeIfAbsent(
                                List.of(group, arrays.groupRacks[group] ? arrays.rack[host] : host),
                                key -> new ArrayList<>())
                        .add(vm);
            }
            if (preferences.get(vm).together() != 0) {
                together.computeIfAbsent(preferences.get(vm).together(), key -> new ArrayList<>())
                        .add(vm);
            }
        }
        apart.values().stream()
                .filter(vms -> vms.size() > 1)
                .forEach(vms -> broken.add(new BrokenRule(Kind.APART, vms)));
        together.values().stream()
                .filter(vms -> vms.stream().anyMatch(vm -> at[vm] != at[vms.get(0)]))
                .forEach(vms -> broken.add(new BrokenRule(Kind.TOGETHER, vms)));
        broken.sort(Comparator.comparing(BrokenRule::kind));
        return broken;
    }
}
