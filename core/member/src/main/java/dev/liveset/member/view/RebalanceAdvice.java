package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.Protection;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.search.Rebalancing;
import dev.liveset.failover.targets.Imbalance;
import dev.liveset.failover.targets.Occupancy;
import dev.liveset.failover.targets.Targets;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.AutoMoves;
import dev.liveset.recovery.moves.MobilityNote;
import dev.liveset.recovery.moves.Moves;
import dev.liveset.recovery.table.PlacementRules;
import dev.liveset.words.Words;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Says what a rebalancing would gain, if that is much. A pool in good shape costs no search. */
public final class RebalanceAdvice {
    private RebalanceAdvice() {}

    /** The picture must have the manifests. */
    public static Optional<String> of(PoolPicture picture) {
        PlannerPool before = picture.forMoves();
        Placements placements = new Placements(picture, before);
        int broken = placements.countBrokenRules();
        boolean missesTarget = placements.target() > 0 && tolerated(before, picture) < placements.target();
        List<Integer> waiting =
                withoutRoom(before, IntStream.range(0, before.vmCount()).boxed().toList());
        boolean isAutomatic = AutoMoves.areOn(picture.table().poolAttributes());
        boolean hasNeed = (isAutomatic || picture.intent().draining() == HostSet.EMPTY)
                && !isReturning(picture, before)
                && (broken > 0 || missesTarget || Imbalance.isLarge(before));
        if (picture.table().vms().stream().anyMatch(vm -> vm.move() != null) || waiting.isEmpty() && !hasNeed) {
            return Optional.empty();
        }
        Rebalancing plan = placements.rebalancing();
        PlannerPool.Builder moved = before.toBuilder();
        plan.moves().forEach(move -> moved.set(move.vm(), before.vm(move.vm()).on(move.to())));
        PlannerPool after = moved.build();
        List<String> gains = new ArrayList<>();
        List<Integer> stillWaiting = withoutRoom(after, waiting);
        List<String> helped = waiting.stream()
                .filter(vm -> !stillWaiting.contains(vm))
                .map(vm -> before.vm(vm).name())
                .toList();
        if (!helped.isEmpty()) {
            gains.add("make room for " + helped.get(0) + ", which is down");
        }
        if (missesTarget && tolerated(after, picture) >= placements.target()) {
            gains.add("let the pool tolerate " + Words.count(placements.target(), "host failure") + " again");
        }
        if (plan.stillBroken().size() < broken) {
            gains.add("restore " + Words.count(broken - plan.stillBroken().size(), "placement rule"));
        }
        if (plan.moves().stream().anyMatch(move -> Imbalance.isLarge(before, move)) && gap(after) < gap(before)) {
            gains.add("even out the hosts' memory in use from " + loads(before) + " to " + loads(after));
        }
        if (gains.isEmpty() || plan.moves().isEmpty() || helped.isEmpty() && !hasNeed) {
            return Optional.empty();
        }
        String rest =
                isAutomatic ? " " + new RebalancingRest(picture, before, !helped.isEmpty()).sentence(plan.moves()) : "";
        return Optional.of(
                Words.count(plan.moves().size(), "migration") + " would " + String.join(", and ", gains) + "." + rest);
    }

    /** Returns those of the VMs that are protected and down, and that no host could take. */
    private static List<Integer> withoutRoom(PlannerPool pool, List<Integer> vms) {
        Occupancy occupancy = new Occupancy(pool);
        return vms.stream()
                .filter(vm -> pool.vm(vm).host() < 0 && pool.vm(vm).protection() == Protection.PROTECTED)
                .filter(vm -> IntStream.range(0, pool.hostCount()).noneMatch(host -> occupancy.canMove(vm, host)))
                .toList();
    }

    private static int tolerated(PlannerPool pool, PoolPicture picture) {
        BitSet unfit =
                PlacementRules.unfit(picture.table().vms(), picture.status().liveset());
        return new Targets(0, false, unfit, picture.mostAtOnce()).tolerated(pool, new SearchingPlanner());
    }

    private static boolean isReturning(PoolPicture picture, PlannerPool pool) {
        List<VmRecord> vms = picture.table().vms();
        return picture.returnsVms()
                && IntStream.range(0, vms.size()).anyMatch(vm -> isAboutToReturn(vms.get(vm), pool, vm));
    }

    /** A return that waits for anything but its turn can take days, or never happen. */
    private static boolean isAboutToReturn(VmRecord record, PlannerPool pool, int vm) {
        int home = Moves.home(record);
        return home >= 0
                && home < pool.hostCount()
                && pool.host(home).enabled()
                && pool.vm(vm).host() >= 0
                && PlacementRules.hasRoom(pool, home, pool.vm(vm))
                && !Moves.isKeptAway(record)
                && !Moves.isReturnGivenUp(record)
                && MobilityNote.of(record, record.assignment()).equals(VmMobility.FREE);
    }

    private static double gap(PlannerPool pool) {
        DoubleSummaryStatistics loads = Imbalance.loads(pool);
        return loads.getMax() - loads.getMin();
    }

    private static String loads(PlannerPool pool) {
        DoubleSummaryStatistics loads = Imbalance.loads(pool);
        long least = Math.round(100 * loads.getMin());
        long most = Math.round(100 * loads.getMax());
        return (least == most ? "" : least + "-") + most + "%";
    }
}
