package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.answers.Refusal;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.targets.HostDrain;
import dev.liveset.failover.targets.Placing;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.drain.Destinations;
import dev.liveset.recovery.drain.DrainCheck;
import dev.liveset.recovery.drain.Holdup;
import dev.liveset.recovery.table.PlacementRules;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides whether the pool can spare a host, in addition to those that are already being emptied. */
final class MaintenanceCheck {
    private record Question(DrainCheck check) implements Planning.Question<HostDrain.Outcome> {
        @Override
        public HostDrain.Outcome answer(FailoverPlanner planner) {
            return check.answer(planner);
        }
    }

    private final RecoverySettings settings;
    private final Planning planning;
    private final MasterTable table;
    private final PoolModel model;
    private final Evacuation evacuation;

    MaintenanceCheck(
            RecoverySettings settings, Planning planning, MasterTable table, PoolModel model, Evacuation evacuation) {
        this.settings = settings;
        this.planning = planning;
        this.table = table;
        this.model = model;
        this.evacuation = evacuation;
    }

    /** Returns a refusal, or a success that may have a warning. It does not count if {@link Planning#hasPassStopped}. */
    CommandResult judge(int host, boolean anyway, RecoveryView view, RecoveryActions actions) {

        if (host < 0
                || host >= view.hostCount
                || !HostSet.contains(view.liveset & ~table.intent().maintenance(), host)) {
            return CommandResult.OK;
        }
        evacuation.tryAgain(host);
        HostDrain.Outcome outcome =
                planning.ask(Planning.Stage.COMMANDS, host, () -> question(host, anyway, view), view, actions);
        if (outcome == null) {
            return CommandResult.refused(Refusal.POOL_BUSY.of());
        }
        List<HostDrain.Leaver> staying = outcome.staying().stream()
                .filter(one -> one.vm().host() == host)
                .toList();
        if (staying.isEmpty()) {
            return DrainCheck.verdict(outcome, settings.name(host), List.of(), "");
        }
        Destinations others = model.destinations(view);
        List<Holdup> holdups = staying.stream()
                .map(one ->
                        others.holdup(model.evacuee(table.at(one.place()), host, view), one.place(), outcome.plan()))
                .toList();
        String unarmed = model.unarmedWithRoom(
                others.pool(), staying.stream().map(HostDrain.Leaver::vm).toList(), view);
        return DrainCheck.verdict(outcome, settings.name(host), holdups, unarmed);
    }

    private Question question(int host, boolean anyway, RecoveryView view) {
        long others = HostSet.without(table.intent().draining() & view.liveset, host);
        Placing placement = model.withPreferences(view, false, Map.of());
        return new Question(DrainCheck.of(
                evacuation.drain(placement, HostSet.with(others, host), view),
                evacuation.drain(placement, others, view),
                table.isHaEnabled() ? Optional.of(model.targets(view)) : Optional.empty(),
                table.poolAttributes(),
                PlacementRules.missing(view.countedHosts(), view.liveset, table.intent()),
                anyway));
    }
}
