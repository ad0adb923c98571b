package dev.liveset.member;

import java.util.LinkedHashMap;
import java.util.Map;

/** Counts the VMs of a view for the metrics. */
final class VmCounts {
    private VmCounts() {}

    /** Returns the numbers by the metrics' word for the state. Empty if the VMs' states are not known. */
    static Map<String, Integer> in(PoolView view) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        if (view.knowsVmStates() || view.vms().isEmpty()) {
            counts.put("runs", 0);
            counts.put("waits", 0);
            counts.put("down", 0);
            view.vms().forEach(vm -> counts.merge(word(vm), 1, Integer::sum));
        }
        return counts;
    }

    private static String word(VmView vm) {
        return switch (vm.state()) {
            case RUNNING, MIGRATING, STOPPING -> "runs";
            case UNKNOWN -> vm.shouldRun() ? "waits" : "runs";
            default -> vm.shouldRun() ? "waits" : "down";
        };
    }
}
