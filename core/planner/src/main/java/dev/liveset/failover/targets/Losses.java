package dev.liveset.failover.targets;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** Chooses the losses of hosts for which {@link AdmissionRule} compares the restart plans of two pools. */
final class Losses {
    /** Each loss costs two plans, so a pool with many VMs gets fewer losses of several hosts. */
    private static final int SETS_TIMES_VMS = 20_000;

    private static final int FEWEST_SETS = 8;
    private static final int MOST_SETS = 128;

    private Losses() {}

    /** Returns the planner's example, the loss of each host, and the larger losses that are most likely to differ. */
    static List<List<Integer>> upTo(
            int failures, PlannerPool before, PlannerPool after, Optional<CounterExample> example) {
        List<Integer> hosts = changedAndHeaviestFirst(before, after);
        Set<List<Integer>> losses = new LinkedHashSet<>();
        example.ifPresent(loss -> losses.add(loss.lostHosts()));
        int sets = Math.max(FEWEST_SETS, Math.min(MOST_SETS, SETS_TIMES_VMS / Math.max(1, after.vmCount())));
        for (int size = 1; size <= Math.min(failures, hosts.size()); size++) {
            List<List<Integer>> ofSize = new ArrayList<>();
            addSets(hosts, List.of(), size, size == 1 ? hosts.size() : Math.max(1, sets / (failures - 1)), ofSize);
            losses.addAll(ofSize);
        }
        return List.copyOf(losses);
    }

    private static void addSets(
            List<Integer> rest, List<Integer> chosen, int size, int most, List<List<Integer>> sets) {
        if (chosen.size() == size) {
            sets.add(chosen);
            return;
        }
        for (int at = 0; rest.size() - at >= size - chosen.size() && sets.size() < most; at++) {
            List<Integer> more = new ArrayList<>(chosen);
            more.add(rest.get(at));
            addSets(rest.subList(at + 1, rest.size()), more, size, most, sets);
        }
    }

    private static List<Integer> changedAndHeaviestFirst(PlannerPool before, PlannerPool after) {
        BitSet changed = new BitSet();
        long[] protectedMib = new long[after.hostCount()];
        for (int index = 0; index < after.vmCount(); index++) {
            PlannerVm vm = after.vm(index);
            if (vm.host() != PlannerVm.NO_HOST) {
                protectedMib[vm.host()] += vm.protection() == Protection.PROTECTED ? vm.memoryMib() : 0;
                changed.set(vm.host(), changed.get(vm.host()) || !vm.equals(before.vm(index)));
            }
        }
        return IntStream.range(0, after.hostCount())
                .filter(host -> after.host(host).alive())
                .boxed()
                .sorted(Comparator.<Integer, Boolean>comparing(host -> !changed.get(host))
                        .thenComparingLong(host -> -protectedMib[host]))
                .toList();
    }
}
