package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.targets.Homecoming;
import dev.liveset.member.HostView;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.Problem.Code;
import dev.liveset.member.VmView;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.Moves;
import dev.liveset.recovery.settings.FirstTable;
import dev.liveset.recovery.table.FirstInOrder;
import dev.liveset.recovery.table.PlacementRules;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Tells planned work that goes as ordered from trouble. What only follows from such work is listed, but pages nobody
 * (MONITORING.md, "Planned work"). The view must be that of a host that is online. Pure.
 */
final class PlannedWork {
    static final long LONGEST_ABSENCE_MILLIS = TimeUnit.HOURS.toMillis(1);
    static final long LONGEST_BOOT_MILLIS = TimeUnit.MINUTES.toMillis(15);
    private static final long LONGEST_JOIN_MILLIS = TimeUnit.MINUTES.toMillis(5);
    private static final long LONGEST_ASSIGNMENT_MILLIS = TimeUnit.MINUTES.toMillis(1);
    private static final long LONGEST_ELECTION_MILLIS = TimeUnit.MINUTES.toMillis(1);

    /** A VM that is down for one of these reasons may only lack a host that is away. */
    private static final Set<Code> WITHOUT_PLACE =
            Set.of(Code.VM_NEEDS_ABSENT_HOST, Code.VM_NO_ROOM, Code.VM_NO_ALLOWED_HOST, Code.VM_ANTI_AFFINITY);

    /** Whether a host is where it should be. */
    enum Presence {
        /** In the liveset, and staying there. */
        PRESENT,
        /** Leaving, out or coming back, as ordered. */
        AWAY,
        /** Out as ordered, but for an hour or more. */
        OVERDUE,
        /** Out without an order, or failed while it was leaving. */
        FAILED
    }

    private final SeenPool view;
    private final PoolPicture picture;
    private final Observations.Snapshot seen;
    private final Presence[] presences = new Presence[HostSet.MAX_HOSTS];
    private final List<SeenHost> away;

    /** The VMs that are not up yet, or have a delay. */
    private final FirstInOrder delaying = new FirstInOrder();

    PlannedWork(SeenPool view, Observations.Snapshot seen) {
        this.view = view;
        this.seen = seen;
        picture = view.picture();
        view.seenHosts().forEach(host -> presences[host.index()] = judge(host));
        away = view.seenHosts().stream()
                .filter(host -> of(host) == Presence.AWAY)
                .toList();
        view.seenVms().stream()
                .filter(vm -> vm.shouldRun() && (!vm.isUp() || vm.record().startDelayMillis() > 0))
                .forEach(vm -> delaying.add(vm.record()));
    }

    Presence of(SeenHost host) {
        return presences[host.index()];
    }

    private Presence judge(SeenHost host) {
        Observations.Host known = seen.of(host);
        if (host.isLive()) {
            return host.isTakenOut() ? Presence.AWAY : Presence.PRESENT;
        } else if (known.hasFailedLeaving()) {
            return Presence.FAILED;
        } else if (host.isTakenOut() || host.state() == HostView.State.SUSPENDED) {
            return isOverdue(host) ? Presence.OVERDUE : Presence.AWAY;
        }
        return known.isExpected() || known.isJoining() && departure(host).isPresent() ? Presence.AWAY : Presence.FAILED;
    }

    /** After a night without power, the hosts that were shut down with the pool get time to boot. */
    private boolean isOverdue(SeenHost host) {
        long poolUpSince = view.seenHosts().stream()
                .filter(SeenHost::isLive)
                .mapToLong(live -> last("host " + live.id(), JournalEvent.Type.HOST_JOINED)
                        .map(JournalEntry::millis)
                        .orElse(seen.of(live).sinceMillis()))
                .min()
                .orElse(0);
        boolean mayBeBooting = !host.isInMaintenance()
                && seen.nowMillis() - poolUpSince < LONGEST_BOOT_MILLIS
                && !isOpen(Finding.of(Code.HOST_OVERDUE, "", "").about(host.config()));
        return !mayBeBooting && seen.nowMillis() - leftMillis(host) >= LONGEST_ABSENCE_MILLIS;
    }

