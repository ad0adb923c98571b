package dev.liveset.member.commands;

import dev.liveset.VmId;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.targets.Breach;
import dev.liveset.failover.targets.Targets;
import dev.liveset.member.view.PoolPicture;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.PlacementRules;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Where the VMs of an import start in a pool that runs no others. They are placed together, because VMs that fitted the
 * exported pool may not fit if each takes the best place in turn.
 *
 * @param hosts the host of each VM that has a place
 * @param breach the target that the pool will miss
 */
record RestorePlan(Map<VmId, Integer> hosts, Set<VmId> homeless, Optional<Breach> breach) {

    /** Leaves the placement to the master. */
    static final RestorePlan NONE = new RestorePlan(Map.of(), Set.of(), Optional.empty());

    /** @param target the host failures that the pool should tolerate after the import */
    static RestorePlan of(PoolPicture picture, Set<VmId> starting, int target, FailoverPlanner planner) {
        List<VmRecord> vms = picture.table().vms();
        PlannerPool now = picture.forMoves();
        PlannerPool.Builder pool = now.toBuilder();
        BitSet waiting = new BitSet();
        for (int place = 0; place < vms.size(); place++) {
            waiting.set(
                    place,
                    starting.contains(vms.get(place).vm()) && now.vm(place).host() == PlannerVm.NO_HOST);
        }
        waiting.stream().forEach(place -> pool.set(place, now.vm(place).with(Protection.PROTECTED)));
        FailoverPlan plan = planner.place(
                pool.build(), vms.stream().map(PlacementRules::preference).toList(), target);

        Map<VmId, Integer> hosts = new HashMap<>();
        Set<VmId> homeless = new HashSet<>();
        waiting.stream().forEach(place -> {
            boolean isProtected = vms.get(place).protection() == VmRecord.Protection.RESTART;
            pool.set(
                    place,
                    now.vm(place)
                            .on(plan.hostOf(place))
                            .with(isProtected ? Protection.PROTECTED : Protection.UNPROTECTED));
            if (plan.hostOf(place) >= 0) {
                hosts.put(vms.get(place).vm(), plan.hostOf(place));
            } else {
                homeless.add(vms.get(place).vm());
            }
        });
        Targets targets = new Targets(target, false, new BitSet(), target);
        return new RestorePlan(
                hosts, homeless, target == 0 ? Optional.empty() : targets.missedBy(pool.build(), planner));
    }
}
