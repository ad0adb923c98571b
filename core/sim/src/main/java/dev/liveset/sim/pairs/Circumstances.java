package dev.liveset.sim.pairs;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.sim.world.SimHost;
import dev.liveset.sim.world.SimPool;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Watches the hosts, to tell which {@link Circumstance}s hold. */
final class Circumstances {
    private final SimPool pool;
    private long members;
    private long agents;
    private long configured;
    private long changedNanos;
    private long faultNanos = Long.MAX_VALUE;
    private boolean wasSuspended;
    private final Map<VmId, Arrival> arrivals = new HashMap<>();
    private final Set<VmId> diedAtArrival = new HashSet<>();

    private record Arrival(int host, long nanos) {}

    Circumstances(SimPool pool) {
        this.pool = pool;
    }

    void onFault() {
        faultNanos = pool.queue().now();
    }

    void onArrival(VmId vm, int host) {
        arrivals.put(vm, new Arrival(host, pool.queue().now()));
        diedAtArrival.remove(vm);
    }

    boolean hasDiedAtArrival(VmId vm) {
        return diedAtArrival.contains(vm);
    }

    void onDeath(SimHost host, Wishes wishes) {
        arrivals.forEach((vm, arrival) -> {
            if (arrival.host == host.index() && pool.queue().now() - arrival.nanos < Pace.SECOND) {
                diedAtArrival.add(vm);
            }
        });
        // A suspension can take effect between two looks.
        wasSuspended |= wishes.is(host, Wishes.Absence.SUSPENDED);
    }

    void look(Wishes wishes) {
        long online = HostSet.EMPTY;
        long running = HostSet.EMPTY;
        long counted = HostSet.EMPTY;
        for (SimHost host : pool.hosts()) {
            online |= host.isOnline() ? HostSet.of(host.index()) : HostSet.EMPTY;
            running |= host.process() != null ? HostSet.of(host.index()) : HostSet.EMPTY;
            counted |= host.isOnline() ? host.config().countedHosts() : HostSet.EMPTY;
            wasSuspended |= host.isUp() && wishes.is(host, Wishes.Absence.SUSPENDED);
        }
        changedNanos = online == members && running == agents && counted == configured
                ? changedNanos
                : pool.queue().now();
        members = online;
        agents = running;
        configured = counted;
    }

    /** Returns what held at the last look. */
    Set<Circumstance> around(Half fault) {
        Set<Circumstance> holding = EnumSet.allOf(Circumstance.class);
        holding.removeIf(each -> !holds(each, fault));
        return holding;
    }

    private boolean holds(Circumstance circumstance, Half fault) {
        return switch (circumstance) {
            case TWO_MEMBERS -> HostSet.size(members) == 2;
            case FAULTY_MEMBER -> fault.host() == Half.POOL || HostSet.contains(members, fault.host());
            case SUSPENDED -> wasSuspended;
            case DIED_AT_ARRIVAL -> !diedAtArrival.isEmpty();
            case COMING_OR_GOING ->
                faultNanos - changedNanos < pool.config().timings().statefileTimeoutNanos() / 2;
        };
    }
}