    /** Returns when a host that is out as ordered has left. The journal's time outlasts this process. */
    long leftMillis(SeenHost host) {
        return departure(host).map(JournalEntry::millis).orElse(seen.of(host).sinceMillis());
    }

    private Optional<JournalEntry> departure(SeenHost host) {
        return last("host " + host.id(), JournalEvent.Type.HOST_LEFT, JournalEvent.Type.HOST_MAINTENANCE);
    }

    /** Returns the journal's last word on a topic, if it has one of these types. */
    private Optional<JournalEntry> last(String topic, JournalEvent.Type... types) {
        return Optional.ofNullable(seen.past().states().get(topic))
                .filter(state -> List.of(types).contains(state.type()));
    }

    /** Marks a dated problem if it only follows from planned work. An alert that was raised stays one to its end. */
    Problem mark(Problem problem) {
        return explains(problem) && !isOpen(problem) ? ((Finding) problem).asPlanned() : problem;
    }

    private boolean isOpen(Problem problem) {
        return seen.past().states().containsKey(StoredEvent.topic(problem, view.observer()));
    }

    private boolean explains(Problem problem) {
        boolean isOfAwayHost =
                problem.host().flatMap(view::seenHost).filter(away::contains).isPresent();
        return switch (problem.code()) {
            case HOST_SUSPENDED -> isOfAwayHost;
            case HOST_JOINING -> isOfAwayHost && ageMillis(problem) < LONGEST_JOIN_MILLIS;
            // A VM ran on while its host was suspended, and that host is coming back.
            case VM_STATE_UNKNOWN ->
                isOfAwayHost
                        && !problem.host().flatMap(view::seenHost).orElseThrow().isLive()
                        && ageMillis(problem) < LONGEST_JOIN_MILLIS;
            case NO_MASTER -> explainsElection() && ageMillis(problem) < LONGEST_ELECTION_MILLIS;
            case OVERCOMMITTED -> explainsShortfall();
            // The risk is there whenever a host is out. One that is overdue has an alert of its own.
            case OUTAGE_NOT_TOLERATED ->
                view.seenHosts().stream()
                        .allMatch(host -> of(host) != Presence.FAILED || host.state() == HostView.State.JOINING);
            default ->
                problem.vm()
                        .flatMap(view::seenVm)
                        .filter(vm -> ageMillis(problem) < patienceMillis(vm, problem.code()))
                        .isPresent();
        };
    }

    private long ageMillis(Problem problem) {
        return Math.max(
                0, seen.nowMillis() - problem.since().map(Instant::toEpochMilli).orElse(seen.nowMillis()));
    }

    /** While every host works, a master has stepped down itself: to leave, for an upgrade, or for a change of the pool. */
    private boolean explainsElection() {
        return (view.hasStatefileAccess() || seen.awaitsFirstRead(picture.status()))
                && view.seenHosts().stream()
                        .noneMatch(
                                host -> of(host) == Presence.FAILED || host.state() == HostView.State.NOT_RESPONDING);
    }

