package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.LivesetException;
import dev.liveset.Reason;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.targets.Homecoming;
import dev.liveset.failover.targets.HostDrain;
import dev.liveset.failover.targets.Placing;
import dev.liveset.failover.targets.Targets;
import dev.liveset.member.MaintenanceOptions;
import dev.liveset.member.MaintenancePlan;
import dev.liveset.member.MaintenancePlan.Action;
import dev.liveset.member.MaintenancePlan.Step;
import dev.liveset.member.VmView;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.VmMobility;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.drain.Destinations;
import dev.liveset.recovery.drain.DrainCheck;
import dev.liveset.recovery.drain.Evacuee;
import dev.liveset.recovery.drain.Holdup;
import dev.liveset.recovery.moves.MobilityNote;
import dev.liveset.recovery.moves.MoveStage;
import dev.liveset.recovery.moves.Moves;
import dev.liveset.recovery.moves.Uplinks;
import dev.liveset.recovery.table.PlacementRules;
import dev.liveset.recovery.table.PoolTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Plays maintenances on a copy of a view's layout, with the master's own rules: {@link Evacuee}, {@link DrainCheck} and
 * {@link Homecoming}. Pure.
 */
public final class MaintenanceForecast {
    private static final int NOWHERE = PlannerVm.NO_HOST;
    private static final int REASON_BYTES = 400;

    private final SeenPool view;
    private final PoolPicture picture;
    private final PoolTable table;
    private final Uplinks uplinks;
    private final SearchingPlanner planner = new SearchingPlanner();

    /** The home of each VM that is away from it, by the VM's index. */
    private final SortedMap<Integer, Integer> homes = new TreeMap<>();

    /** The VMs that run on their hosts in {@link #layout}, or will by then. */
    private final BitSet running = new BitSet();

    private PlannerPool layout;

    /** The hosts that are being emptied, or are out of the pool on purpose. */
    private long takenOut;

    /** The hosts whose planned maintenance may cut the power of a paused guest. */
    private List<Integer> forced = List.of();

    /** Starts from the layout that the moves under way will leave. */
    public MaintenanceForecast(SeenPool view) {
        this.view = view;
        picture = view.picture();
        table = picture.table();
        uplinks = new Uplinks(table::hostAttributes);
        takenOut = picture.intent().draining() | picture.status().excluded();
        PlannerPool.Builder after = picture.forMoves().toBuilder();
        for (SeenVm vm : view.seenVms()) {
            VmRecord record = vm.record();
            PlannerVm planned = picture.planned().vm(vm.index());
            int to = MoveStage.of(record).hasPermit() ? record.move().host() : Moves.queuedDestination(record);
            if (to >= 0 && planned.host() != NOWHERE && picture.isIn(to)) {
                after.set(vm.index(), planned.on(to));
            }
            running.set(vm.index(), record.isToRunNow() && planned.host() != NOWHERE);
            if (picture.returnsVms()
                    && picture.hosts().contains(Moves.home(record))
                    && !Moves.isReturnGivenUp(record)
                    && !HostSet.contains(
                            uplinks.worseThan(planned.host(), Uplinks.networksOf(record)), Moves.home(record))) {
                homes.put(vm.index(), Moves.home(record));
            }
        }
        layout = after.build();
    }

    /** Plans each host in turn. One that cannot be emptied is left as it is. */
    public static List<MaintenancePlan> of(SeenPool view, List<Integer> hosts, MaintenanceOptions options) {
        if (view.isStale() || !view.picture().hasDisk() || !view.picture().isSettled()) {
            throw LivesetException.refused(
                    Reason.BUSY,
                    "A maintenance cannot be planned now. "
                            + view.whyStale().orElse("The pool is handling a failure; try again in a moment."),
                    null);
        }
        MaintenanceForecast forecast = new MaintenanceForecast(view);
        forecast.forced = options.force() ? hosts : List.of();
        return forecast.inTurn(hosts, options.anyway());
    }

    private List<MaintenancePlan> inTurn(List<Integer> hosts, boolean anyway) {
        List<MaintenancePlan> plans = new ArrayList<>();
        for (int turn = 0; turn < hosts.size(); turn++) {
            int host = hosts.get(turn);
            long others = HostSet.without(takenOut & picture.status().liveset(), host);
            DrainCheck check = DrainCheck.of(
                    drain(HostSet.with(others, host)),
                    drain(others),
                    // The master does not check a host that is out, or whose maintenance it has accepted.
                    table.haEnabled() && layout.host(host).alive() && !isInMaintenance(host)
                            ? Optional.of(targets())
                            : Optional.empty(),
                    table.poolAttributes(),
                    PlacementRules.missing(
                            picture.pool().countedHosts(), picture.status().liveset(), picture.intent()),
                    anyway);
            HostDrain.Outcome outcome = check.answer(planner);
            MaintenancePlan plan = describe(host, check.drain(), outcome, turn == 0);
            plans.add(plan);
            if (turn + 1 < hosts.size() && plan.verdict().status() == CommandResult.Status.DONE) {
                empty(check.drain(), outcome.plan());
                bringBack(host);
            }
        }
        return plans;
    }

