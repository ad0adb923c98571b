package dev.liveset.sim.world;

import dev.liveset.PoolConfig;
import dev.liveset.VmId;
import dev.liveset.sim.parts.EventQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/** The human-readable log of one run, with one line per event and VMs shown by name. It can be disabled. */
public final class SimLog {
    private final EventQueue queue;
    private final PoolConfig config;
    private final boolean kept;
    private final List<String> lines = new ArrayList<>();
    private final Map<VmId, String> vmNames = new HashMap<>();

    SimLog(EventQueue queue, PoolConfig config, boolean kept) {
        this.queue = queue;
        this.config = config;
        this.kept = kept;
    }

    /** Returns whether the log is enabled. If not, callers need not build their lines. */
    boolean isKept() {
        return kept;
    }

    /** Logs what a host is doing now, or what the pool is doing if the index is negative. */
    public void add(int host, Supplier<String> what) {
        if (kept) {
            String who = host < 0 ? "pool" : config.host(host).name();
            lines.add(String.format(Locale.ROOT, "%9.3f  %-6s %s", queue.now() / 1e9, who, what.get()));
        }
    }

    public void nameVm(VmId vm, String name) {
        vmNames.put(vm, name);
    }

    public void nameVmUnlessNamed(VmId vm, String name) {
        vmNames.putIfAbsent(vm, name);
    }

    public String vmName(VmId vm) {
        return vmNames.getOrDefault(vm, vm.toString());
    }

    /** Returns the lines so far; empty if the log is disabled. */
    public List<String> lines() {
        return lines;
    }
}