    /** Whether the pool misses a target that nobody has chosen, and only until the work is done. */
    private boolean explainsShortfall() {
        if (!FirstTable.hasDefaultTarget(picture.table().poolAttributes())) {
            return false;
        }
        PlannerPool now = picture.forMoves();
        PlannerPool.Builder back = now.toBuilder();
        List<SeenVm> migrating = view.seenVms().stream()
                .filter(vm -> vm.state() == VmView.State.MIGRATING)
                .toList();
        // Such a VM takes memory on two hosts, and may be making room. It explains no shortfall that remains without
        // it.
        migrating.forEach(vm ->
                back.set(vm.index(), now.vm(vm.index()).on(PlannerVm.NO_HOST).with(Protection.UNPROTECTED)));
        for (SeenHost host : away) {
            if (picture.memoryMib(host.index()) <= 0) {
                return true; // It does not say how much it will offer.
            }
            back.set(host.index(), now.host(host.index()).alive(true).enabled(!host.isCordoned()));
        }
        SearchingPlanner planner = new SearchingPlanner();
        PlannerPool whole = back.build();
        List<Homecoming.Move> returns = returnsIn(whole, planner);
        returns.forEach(move -> back.set(move.vm(), whole.vm(move.vm()).on(move.to())));
        return !(away.isEmpty() && migrating.isEmpty() && returns.isEmpty())
                && planner.toleratedHostFailures(back.build()) >= view.failuresToTolerate();
    }

    /** Plans the migrations back to the hosts that are away, or have returned within the hour. */
    private List<Homecoming.Move> returnsIn(PlannerPool pool, SearchingPlanner planner) {
        SortedMap<Integer, Integer> homes = new TreeMap<>();
        for (SeenVm vm : view.seenVms()) {
            int home = Moves.home(vm.record());
            boolean isAwaited = home >= 0
                    && view.hostAt(home)
                            .filter(host -> away.contains(host)
                                    || seen.nowMillis() - seen.of(host).sinceMillis() < LONGEST_ABSENCE_MILLIS)
                            .isPresent();
            int host = pool.vm(vm.index()).host();
            if (isAwaited && picture.returnsVms() && host >= 0 && host != home && !Moves.isReturnGivenUp(vm.record())) {
                homes.put(vm.index(), home);
            }
        }
        return new Homecoming(pool, homes, new MaintenanceForecast(view).targets()).plan(planner);
    }

    /** Returns for how long planned work explains that a VM is down for this reason. */
    private long patienceMillis(SeenVm vm, Code reason) {
        boolean isWaiting = reason == Code.VM_WAITING;
        if (!(isWaiting || WITHOUT_PLACE.contains(reason)) || !isOrderedToStart(vm)) {
            return 0;
        } else if (isWaiting && delaying.before(vm.record()) != null) {
            return LONGEST_ABSENCE_MILLIS;
        } else if (vm.record().hold() == VmRecord.Hold.RESUME && !away.isEmpty()) {
            return vm.protection() == VmRecord.Protection.RESTART ? LONGEST_BOOT_MILLIS : LONGEST_ABSENCE_MILLIS;
        }
        return isWaiting ? LONGEST_ASSIGNMENT_MILLIS : 0;
    }

    /** Whether a VM that should run is down because of an order, and not because it or its host has failed. */
    private boolean isOrderedToStart(SeenVm vm) {
        String topic = "vm " + vm.id();
        VmRecord.Hold hold = vm.record().hold();
        if (!vm.shouldRun() || last(topic, JournalEvent.Type.VM_LOST).isPresent()) {
            return false;
        }
        return hold == VmRecord.Hold.RESUME
                || hold == VmRecord.Hold.MOVING
                || hold == VmRecord.Hold.COLD_MOVE
                || last(topic, JournalEvent.Type.VM_STOPPED, JournalEvent.Type.VM_ADDED)
                        .isPresent()
                || PlacementRules.isNewcomer(vm.record())
                        && last(topic, JournalEvent.Type.VM_DOWN).isEmpty();
    }

    /** Whether a VM that should run is not known to do so only because of planned work. */
    boolean explains(SeenVm vm) {
        return vm.whyNotRunning()
                .map(why -> why.code() == Code.VM_ON_SUSPENDED_HOST
                        ? vm.host().filter(away::contains).isPresent()
                        : mark(why).isPlanned())
                .orElseGet(() -> isOrderedToStart(vm));
    }

    /** Returns how many hosts are out of the liveset as ordered, and are not overdue. */
    long hostsOut() {
        return away.stream().filter(host -> !host.isLive()).count();
    }
}
