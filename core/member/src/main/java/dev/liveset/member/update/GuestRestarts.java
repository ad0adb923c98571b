package dev.liveset.member.update;

import dev.liveset.member.MaintenancePlan;
import dev.liveset.member.MaintenancePlan.Action;
import dev.liveset.member.PoolView;
import dev.liveset.member.VmView;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.OnMaintenance;
import dev.liveset.words.Words;
import java.util.List;
import java.util.Optional;

/**
 * Finds the guests that an update would restart without permission. A pool without live migration empties a host by
 * restarts, whatever its VMs' settings say.
 */
final class GuestRestarts {
    private GuestRestarts() {}

    /** Returns why the maintenances must not begin, if they would restart such a guest. */
    static Optional<String> objection(List<MaintenancePlan> plans, PoolView view) {
        List<String> names = plans.stream()
                .filter(plan -> !allowsRestarts(plan, view))
                .flatMap(plan -> plan.steps().stream())
                .filter(MaintenancePlan.Step::restarts)
                .flatMap(step -> view.vm(step.vm()).stream())
                .filter(vm -> vm.spec().onMaintenance() != OnMaintenance.RESTART)
                .map(VmView::name)
                .distinct()
                .toList();
        if (names.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("The pool has no live migration, so the update would reboot these guests: "
                + Words.few(names) + ". To allow that, give it the option allowRestarts (--allow-restarts on the"
                + " command line).");
    }

    /** Whether the plans show that the pool migrates live. Its master then restarts no VM without permission. */
    static boolean areRuledOut(List<MaintenancePlan> plans) {
        return plans.stream().flatMap(plan -> plan.steps().stream()).anyMatch(step -> step.action() == Action.MIGRATE);
    }

    private static boolean allowsRestarts(MaintenancePlan plan, PoolView view) {
        return "yes".equals(UpdateCalls.host(plan.host(), view).settings().get(Attribute.COLD_MOVES.key()));
    }
}
