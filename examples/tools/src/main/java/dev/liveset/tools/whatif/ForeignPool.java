package dev.liveset.tools.whatif;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.daemon.support.TextTable;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Collects the hosts and VMs from one or more files exported by another tool. */
final class ForeignPool {
    private final List<Host> hosts = new ArrayList<>();
    private final List<Vm> vms = new ArrayList<>();
    private final Map<String, Long> own = new HashMap<>();
    private final Map<String, ForeignRecord> listed = new HashMap<>();
    private final Map<String, Vm> running = new HashMap<>();
    private final Completeness completeness = new Completeness();

    /**
     * A group of hosts within which VMs are restarted.
     *
     * @param site the datacenter or zone, within which the name is unique; may be empty
     * @param name empty if the tool has no clusters
     */
    record Cluster(String site, String name) {
        static final Cluster ONLY = new Cluster("", "");

        /** The name for hosts that are in no cluster, although their tool has clusters. */
        static final String STANDALONE = "standalone";

        String path() {
            return site.isEmpty() ? name : site + "/" + name;
        }
    }

    /**
     * What ties a VM to hosts, other than running there.
     *
     * @param home the host or cluster that it belongs to even while it is stopped; may be empty
     * @param pinned the only hosts on which it can run; empty for all
     * @param hasRules whether it has affinity rules that the list does not spell out
     * @param mayRun whether it may be running on {@code home} although the list does not say so
     */
    record Ties(String home, List<String> pinned, boolean hasRules, boolean mayRun) {
        static final Ties NONE = new Ties("", List.of(), false, false);
    }

    /**
     * A host.
     *
     * @param id by which VMs name it
     * @param cluster within which its VMs are restarted
     * @param reservedMib what the hypervisor itself takes
     */
    record Host(
            ForeignRecord facts,
            String id,
            String name,
            Cluster cluster,
            long mib,
            long reservedMib,
            boolean up,
            boolean enabled) {
        Host {
            facts = facts.place();
        }
    }

    /**
     * A VM.
     *
     * @param id tells it from others of its name, empty when the tool has none
     * @param host id or name of the host that it runs on, empty for none
     * @param protection null when the tool does not say
     */
    record Vm(
            ForeignRecord facts,
            String id,
            String name,
            String host,
            long mib,
            Protection protection,
            int order,
            Duration delay,
            Ties ties) {
        Vm {
            facts = facts.place();
        }
    }

    Completeness completeness() {
        return completeness;
    }

    /** Rejects a duplicate host, which would add capacity that does not exist. */
    void add(Host host) {
        String id = host.id.isEmpty() ? host.name : host.id;
        refuseSecond(listed.putIfAbsent(id, host.facts), host.facts, "host " + host.name);
        hosts.add(host);
        InputLimit.HOSTS.check(hosts.size());
    }

    /** Several hosts may know a VM, but it runs on one of them. */
    void add(Vm vm) {
        if (vm.mib == 0 && !vm.host.isEmpty()) {
            throw vm.facts.wrong("the memory of VM " + vm.name + " is not given, so nothing can be guaranteed; export"
                    + " the list again when its host " + vm.host + " responds, or fill in the amount");
        }
        if (!vm.id.isEmpty() && !vm.host.isEmpty()) {
            Vm former = running.putIfAbsent(vm.id, vm);
            refuseSecond(former == null ? null : former.facts, vm.facts, "VM " + vm.name);
        }
        vms.add(vm);
        InputLimit.NAMES.check(vms.size());
    }

    private static void refuseSecond(ForeignRecord former, ForeignRecord facts, String what) {
        if (former != null) {
            throw facts.wrong("the " + what + " is also in " + former.file() + ", line " + former.line()
                    + "; give each list once, and export them all at the same time");
        }
    }

    /** Memory of a host that no VM can have, since the hypervisor's own domain takes it. */
    void reserve(String host, long mib) {
        own.merge(host, mib, Long::sum);
    }

    /** The pool, or the part of it that is the named cluster; null when none was named. */
    PlannerPool build(String files, String cluster, Warnings cautions) {
        if (hosts.isEmpty()) {
            throw invalid(files + " lists VMs but no hosts; add the list of hosts as another file.");
        }
        completeness.requireAllPages();
        Cluster chosen = choose(files, cluster);
        Inventory inventory = new Inventory(files, cautions);
        Map<String, Integer> indices = new HashMap<>();
        Set<String> elsewhere = new HashSet<>();
        Map<String, Integer> taken = new HashMap<>();
        int count = 0;
        for (Host host : hosts) {
            if (!host.cluster.equals(chosen)) {
                elsewhere.add(host.cluster.path());
                elsewhere.add(host.id);
                elsewhere.add(host.name);
                continue;
            }
            String name = unique(host.facts, host.name, taken);
            inventory.add(
                    PlannerHost.of(name, host.mib)
                            .reserving(host.reservedMib + own.getOrDefault(host.id, 0L))
                            .enabled(host.enabled)
                            .alive(host.up),
                    host.facts.line(),
                    host.facts::wrong);
            indices.putIfAbsent(host.name, count);
            indices.put(host.id, count++);
        }
        List<String> down = hosts.stream()
                .filter(host -> !host.up && !elsewhere.contains(host.id))
                .map(Host::name)
                .toList();
        if (!down.isEmpty()) {
            inventory.caution("these hosts are not up, so they count as failed: " + String.join(", ", down));
        }
        if (chosen.name.equals(Cluster.STANDALONE)) {
            inventory.caution(
                    "these hosts are in no cluster; the result holds only if they share storage and networks");
        }
        elsewhere.removeAll(indices.keySet());
        List<Vm> members = vms.stream()
                .filter(vm -> !elsewhere.contains(vm.host.isEmpty() ? vm.ties.home : vm.host))
                .toList();
        List<Vm> placed = placeInactive(members, inventory);
        addVms(placed, inventory, indices);
        warnOfMissingVms(files, chosen, placed, cautions);
        return inventory.build();
    }

