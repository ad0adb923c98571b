package dev.liveset.sim.cloud;

import dev.liveset.recovery.VmRecord;

/** What a host has, or a VM needs. */
record Size(long memoryMib, long cpus, long gpus) {
    static final Size NONE = new Size(0, 0, 0);

    static Size of(VmRecord vm) {
        return new Size(
                vm.memoryMib(),
                vm.resources().getOrDefault("cpus", 0L),
                vm.resources().getOrDefault("gpu", 0L));
    }

    Size plus(Size other) {
        return new Size(memoryMib + other.memoryMib, cpus + other.cpus, gpus + other.gpus);
    }

    Size minus(Size other) {
        return new Size(memoryMib - other.memoryMib, cpus - other.cpus, gpus - other.gpus);
    }

    Size max(Size other) {
        return new Size(Math.max(memoryMib, other.memoryMib), Math.max(cpus, other.cpus), Math.max(gpus, other.gpus));
    }

    boolean holds(Size other) {
        return memoryMib >= other.memoryMib && cpus >= other.cpus && gpus >= other.gpus;
    }
}
