package dev.liveset.failover.targets;

import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.search.Room;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Tries other hosts for a VM that is about to start. The planner packs by memory, so under resources or hard rules its
 * choice can take the only room that another VM has after a failure.
 */
final class OtherHosts {
    /** Of more VMs, only those that use the most resources are tried elsewhere. */
    private static final int MOST_VMS = 4;

    /** Each try is a proof, whose cost grows with the pool. This limits the tries times its VMs and hosts. */
    private static final int MOST_WORK = 65_536;

    /** A large pool gets this many tries anyway. It plans on another thread, but its next plan waits for them. */
    private static final int FEWEST_TRIES = 8;

    /** A VM with this many hosts to restart on needs none of them in particular. */
    private static final int PLENTY_OF_HOSTS = 64;

    private record Try(int vm, int host) {}

    private record Needs(long memoryMib, Map<String, Long> resources, BitSet allowedHosts) {}

    private OtherHosts() {}

    /** Returns the first good pool in which one of the VMs has another host. */
    static Optional<PlannerPool> find(PlannerPool placed, int[] vms, Predicate<PlannerPool> isGood) {
        for (Try next : tries(placed, vms)) {
            PlannerPool other = placed.toBuilder()
                    .set(next.vm, placed.vm(next.vm).on(next.host))
                    .build();
            if (isGood.test(other)) {
                return Optional.of(other);
            }
        }
        return Optional.empty();
    }

    /** The emptiest hosts come first. If not all can be tried, those that other VMs can best do without come before them. */
    private static List<Try> tries(PlannerPool placed, int[] vms) {
        Occupancy occupancy = new Occupancy(placed);
        List<Integer> emptiestFirst = IntStream.range(0, placed.hostCount())
                .filter(host -> placed.host(host).alive() && placed.host(host).enabled())
                .boxed()
                .sorted(Comparator.comparingLong(host -> -placed.freeMib(host)))
                .toList();
        List<Integer> heaviest = IntStream.of(vms)
                .boxed()
                .sorted(Comparator.comparingLong(vm -> -resourcesOf(placed.vm(vm))))
                .limit(MOST_VMS)
                .toList();
        List<Try> tries = new ArrayList<>();
        for (int host : emptiestFirst) {
            for (int vm : heaviest) {
                if (occupancy.canMove(vm, host)) {
                    tries.add(new Try(vm, host));
                }
            }
        }
        long size = Math.max(1, (long) placed.vmCount() * placed.hostCount());
        int mostTries = (int) Math.max(FEWEST_TRIES, MOST_WORK / size);
        if (tries.size() <= mostTries) {
            return tries;
        }
        int[] choices = fewestChoices(placed, emptiestFirst, heaviest);
        tries.sort(Comparator.comparingInt(next -> -choices[next.host]));
        return tries.subList(0, mostTries);
    }

    /**
     * For each host: of the other protected VMs that could restart there, the fewest hosts that one can choose from. This
     * leaves out anti-affinity, so that it looks only once at all VMs with the same needs.
     */
    private static int[] fewestChoices(PlannerPool placed, List<Integer> hosts, List<Integer> tried) {
        Room room = new Room(placed);
        Set<Needs> seen = new HashSet<>();
        int[] fewest = new int[placed.hostCount()];
        Arrays.fill(fewest, PLENTY_OF_HOSTS);
        for (int index = 0; index < placed.vmCount(); index++) {
            PlannerVm vm = placed.vm(index);
            boolean needsFailoverRoom = vm.protection() == Protection.PROTECTED && !tried.contains(index);
            if (needsFailoverRoom && seen.add(new Needs(vm.memoryMib(), vm.resources(), vm.allowedHosts()))) {
                List<Integer> choices = choicesOf(vm, hosts, room);
                choices.forEach(host -> fewest[host] = Math.min(fewest[host], choices.size()));
            }
        }
        return fewest;
    }

    private static List<Integer> choicesOf(PlannerVm vm, List<Integer> hosts, Room room) {
        BitSet allowed = vm.allowedHosts();
        return hosts.stream()
                .filter(host -> allowed == null || allowed.get(host))
                .filter(host -> room.fits(vm, host))
                .limit(PLENTY_OF_HOSTS)
                .toList();
    }

    private static long resourcesOf(PlannerVm vm) {
        return vm.resources().values().stream().mapToLong(Long::longValue).sum();
    }
}