    private Cluster choose(String files, String wanted) {
        List<Cluster> all = hosts.stream().map(Host::cluster).distinct().toList();
        List<Cluster> matching = all.stream()
                .filter(one ->
                        wanted == null || one.name.equals(wanted) || one.path().equals(wanted))
                .toList();
        if (matching.size() == 1) {
            return matching.get(0);
        } else if (all.equals(List.of(Cluster.ONLY))) {
            throw invalid(files + " has no clusters; leave out --cluster.");
        }
        Map<String, Integer> uses = new TreeMap<>();
        all.forEach(one -> uses.merge(one.name, 1, Integer::sum));
        List<String> names = all.stream()
                .map(one -> uses.get(one.name) == 1 ? one.name : one.path())
                .sorted()
                .toList();
        throw invalid(files + " has the clusters " + String.join(", ", names)
                + ", and VMs restart only within their cluster; choose one with --cluster.");
    }

    /** A list with only inactive definitions does not say what runs, so each of its VMs is assumed to run, once. */
    private static List<Vm> placeInactive(List<Vm> members, Inventory inventory) {
        Set<String> hostsWithState = new HashSet<>();
        Set<String> counted = new HashSet<>();
        for (Vm vm : members) {
            if (!vm.host.isEmpty()) {
                hostsWithState.add(vm.host);
                counted.add(vm.id + " " + vm.name);
            }
        }
        List<Vm> placed = new ArrayList<>();
        List<String> assumed = new ArrayList<>();
        for (Vm vm : members) {
            if (!vm.ties.mayRun || hostsWithState.contains(vm.ties.home)) {
                placed.add(vm);
            } else if (counted.add(vm.id + " " + vm.name)) {
                placed.add(new Vm(
                        vm.facts, vm.id, vm.name, vm.ties.home, vm.mib, vm.protection, vm.order, vm.delay, vm.ties));
                assumed.add(vm.name);
            }
        }
        if (!assumed.isEmpty()) {
            inventory.caution("inactive definitions do not say whether a VM runs, so these count as running: "
                    + TextTable.few(assumed) + "; use 'virsh dumpxml' without --inactive for the true state");
        }
        return placed;
    }

    private void warnOfMissingVms(String files, Cluster chosen, List<Vm> members, Warnings cautions) {
        List<String> lacking = hosts.stream()
                .filter(host -> host.cluster.equals(chosen) && completeness.lacksVmsOf(host.id))
                .map(Host::name)
                .toList();
        if (!lacking.isEmpty()) {
            cautions.addIncomplete(files + ": these hosts report more VMs than are listed: " + TextTable.few(lacking)
                    + ". Export all VMs, without a filter or a page limit.");
        } else if (!members.isEmpty() && members.stream().allMatch(vm -> vm.host.isEmpty())) {
            cautions.addIncomplete(files + ": no VM is running, so none was counted. Export the list while they run.");
        }
    }

    private static void addVms(List<Vm> members, Inventory inventory, Map<String, Integer> indices) {
        boolean told = members.stream().anyMatch(vm -> vm.protection == Protection.PROTECTED);
        Map<String, Integer> taken = new HashMap<>();
        List<String> withRules = new ArrayList<>();
        int counted = 0;
        for (Vm vm : members) {
            boolean runs = !vm.host.isEmpty();
            if (runs && !indices.containsKey(vm.host)) {
                throw vm.facts.wrong("the VM " + vm.name + " runs on the host " + vm.host
                        + ", which is not listed; give the list of all hosts");
            }
            // What does not run was stopped by somebody and stays down, whatever its protection.
            Protection protection = !runs
                    ? Protection.UNPROTECTED
                    : told && vm.protection != null ? vm.protection : Protection.PROTECTED;
            counted += runs && !told ? 1 : 0;
            PlannerVm planned = PlannerVm.named(unique(vm.facts, vm.name, taken), Math.max(1, vm.mib))
                    .on(runs ? indices.get(vm.host) : PlannerVm.NO_HOST)
                    .with(protection)
                    .ordered(vm.order, vm.delay);
            if (runs && !vm.ties.pinned.isEmpty()) {
                BitSet allowed = new BitSet();
                allowed.set(indices.get(vm.host));
                vm.ties.pinned.stream().filter(indices::containsKey).forEach(host -> allowed.set(indices.get(host)));
                planned = planned.allowedOn(allowed);
            }
            if (runs && vm.ties.hasRules) {
                withRules.add(vm.name);
            }
            inventory.add(planned, vm.facts.line(), vm.facts::wrong);
        }
        if (counted > 0) {
            inventory.caution("no VM is marked as protected, so all " + counted + " that run count as protected");
        }
        if (!withRules.isEmpty()) {
            inventory.caution("the affinity rules of " + TextTable.few(withRules)
                    + " are not in the list, so the result holds only if a restart may break them");
        }
    }

    /** Other tools let two VMs have one name. */
    private static String unique(ForeignRecord facts, String name, Map<String, Integer> taken) {
        if (!Inventory.isName(name)) {
            throw facts.wrong("it has no name, or one with control characters; give it another");
        }
        String normal = Inventory.normal(name);
        String free = normal;
        while (taken.containsKey(free)) {
            free = normal + " (" + taken.merge(normal, 1, Integer::sum) + ")";
        }
        taken.put(free, 1);
        return free;
    }

    /** Capacity is rounded down, because underestimating it is safe. */
    static final RoundingMode ROOM = RoundingMode.DOWN;

    static final RoundingMode NEED = RoundingMode.UP;
}
