package dev.liveset.tools.whatif;

import dev.liveset.LivesetException;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.recovery.table.LabelList;
import java.util.BitSet;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Applies the host labels that VMs require, as a running pool does. A VM's own labels mean nothing to the planner, so
 * here that field holds its requirement, for as long as a host that a change adds could meet it.
 */
final class Requirements {
    private Requirements() {}

    /** Parses pairs as the pool writes them. A semicolon may stand for the comma, which would end a cell. */
    static Map<String, String> parse(String written, Function<String, RuntimeException> mistake) {
        return checked(() -> LabelList.LABELS.parse(written.replaceAll(";(?=[^;=]+=)", ",")), mistake);
    }

    /** Returns the pairs if a pool would accept them. */
    static Map<String, String> of(Map<String, String> pairs, Function<String, RuntimeException> mistake) {
        return checked(() -> LabelList.LABELS.of(pairs), mistake);
    }

    private static Map<String, String> checked(Supplier<String> stored, Function<String, RuntimeException> mistake) {
        try {
            return LabelList.pairs(stored.get());
        } catch (LivesetException e) {
            throw mistake.apply(
                    "labels such as gpu=a100;zone=b, but " + e.getMessage().replaceFirst("\\.$", ""));
        }
    }

    /** Returns the pool with each VM allowed only on the hosts that meet its requirement. */
    static PlannerPool applied(PlannerPool pool) {
        PlannerPool.Builder after = pool.toBuilder();
        for (int vm = 0; vm < pool.vmCount(); vm++) {
            after.set(vm, applied(pool.vm(vm), pool));
        }
        return after.build();
    }

    static PlannerVm applied(PlannerVm vm, PlannerPool pool) {
        if (vm.labels().isEmpty()) {
            return vm;
        }
        BitSet matching = new BitSet();
        for (int host = 0; host < pool.hostCount(); host++) {
            matching.set(host, LabelList.matches(pool.host(host).labels(), vm.labels()));
        }
        BitSet listed = vm.allowedHosts();
        if (listed == null) {
            return vm.allowedOn(matching);
        }
        matching.and(listed);
        return vm.allowedOn(matching).withLabels(Map.of()); // No new host is on its list.
    }

    /** Returns the pool with the VMs whose requirement this host meets allowed on it, once it is added. */
    static PlannerPool expecting(PlannerHost next, PlannerPool pool) {
        PlannerPool.Builder after = pool.toBuilder();
        for (int index = 0; index < pool.vmCount(); index++) {
            PlannerVm vm = pool.vm(index);
            if (!vm.labels().isEmpty() && LabelList.matches(next.labels(), vm.labels())) {
                BitSet allowed = vm.allowedHosts();
                allowed.set(pool.hostCount());
                after.set(index, vm.allowedOn(allowed));
            }
        }
        return after.build();
    }
}
