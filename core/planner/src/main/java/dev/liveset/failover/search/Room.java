package dev.liveset.failover.search;

import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Each host's free memory and other resources, for placements that are made one by one without the planner. */
public final class Room {
    private static final String MEMORY = "memory";

    /** What a host lacks for a VM. The amount of memory is in MiB. */
    public record Lack(String resource, long amount) {
        public static Lack of(LeftOver vm) {
            return new Lack(vm.resource(), vm.missing());
        }

        public boolean isMemory() {
            return resource.equals(MEMORY) || resource.isEmpty();
        }

        /** Returns words such as "512 MiB" or "2 cpus". */
        public String words() {
            return amount + " " + (isMemory() ? "MiB" : resource);
        }
    }

    private final List<String> resources;

    /** By host, and then by resource. Memory comes first. */
    private final long[][] free;

    public Room(PlannerPool pool) {
        PoolArrays arrays = pool.arrays();
        resources = pool.resources();
        free = new long[pool.hostCount()][1 + resources.size()];
        for (int host = 0; host < free.length; host++) {
            for (int resource = 0; resource <= resources.size(); resource++) {
                free[host][resource] = arrays.free(resource, host);
            }
        }
    }

    private Room(List<String> resources, long[][] free) {
        this.resources = resources;
        this.free = free;
    }

    public boolean fits(PlannerVm vm, int host) {
        return lack(vm, host).isEmpty();
    }

    /** Returns the first resource of which the host has too little for the VM. */
    public Optional<Lack> lack(PlannerVm vm, int host) {
        if (vm.memoryMib() > free[host][0]) {
            return Optional.of(new Lack(MEMORY, vm.memoryMib() - free[host][0]));
        }
        return vm.resources().entrySet().stream()
                .map(need -> new Lack(need.getKey(), need.getValue() - free(need.getKey(), host)))
                .filter(lack -> lack.amount > 0)
                .min(Comparator.comparing(Lack::resource));
    }

    private long free(String resource, int host) {
        int index = resources.indexOf(resource);
        return index < 0 ? 0 : Math.max(0, free[host][1 + index]);
    }

    /** Whether the VM needs no more of anything than the other one. */
    public static boolean isWithin(PlannerVm vm, PlannerVm other) {
        return vm.memoryMib() <= other.memoryMib() && areWithin(vm.resources(), other.resources());
    }

    /** Whether no amount exceeds its limit. A missing limit is 0. */
    public static boolean areWithin(Map<String, Long> amounts, Map<String, Long> limits) {
        return amounts.entrySet().stream().allMatch(one -> one.getValue() <= limits.getOrDefault(one.getKey(), 0L));
    }

    public Room copy() {
        return new Room(resources, Stream.of(free).map(long[]::clone).toArray(long[][]::new));
    }

    /** Counts the VM on the host, whether or not it fits. */
    public void take(PlannerVm vm, int host) {
        add(vm, host, -1);
    }

    public void release(PlannerVm vm, int host) {
        add(vm, host, 1);
    }

    private void add(PlannerVm vm, int host, int sign) {
        for (int resource = 0; resource <= resources.size(); resource++) {
            free[host][resource] += sign * need(vm, resource);
        }
    }

    private long need(PlannerVm vm, int resource) {
        return resource == 0 ? vm.memoryMib() : vm.resources().getOrDefault(resources.get(resource - 1), 0L);
    }
}
