package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.Words;
import dev.liveset.answers.Advice;
import dev.liveset.answers.Refusal;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.targets.Breach;
import dev.liveset.failover.targets.HostDrain;
import dev.liveset.failover.targets.Placing;
import dev.liveset.failover.targets.Targets;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.RecoveryActions;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.settings.FirstTable;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides whether the pool can spare a host, in addition to those that are already being emptied. */
final class MaintenanceCheck {
    /** A forwarded answer has room for this many bytes of names, beside its advice. */
    private static final int NAME_BYTES = 400;

    private record Question(HostDrain drain, HostDrain accepted, Optional<Targets> binding, Optional<Targets> advisory)
            implements Planning.Question<HostDrain.Outcome> {
        @Override
        public HostDrain.Outcome answer(FailoverPlanner planner) {
            return drain.check(accepted, binding, advisory, planner);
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
            return CommandResult.POOL_BUSY;
        }
        List<PlannerVm> staying =
                outcome.staying().stream().filter(vm -> vm.host() == host).toList();
        String name = settings.name(host);
        String names = Words.within(staying.stream().map(PlannerVm::name).toList(), NAME_BYTES);
        String advice = " To have a VM stopped until " + name + " is back, set maintenance=stop for it.";
        String unarmed = staying.isEmpty() ? "" : model.unarmedWithRoom(model.capacity(view), staying, view);
        if (!unarmed.isEmpty()) {
            return CommandResult.refused(Refusal.NO_WATCHDOG.of(names + " cannot leave " + name, unarmed));
        } else if (outcome.breach().isPresent()) {
            Breach breach = outcome.breach().get();
            return CommandResult.refused(Refusal.BREAKS_TARGET.of(
                    breach.sentence("Without " + name) + " Bring other hosts back first, or " + remedy(breach)
                            + (staying.isEmpty()
                                    ? " To accept that for this once, " + Advice.BEGIN_ANYWAY.words() + "."
                                    : advice + " These VMs cannot move: " + names + ".")));
        } else if (!staying.isEmpty()) {
            return CommandResult.refused(Refusal.CANNOT_DRAIN.of(name, names) + advice);
        }
        return outcome.warning()
                .map(breach -> new CommandResult(CommandResult.Status.DONE, warning(breach, name)))
                .orElse(CommandResult.OK);
    }

    private static String remedy(Breach breach) {
        if (breach.kind() == Breach.Kind.RACK) {
            return "turn tolerate-rack off until this one is back.";
        }
        return breach.target() == 0 ? "shut VMs down." : "tolerate fewer failures until this one is back.";
    }

    private static String warning(Breach breach, String host) {
        return breach.kind() == Breach.Kind.HOST_FAILURES && breach.tolerated() <= 0
                ? "Until " + host
                        + " is back, the pool is unprotected: if another host fails, not all protected VMs can restart."
                : breach.sentence("Until " + host + " is back,");
    }

    /** A target that nobody has chosen must not keep a host from being serviced. */
    private Question question(int host, boolean anyway, RecoveryView view) {
        long others = HostSet.without(table.intent().draining() & view.liveset, host);
        Placing placement = model.withPreferences(view, false, Map.of());
        Optional<Targets> all = table.isHaEnabled() ? Optional.of(model.targets(view)) : Optional.empty();
        boolean isDefault = FirstTable.hasDefaultTarget(table.poolAttributes());
        Optional<Targets> chosen = isDefault
                ? all.filter(Targets::rack).map(set -> new Targets(0, true, set.unfit(), set.mostAtOnce()))
                : all;
        return new Question(
                evacuation.drain(placement, HostSet.with(others, host), view),
                evacuation.drain(placement, others, view),
                anyway ? Optional.empty() : chosen,
                anyway || isDefault ? all : Optional.empty());
    }
}