    /** Returns where the VMs go that must leave the hosts that are being emptied now. */
    FailoverPlan presentDrain() {
        return drain(takenOut & picture.status().liveset()).plan(planner);
    }

    /** Returns a space and a sentence for each of the first VMs, for which no other host was found. */
    public String whyNoPlace(int host, List<VmRecord> vms) {
        FailoverPlan plan = drain(HostSet.of(host)).plan(planner);
        List<Holdup> all = vms.stream()
                .flatMap(record -> view.seenVm(record.vm().uuid()).stream())
                .map(vm -> new Holdup(
                        vm.name(), destinations().whyNoPlace(evacuee(vm, host), vm.index(), plan), List.of()))
                .toList();
        return Holdup.reasons(all, REASON_BYTES);
    }

    public Destinations destinations() {
        return new Destinations(
                layout, picture.pool().countedHosts(), takenOut, table::hostAttributes, picture::manifest);
    }

    Evacuee evacuee(SeenVm vm, int host) {
        return new Evacuee(
                vm.record(),
                destinations().source(host),
                Evacuee.isPaused(vm.claim()) && !forced.contains(host),
                vm.claim() == null
                        ? VmMobility.FREE
                        : MobilityNote.of(vm.record(), vm.claim().permit()),
                picture.movesRunningVms(),
                uplinks.worseThan(host, Uplinks.networksOf(vm.record())));
    }

    private boolean isInMaintenance(int host) {
        return HostSet.contains(takenOut, host) && picture.intent().isInMaintenance(host);
    }

    Targets targets() {
        return new Targets(
                table.haEnabled() ? table.hostFailuresToTolerate() : 0,
                table.haEnabled() && table.poolAttributes().isSet(Attribute.TOLERATE_RACK),
                PlacementRules.unfit(table.vms(), picture.status().liveset()),
                picture.mostAtOnce());
    }

    private HostDrain drain(long hosts) {
        List<VmPreference> preferences = new ArrayList<>();
        List<HostDrain.Leaver> leavers = new ArrayList<>();
        for (SeenVm vm : view.seenVms()) {
            PlannerVm planned = layout.vm(vm.index());
            VmPreference own = PlacementRules.preference(vm.record());
            preferences.add(
                    new VmPreference(own.hosts(), own.together(), homes.getOrDefault(vm.index(), planned.host())));
            if (running.get(vm.index()) && HostSet.contains(hosts, planned.host())) {
                leavers.add(evacuee(vm, planned.host()).leaver(vm.index(), planned, HostSet.EMPTY));
            }
        }
        int target = table.haEnabled() ? table.hostFailuresToTolerate() : 0;
        return new HostDrain(new Placing(layout, preferences, target), hosts, leavers);
    }

    /** @param isNext whether the host's turn is now, so that it still has the VMs that are leaving it already */
    private MaintenancePlan describe(int host, HostDrain drain, HostDrain.Outcome outcome, boolean isNext) {
        List<Step> steps = new ArrayList<>();
        List<Holdup> inTheWay = new ArrayList<>();
        for (SeenVm vm : view.seenVms()) {
            int planned = layout.vm(vm.index()).host();
            boolean isLeaver = running.get(vm.index()) && planned == host;
            Optional<Holdup> holdup = vm.hostIndex() == host ? outOfControl(vm) : Optional.empty();
            if (holdup.isEmpty() && isLeaver) {
                holdup = unableToLeave(vm, host, outcome.plan());
            }
            if (holdup.isPresent()) {
                inTheWay.add(holdup.get());
                steps.add(step(vm, Action.IN_THE_WAY, NOWHERE, holdup.get().why()));
            } else if (isLeaver) {
                steps.add(leaving(vm, evacuee(vm, host), outcome.plan().hostOf(vm.index())));
            } else if (isNext && vm.hostIndex() == host) {
                steps.add(
                        running.get(vm.index())
                                ? step(
                                        vm,
                                        Action.WAIT,
                                        planned,
                                        "it is on its way to " + picture.name(planned) + " already")
                                : step(vm, Action.WAIT, NOWHERE, "it is shutting down"));
            }
        }
        List<VmRecord> homeless = outcome.staying().stream()
                .filter(leaver -> leaver.vm().host() == host && !picture.acceptsUnarmed())
                .map(leaver -> table.vms().get(leaver.place()))
                .toList();
        String unarmed =
                String.join(", ", new Placements(picture, drain.placement().pool()).unarmedWithRoom(homeless));
        return new MaintenancePlan(
                picture.pool().idOf(host).uuid(),
                DrainCheck.verdict(outcome, picture.name(host), inTheWay, unarmed),
                steps);
    }

