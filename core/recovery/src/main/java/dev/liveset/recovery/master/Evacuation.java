package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.Words;
import dev.liveset.answers.Refusal;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.targets.Breach;
import dev.liveset.failover.targets.HostDrain;
import dev.liveset.failover.targets.Placing;
import dev.liveset.failover.targets.Targets;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Capabilities;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PlacementRules;
import dev.liveset.recovery.RecoveryActions;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Hold;
import dev.liveset.recovery.master.Planning.Stage;
import dev.liveset.recovery.settings.FirstTable;
import dev.liveset.recovery.support.WakeTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Moves VMs off hosts that are entering maintenance, about to reboot or degraded, and off a host that has lost the VM's
 * disk. Before maintenance, it checks whether the pool can spare the host. A VM that cannot move gets {@link Hold#CANNOT_MOVE} and is retried. Before a reboot,
 * {@link OrderedStops} stops it instead.
 */
final class Evacuation {
    /** How long a VM that is still starting may take to become movable. */
    private static final long SETTLE_NANOS = 10_000_000_000L;

    private static final long RETRY_PLACE_NANOS = 5_000_000_000L;
    private static final long RETRY_MOVE_NANOS = 60_000_000_000L;
    private static final long DEGRADED_NANOS = 15_000_000_000L;
    /** A UPS tells its hosts to shut down within about five seconds of each other. */
    private static final long GATHER_NANOS = 6_000_000_000L;

    /** A machine that is shutting down waits for 15 minutes, and its last VMs need some of them to stop. */
    private static final long REBOOT_MOVES_NANOS = 600_000_000_000L;

    private static final int NOWHERE = PlannerVm.NO_HOST;

    private record Question(HostDrain drain, HostDrain accepted, Optional<Targets> targets)
            implements Planning.Question<HostDrain.Outcome> {
        @Override
        public HostDrain.Outcome answer(FailoverPlanner planner) {
            return drain.check(accepted, targets, planner);
        }
    }

    /** What this master has tried for a VM. */
    private static final class Attempt {
        Permit source;
        long sinceNanos;
        /** The destination of the move that was ordered. */
        int to = NOWHERE;
        /** Whether live migration has failed everywhere, so that the VM is stopped and started instead. */
        boolean cold;

        long retryNanos;
        /** How many moves were ordered. A VM that keeps failing must not take every turn. */
        int orders;
    }

    private final RecoverySettings settings;
    private final Planning planning;
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    private final FailureRecords failures;
    private final PoolModel model;
    private final WakeTime wake;
    private final MovePacer pacer;
    private final Map<VmId, Attempt> attempts = new HashMap<>();
    /** During a pass: the table positions of the VMs that need a destination. */
    private final BitSet due = new BitSet();

    private final long[] degradedNanos = new long[HostSet.MAX_HOSTS];
    private final long[] rebootNanos = new long[HostSet.MAX_HOSTS];
    private long wereDegraded;
    private long wereRebooting;
    /** Until then, no VM leaves a rebooting host, because its destination may be about to shut down too. */
    private long gatheredNanos;

    Evacuation(
            RecoverySettings settings,
            Planning planning,
            MasterTable table,
            AssignmentFacts assignmentFacts,
            FailureRecords failures,
            PoolModel model,
            WakeTime wake) {
        this.failures = failures;
        this.settings = settings;
        this.planning = planning;
        this.table = table;
        this.assignmentFacts = assignmentFacts;
        this.model = model;
        this.wake = wake;
        pacer = new MovePacer(table, assignmentFacts, wake);
    }

    void clear() {
        wereDegraded = HostSet.EMPTY;
        wereRebooting = HostSet.EMPTY;
        attempts.clear();
    }

    /** Immediately retries the host's VMs that could not move, because the command for that host was repeated. */
    void tryAgain(int host) {
        attempts.values().removeIf(attempt -> attempt.source.host() == host);
        for (int place = 0; place < table.size(); place++) {
            VmRecord record = table.at(place);
            if (record.isAssignedTo(host)) {
                failures.of(record.vm()).forgetMoves();
                if (record.hold().isStuck()) {
                    table.put(record.withHold(Hold.NONE));
                }
            }
        }
    }

    void advance(RecoveryView view, RecoveryActions actions) {
        long hosts = table.intent().draining() & view.liveset | degraded(view);
        noteReboots(view);
        pacer.count(hosts, view);
        boolean isBusy = false;
        for (int place = next(0, hosts); place >= 0; place = next(place + 1, hosts)) {
            VmRecord record = table.at(place);
            // A failed attempt to leave a degraded host would delay the VM's rescue.
            boolean awaitsRescue = problem(record, view) == Claim.Problem.DISK_LOST;
            boolean mustGo =
                    isToGo(record, awaitsRescue ? hosts & table.intent().draining() : hosts, view)
                            || needsRescue(record, view);
            isBusy |= mustGo || record.move() != null;
            if (!mustGo) {
                if (record.move() == null) {
                    failures.of(record.vm()).forgetMoves();
                }
                if (record.hold() == Hold.CANNOT_MOVE
                        || record.hold() == Hold.RETURNED && !isToGo(record, wereDegraded, view)) {
                    table.put(record.withHold(Hold.NONE));
                }
            } else if (record.move() == null && record.hold() != Hold.RETURNED && isDue(record, view)) {
                due.set(place);
            }
        }
        if (!isBusy) {
            attempts.clear();
        }
        if (!due.isEmpty()) {
            HostDrain.Outcome outcome =
                    planning.ask(Stage.EVACUATION, due.hashCode(), () -> whereTo(hosts, view), view, actions);
            FailoverPlan plan = outcome == null ? null : outcome.plan();
            if (plan != null && allowsLastResorts(plan)) {
                wake.at(view.nowNanos);
            } else if (plan != null) {
                due.stream()
                        .boxed()
                        .sorted(Comparator.comparingInt(
                                place -> attempts.get(table.at(place).vm()).orders))
                        .forEach(place -> move(table.at(place), plan.hostOf(place), view));
            }
            due.clear();
        }
    }

    /** Plans again when another host announces a reboot, because it may have been the only destination. */
    private void noteReboots(RecoveryView view) {
        long rebooting = table.intent().rebooting();
        if (!HostSet.isSubset(rebooting, wereRebooting)) {
            gatheredNanos = view.nowNanos + GATHER_NANOS;
            attempts.values().forEach(attempt -> attempt.retryNanos = view.nowNanos);
        }
        for (long rest = rebooting & ~wereRebooting; rest != 0; rest &= rest - 1) {
            rebootNanos[HostSet.lowest(rest)] = view.nowNanos;
        }
        wereRebooting = rebooting;
    }

    /** If a VM is left behind, lets the VMs go where they have failed before. Returns whether to plan again. */
    private boolean allowsLastResorts(FailoverPlan plan) {
        boolean widens = false;
        if (due.stream().anyMatch(place -> plan.hostOf(place) == NOWHERE)) {
            for (int place = due.nextSetBit(0); place >= 0; place = due.nextSetBit(place + 1)) {
                widens |= failures.of(table.at(place).vm())
                        .allowLastResort(table.at(place).assignment());
            }
        }
        return widens;
    }

    /** Returns the next VM to look at, or -1. A settled VM matters only while a host is being evacuated. */
    private int next(int place, long hosts) {
        return hosts != HostSet.EMPTY && place < table.size() ? place : table.nextUnsettled(place);
    }

    /**
     * Returns the hosts that have been worse than another host for a while. A fault that hits all hosts, and its
     * repair, show on one host after the other, and must not move any VM.
     */
    private long degraded(RecoveryView view) {
        long now = table.isHaEnabled() ? model.degraded(view) : HostSet.EMPTY;
        long settled = HostSet.EMPTY;
        for (long rest = now; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (!HostSet.contains(wereDegraded, host)) {
                degradedNanos[host] = view.nowNanos;
            }
            if (view.nowNanos - degradedNanos[host] >= DEGRADED_NANOS) {
                settled = HostSet.with(settled, host);
            } else {
                wake.at(degradedNanos[host] + DEGRADED_NANOS);
            }
        }
        wereDegraded = now;
        return settled;
    }

    /** Whether the VM has been without its disk for too long, and would be restarted if its host were lost. */
    private boolean needsRescue(VmRecord record, RecoveryView view) {
        return problem(record, view) == Claim.Problem.DISK_LOST_TOO_LONG
                && table.isHaEnabled()
                && record.protection() != VmRecord.Protection.UNPROTECTED
                && isToGo(record, HostSet.of(record.assignment().host()), view);
    }

    private Claim.Problem problem(VmRecord record, RecoveryView view) {
        Claim claim = assignmentFacts.assignedClaim(record, view);
        return claim == null ? Claim.Problem.NONE : claim.problem();
    }

    /** Returns the members that check a VM's disks before they accept it. An earlier release would not. */
    private long rescuers(RecoveryView view) {
        return assignmentFacts.members(
                view.liveset, host -> Capabilities.of(host).checksDisks(), view);
    }

    /** Whether the VM is on one of the given hosts and is not being stopped anyway. */
    private boolean isToGo(VmRecord record, long hosts, RecoveryView view) {
        Permit given = record.assignment();
        return given != null
                && HostSet.contains(hosts, given.host())
                && record.isToRunNow()
                && !record.hold().isOff()
                && !assignmentFacts.isEnded(record.vm(), given, view);
    }

    /** Whether to look for a destination for a VM that is not being moved. Also records a failed move. */
    private boolean isDue(VmRecord record, RecoveryView view) {
        Attempt attempt = attempts.get(record.vm());
        if (attempt == null || !attempt.source.equals(record.assignment())) {
            attempt = new Attempt();
            attempt.source = record.assignment();
            attempt.sinceNanos = view.nowNanos;
            attempt.retryNanos = view.nowNanos;
            attempts.put(record.vm(), attempt);
        }
        if (attempt.to != NOWHERE && model.isTarget(attempt.to, view)) {
            failures.open(record.vm()).onFailedMove(attempt.to, view.nowNanos);
        }
        attempt.to = NOWHERE;
        if (awaitsTurn(record, attempt, view)) {
            attempt.sinceNanos = view.nowNanos;
            limitWaitForReboot(record, view);
            return false;
        }
        if (!assignmentFacts.isMovable(record, view)) {
            if (view.nowNanos - attempt.sinceNanos >= SETTLE_NANOS) {
                stays(record);
            } else {
                wake.at(attempt.sinceNanos + SETTLE_NANOS);
            }
            return false;
        }
        if (view.nowNanos - attempt.retryNanos < 0) {
            wake.at(attempt.retryNanos);
            return false;
        }
        if (needsRescue(record, view)) {
            failures.of(record.vm()).renew(true, view.nowNanos, wake);
        }
        return true;
    }

    private void limitWaitForReboot(VmRecord record, RecoveryView view) {
        int source = record.assignment().host();
        if (!table.intent().isRebooting(source)) {
            return;
        }
        if (view.nowNanos - rebootNanos[source] >= REBOOT_MOVES_NANOS) {
            stays(record);
        } else {
            wake.at(rebootNanos[source] + REBOOT_MOVES_NANOS);
        }
    }

    /** A rescue cannot wait. Neither can a shutdown before a reboot, which needs no link. */
    private boolean awaitsTurn(VmRecord record, Attempt attempt, RecoveryView view) {
        int source = record.assignment().host();
        boolean isCold = attempt.cold || !settings.movesRunningVms();
        return !pacer.hasTurn(source)
                && !needsRescue(record, view)
                && !(isCold && table.intent().isRebooting(source));
    }

    private void move(VmRecord record, int to, RecoveryView view) {
        Attempt attempt = attempts.get(record.vm());
        FailureRecord known = failures.of(record.vm());
        if (to == NOWHERE && known.failedMoves() != 0 && !attempt.cold && allowsColdMoves(record)) {
            attempt.cold = true;
            known.forgetMoves();
            wake.at(view.nowNanos);
        } else if (to == NOWHERE) {
            // Rounded so that waiting VMs share one run of the planner.
            long again = view.nowNanos + (known.failedMoves() == 0 ? RETRY_PLACE_NANOS : RETRY_MOVE_NANOS);
            attempt.retryNanos = again - Math.floorMod(again, RETRY_PLACE_NANOS);
            known.forgetMoves();
            attempt.cold = false;
            wake.at(attempt.retryNanos);
            stays(record);
        } else if (table.intent().isRebooting(record.assignment().host()) && view.nowNanos - gatheredNanos < 0) {
            attempt.retryNanos = gatheredNanos;
            wake.at(gatheredNanos);
        } else if (awaitsTurn(record, attempt, view)) {
            if (record.hold() == Hold.CANNOT_MOVE && attempt.orders == 0) {
                table.put(record.withHold(Hold.NONE));
            }
        } else {
            pacer.takeTurn(record.assignment().host());
            attempt.orders++;
            attempt.to = to;
            Hold hold = needsRescue(record, view) ? Hold.RESCUE : attempt.cold ? Hold.COLD_MOVE : Hold.NONE;
            table.put(record.withHold(hold).withMove(table.permit(to, view.incarnation[to])));
        }
    }

    private boolean allowsColdMoves(VmRecord record) {
        return table.hostAttributes(record.assignment().host()).isSet(Attribute.COLD_MOVES);
    }

    private void stays(VmRecord record) {
        if (record.hold() != Hold.CANNOT_MOVE) {
            table.put(record.withHold(Hold.CANNOT_MOVE));
        }
    }

    private HostDrain drain(Placing placement, long hosts, RecoveryView view) {
        List<HostDrain.Leaver> leavers = new ArrayList<>();
        for (int place = 0; place < table.size(); place++) {
            VmRecord record = table.at(place);
            boolean isRescued = due.get(place) && needsRescue(record, view);
            if (isRescued || record.move() == null && isToGo(record, hosts, view)) {
                PlannerVm vm = placement.pool().vm(place);
                long failed = avoided(place, isRescued, view);
                if (isRescued) {
                    vm = vm.on(NOWHERE);
                    failed |=
                            ~HostSet.without(rescuers(view), record.assignment().host());
                }
                leavers.add(new HostDrain.Leaver(
                        place,
                        failed == 0 ? vm : vm.allowedOn(PlacementRules.fitHosts(record) & ~failed),
                        record.protection() == VmRecord.Protection.RESTART));
            }
        }
        return new HostDrain(placement, hosts, leavers);
    }

    private long avoided(int place, boolean isRescued, RecoveryView view) {
        VmRecord record = table.at(place);
        FailureRecord known = failures.of(record.vm());
        long hosts = known.failedMoves() | (due.get(place) ? known.lastResorts(record.assignment()) : HostSet.EMPTY);
        if (isRescued) {
            return hosts | known.barredForRestart();
        }
        boolean isOrdered =
                !due.get(place) || table.intent().isDraining(record.assignment().host());
        return isOrdered ? hosts : hosts | known.barredWhileWorking(view.nowNanos);
    }

    private Question whereTo(long hosts, RecoveryView view) {
        HostDrain drain = drain(model.withPreferences(view, true, Map.of()), hosts, view);
        return new Question(drain, drain, Optional.empty());
    }

    private Question canSpare(int host, RecoveryView view) {
        long others = HostSet.without(table.intent().draining() & view.liveset, host);
        Placing placement = model.withPreferences(view, false, Map.of());
        return new Question(
                drain(placement, HostSet.with(others, host), view),
                drain(placement, others, view),
                table.isHaEnabled()
                        ? Optional.of(targetsFor(view.liveset & ~HostSet.with(others, host), view))
                        : Optional.empty());
    }

    /** A target that nobody has chosen must not keep one of two hosts from ever being serviced. */
    private Targets targetsFor(long remaining, RecoveryView view) {
        Targets all = model.targets(view);
        return FirstTable.hasDefaultTarget(table.poolAttributes())
                ? new Targets(FirstTable.defaultTarget(remaining), all.rack(), all.unfit(), all.mostAtOnce())
                : all;
    }

    /**
     * Returns why the pool cannot spare this host in addition to those already draining, or null if it can. The result
     * does not count if {@link Planning#hasPassStopped}.
     */
    String refusal(int host, RecoveryView view, RecoveryActions actions) {
        if (!HostSet.contains(view.liveset & ~table.intent().maintenance(), host)) {
            return null;
        }
        HostDrain.Outcome outcome = planning.ask(Stage.COMMANDS, host, () -> canSpare(host, view), view, actions);
        if (outcome == null) {
            return "The planner has not answered yet.";
        }
        PlannerPool pool = model.capacity(view);
        List<PlannerVm> staying = new ArrayList<>();
        for (int place = 0; place < table.size(); place++) {
            VmRecord record = table.at(place);
            if (record.move() == null
                    && isToGo(record, HostSet.of(host), view)
                    && outcome.plan().hostOf(place) == NOWHERE) {
                staying.add(pool.vm(place));
            }
        }
        String name = settings.name(host);
        String names = staying.isEmpty()
                ? ""
                : Words.few(staying.stream().map(PlannerVm::name).toList());
        String unarmed = model.unarmedWithRoom(pool, staying, view);
        if (!unarmed.isEmpty()) {
            return Refusal.NO_WATCHDOG.of(names + " cannot leave " + name, unarmed);
        } else if (outcome.breach().isPresent()) {
            Breach breach = outcome.breach().get();
            return Refusal.BREAKS_TARGET.of(breach.sentence("Without " + name)
                    + " Bring other hosts back first, or "
                    + (breach.kind() == Breach.Kind.RACK
                            ? "turn tolerate-rack off until this one is back."
                            : breach.target() == 0
                                    ? "shut VMs down."
                                    : "tolerate fewer failures until this one is back."));
        }
        return staying.isEmpty() ? null : Refusal.CANNOT_DRAIN.of(name, names);
    }
}
