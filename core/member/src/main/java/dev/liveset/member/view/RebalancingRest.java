package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.RebalanceStep;
import dev.liveset.failover.search.Rebalancing;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.AutoMoves;
import dev.liveset.recovery.moves.Departures;
import dev.liveset.recovery.moves.HostTrouble;
import dev.liveset.recovery.moves.MobilityNote;
import dev.liveset.recovery.moves.Moves;
import dev.liveset.recovery.table.PlacementRules;
import dev.liveset.words.Words;
import java.util.List;
import java.util.Optional;

/** Says why automatic rebalancing has not made the migrations that would help. It reads the master's notes. */
final class RebalancingRest {
    private final PoolPicture picture;
    private final PlannerPool pool;
    private final boolean isForRoom;
    private final List<VmPreference> preferences;
    private final Departures departures;

    /** @param isForRoom whether the migrations make room for a VM that is down, for which fewer things wait */
    RebalancingRest(PoolPicture picture, PlannerPool pool, boolean isForRoom) {
        this.picture = picture;
        this.pool = pool;
        this.isForRoom = isForRoom;
        List<VmRecord> vms = picture.table().vms();
        preferences = vms.stream().map(PlacementRules::preference).toList();
        departures = new Departures(
                pool,
                preferences,
                picture.table().hostFailuresToTolerate(),
                vms.stream()
                        .map(vm -> vm.attributes().get(AutoMoves.DEPARTED_NOTE))
                        .toList());
    }

    String sentence(List<Rebalancing.Move> plan) {
        return ofPool().or(() -> ofMoves(plan))
                .map(why -> "Automatic rebalancing rests, because " + why + ".")
                .orElse(
                        isForRoom
                                ? "Automatic rebalancing begins once no VM is starting or moving, and repeats a failed migration after two minutes."
                                : "Automatic rebalancing begins once the pool has been quiet for five minutes.");
    }

    private Optional<String> ofPool() {
        long draining = picture.intent().draining();
        if (!picture.movesRunningVms()) {
            return Optional.of("the hypervisor has no live migration");
        } else if (!picture.table().haEnabled() || picture.intent().poolOff()) {
            return Optional.of(picture.intent().poolOff() ? "the pool is off" : "HA is off");
        }
        return draining == HostSet.EMPTY || isForRoom
                ? Optional.empty()
                : Optional.of("of the maintenance or reboot of "
                        + Words.few(picture.pool().names(draining)));
    }

    private Optional<String> ofMoves(List<Rebalancing.Move> plan) {
        int target = picture.table().hostFailuresToTolerate();
        boolean hasOwnWay = Rebalancing.next(
                        pool, preferences, target, move -> obstacle(move).isEmpty(), PlannerLimits.QUICK)
                .filter(step -> !isForRoom || step.goal() == RebalanceStep.Goal.ROOM)
                .isPresent();
        return hasOwnWay
                ? Optional.empty()
                : plan.stream()
                        .flatMap(move -> obstacle(move).stream())
                        .findFirst()
                        .or(() -> Optional.of("the pool would tolerate fewer failures during or after a migration"));
    }

    private Optional<String> obstacle(Rebalancing.Move move) {
        VmRecord vm = picture.table().vms().get(move.vm());
        VmMobility mobility = MobilityNote.of(vm, vm.assignment());
        String leftAlone = vm.attributes().get(AutoMoves.LEFT_ALONE_NOTE);
        String why = "";
        if (AutoMoves.hasOptedOut(vm)) {
            why = "stays put";
        } else if (picture.vms().get(move.vm()).state() != PoolPicture.VmState.RUNS
                || !mobility.equals(VmMobility.FREE)) {
            why = "cannot migrate now";
        } else if (!isForRoom && AutoMoves.hasLostItsLabel(vm)) {
            why = "requires a label that its host lacks, and a changed label moves nothing by itself";
        } else if (!isForRoom && !leftAlone.isEmpty()) {
            why = "was placed by hand, or has failed to migrate, and is left alone for up to " + leftAlone
                    + " more minutes";
        } else if (!isForRoom && Moves.home(vm) >= 0) {
            why = "is due to return to " + picture.name(Moves.home(vm));
        } else if (HostSet.contains(departures.hostsLeftBy(move.vm()), move.to())) {
            why = "would go back to " + picture.name(move.to()) + ", from which the master has taken it";
        } else if (HostTrouble.of(picture.table().hostAttributes(move.to())).isFailing(isForRoom)) {
            why = "would go to " + picture.name(move.to()) + ", which has failed again and again";
        }
        return why.isEmpty() ? Optional.empty() : Optional.of(vm.name() + " " + why);
    }
}