    /** Finds a VM that the pool can neither move nor stop, whatever its settings. */
    static Optional<Holdup> outOfControl(SeenVm vm) {
        if (vm.isUp() && !vm.record().desiredRunning() && vm.claim().permit().epoch() == 0) {
            return Optional.of(new Holdup(
                    vm.name(),
                    "it was started outside the pool's control",
                    List.of("To let the pool move such a VM, start it through the pool, which adopts it.")));
        }
        return vm.state() == VmView.State.UNKNOWN && !MoveStage.of(vm.record()).hasPermit()
                ? Optional.of(new Holdup(
                        vm.name(),
                        "its state is unknown",
                        vm.whyNotRunning().stream()
                                .map(why -> why.message() + " " + why.advice())
                                .toList()))
                : Optional.empty();
    }

    private Optional<Holdup> unableToLeave(SeenVm vm, int host, FailoverPlan plan) {
        Evacuee evacuee = evacuee(vm, host);
        return evacuee.mayStop() || evacuee.canGo() && plan.hostOf(vm.index()) != NOWHERE
                ? Optional.empty()
                : Optional.of(destinations().holdup(evacuee, vm.index(), plan));
    }

    private Step leaving(SeenVm vm, Evacuee evacuee, int to) {
        Action action = to == NOWHERE ? Action.STOP : evacuee.canMigrate() ? Action.MIGRATE : Action.RESTART;
        if (evacuee.isBusy()) {
            String next = switch (action) {
                case STOP -> "is shut down";
                case RESTART -> "restarts on " + picture.name(to);
                default -> "migrates to " + picture.name(to);
            };
            String why = evacuee.mobility().busyWith() + "; after that, it " + next;
            return new Step(vm.id(), Action.WAIT, idOf(to), why, action == Action.RESTART);
        }
        String why = switch (action) {
            case STOP ->
                "it has maintenance=stop, and "
                        + (evacuee.canMigrate() ? "no other host can take it" : evacuee.whyNoMigration())
                        + (evacuee.isSourceCordoned() ? "; it starts there only once that host is uncordoned" : "");
            case RESTART -> evacuee.whyNoMigration();
            default -> ifMigrationFails(evacuee);
        };
        return step(vm, action, to, why);
    }

    private static String ifMigrationFails(Evacuee evacuee) {
        if (evacuee.mayRestart()) {
            return "if that fails, it is restarted";
        }
        return evacuee.mayStop() ? "if that fails, it is shut down" : "";
    }

    private Step step(SeenVm vm, Action action, int to, String why) {
        return new Step(vm.id(), action, idOf(to), why, action == Action.RESTART);
    }

    private UUID idOf(int host) {
        return host == NOWHERE ? null : picture.pool().idOf(host).uuid();
    }

    /** A VM that is stopped keeps its place, because it starts there before the next host's turn. */
    private void empty(HostDrain drain, FailoverPlan plan) {
        PlannerPool.Builder after = layout.toBuilder();
        for (HostDrain.Leaver leaver : drain.leavers()) {
            int place = leaver.place();
            int from = layout.vm(place).host();
            if (plan.hostOf(place) != NOWHERE) {
                after.set(place, layout.vm(place).on(plan.hostOf(place)));
                if (!evacuee(view.seenVms().get(place), from).canMigrate()) {
                    homes.remove(place);
                } else if (picture.returnsVms()) {
                    homes.putIfAbsent(place, from);
                }
            }
        }
        layout = after.build();
    }

    private void bringBack(int host) {
        PlannerPool.Builder after = layout.toBuilder();
        if (HostSet.contains(takenOut, host) || !layout.host(host).alive()) {
            after.set(host, layout.host(host).alive(true).enabled(!picture.isCordoned(host)));
        }
        takenOut = HostSet.without(takenOut, host);
        for (SeenVm vm : view.seenVms()) {
            if (table.waitsForItsHost(vm.record()) && vm.record().isAssignedTo(host)) {
                running.set(vm.index());
                after.set(vm.index(), layout.vm(vm.index()).on(host).with(protection(vm)));
            }
        }
        layout = after.build();
        // Each round brings a VM home, or makes room for one.
        int rounds = 2 * homes.size();
        while (rounds >= 0 && returnSome()) {
            rounds--;
        }
    }

    private static Protection protection(SeenVm vm) {
        return switch (vm.protection()) {
            case RESTART -> Protection.PROTECTED;
            case BEST_EFFORT -> Protection.BEST_EFFORT;
            case UNPROTECTED -> Protection.UNPROTECTED;
        };
    }

    private boolean returnSome() {
        homes.entrySet()
                .removeIf(away -> layout.host(away.getValue()).enabled()
                        && (layout.vm(away.getKey()).host() == away.getValue()
                                || Moves.belongsElsewhere(table.vms().get(away.getKey()), away.getValue())));
        SortedMap<Integer, Integer> due = new TreeMap<>(homes);
        due.entrySet()
                .removeIf(away -> !running.get(away.getKey())
                        || !layout.host(away.getValue()).enabled());
        List<Homecoming.Move> moves = new Homecoming(layout, due, targets()).plan(planner);
        PlannerPool.Builder after = layout.toBuilder();
        moves.forEach(move -> after.set(move.vm(), layout.vm(move.vm()).on(move.to())));
        layout = after.build();
        return !moves.isEmpty();
    }
}
