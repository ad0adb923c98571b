package dev.liveset.failover.targets;

import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import java.util.Map;
import java.util.SortedMap;

/** A VM that waits for its turn starts on the host that its command has named, whatever that does to the targets. */
public final class NamedHosts {
    private NamedHosts() {}

    /**
     * Returns the pool with each waiting VM on its named host, if that can take it.
     *
     * @param hosts by the index of the VM
     */
    public static PlannerPool started(PlannerPool pool, SortedMap<Integer, Integer> hosts) {
        if (hosts.isEmpty()) {
            return pool;
        }
        Occupancy occupancy = new Occupancy(pool);
        PlannerPool.Builder started = pool.toBuilder();
        for (Map.Entry<Integer, Integer> named : hosts.entrySet()) {
            int vm = named.getKey();
            int host = named.getValue();
            boolean isWaiting = pool.vm(vm).host() == PlannerVm.NO_HOST;
            boolean isKnownHost = host >= 0 && host < pool.hostCount();
            if (isWaiting && isKnownHost && occupancy.canMove(vm, host)) {
                occupancy.reserve(vm, host);
                started.set(vm, pool.vm(vm).on(host));
            }
        }
        return started.build();
    }
}
