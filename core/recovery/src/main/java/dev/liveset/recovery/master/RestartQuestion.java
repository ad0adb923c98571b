package dev.liveset.recovery.master;

import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.Placement;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.RestartWave;
import dev.liveset.failover.targets.Placing;
import dev.liveset.recovery.table.PlacementRules;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Asks where the VMs start that need a host.
 *
 * @param placement the pool, in which the moves that wait for their turn have their room
 * @param unreserved the pool without those reservations
 * @param last the VMs that get only the room that the others leave
 * @param urgent the VMs that may take reserved room, because they are protected and have failed
 * @param unprotected the VMs that need no failover room once they run
 * @param cutOff for some VMs, the hosts with a troubled uplink. They are used only if the VM would stay down otherwise.
 */
record RestartQuestion(
        Placing placement,
        PlannerPool unreserved,
        BitSet last,
        BitSet urgent,
        BitSet unprotected,
        Map<Integer, Long> cutOff)
        implements Planning.Question<RestartQuestion.Plan> {
    /** @param placements in restart order */
    record Plan(List<Placement> placements, List<LeftOver> leftOver, boolean takesReservedRoom) {}

    @Override
    public Plan answer(FailoverPlanner planner) {
        if (cutOff.isEmpty()) {
            return onAnyUplink(planner);
        }
        Plan connected = avoiding(cutOff).onAnyUplink(planner);
        if (connected.leftOver.isEmpty()) {
            return connected;
        }
        Plan any = onAnyUplink(planner);
        Map<Integer, Long> fitting = new HashMap<>(cutOff);
        fitting.keySet().removeAll(leftOver(connected));
        Plan mixed = fitting.isEmpty() ? any : avoiding(fitting).onAnyUplink(planner);
        return leftOver(any).containsAll(leftOver(mixed)) ? mixed : any;
    }

    private RestartQuestion avoiding(Map<Integer, Long> hosts) {
        return new RestartQuestion(
                placement.in(without(hosts, placement.pool())),
                without(hosts, unreserved),
                last,
                urgent,
                unprotected,
                Map.of());
    }

    private static PlannerPool without(Map<Integer, Long> hosts, PlannerPool pool) {
        PlannerPool.Builder narrower = pool.toBuilder();
        for (Map.Entry<Integer, Long> vm : hosts.entrySet()) {
            narrower.set(vm.getKey(), PlacementRules.without(vm.getValue(), pool.vm(vm.getKey())));
        }
        return narrower.build();
    }

    private static Set<Integer> leftOver(Plan plan) {
        Set<Integer> vms = new HashSet<>();
        for (LeftOver left : plan.leftOver) {
            vms.add(left.vm());
        }
        return vms;
    }

    private Plan onAnyUplink(FailoverPlanner planner) {
        Plan polite = plan(placement, false, planner);
        if (urgentLeftOver(polite) == 0 || unreserved.equals(placement.pool())) {
            return polite;
        }
        Plan forced = plan(placement.in(unreserved), true, planner);
        forced.placements.removeIf(placed -> !urgent.get(placed.vm()));
        return urgentLeftOver(forced) < urgentLeftOver(polite) ? forced : polite;
    }

    private Plan plan(Placing in, boolean takesReservedRoom, FailoverPlanner planner) {
        Plan all = new Plan(new ArrayList<>(), new ArrayList<>(), takesReservedRoom);
        for (FailoverPlan plan : in.plans(last, unprotected, planner)) {
            for (RestartWave wave : plan.waves()) {
                all.placements.addAll(wave.placements());
            }
            all.leftOver.addAll(plan.leftOver());
        }
        return all;
    }

    private int urgentLeftOver(Plan plan) {
        int count = 0;
        for (LeftOver left : plan.leftOver) {
            count += urgent.get(left.vm()) ? 1 : 0;
        }
        return count;
    }

    @Override
    public boolean isSameAs(Planning.Question<?> question) {
        return question instanceof RestartQuestion other
                && placement.isSameAs(other.placement)
                && unreserved.equals(other.unreserved)
                && last.equals(other.last)
                && urgent.equals(other.urgent)
                && unprotected.equals(other.unprotected)
                && cutOff.equals(other.cutOff);
    }
}
