package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.targets.Occupancy;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmRecord.Hold;
import dev.liveset.recovery.regions.VmNote;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Decides when each move begins, whoever wants it (RECOVERY.md, "The order of moves and starts"). Live migrations share
 * their hosts' links, so only a few leave or reach a host at a time. A move that waits keeps its room.
 *
 * <p>The pool's own moves wait here, where they can still be planned again. A command's move must outlast this master,
 * so it waits as a note in the table. Neither has a permit, because a claim of the destination would hold up the VM's
 * restart. The pace is counted from the table and the claims.
 */
final class MoveScheduler {
    /** Why the pool wants a move. */
    enum Cause {
        EVACUATION,
        /** A return, a failback or a move to a working uplink. It gives way to an evacuation. */
        RETURN
    }

    /** @param vm the record as it was when the move was planned */
    private record Request(VmRecord vm, int to, Hold hold, Cause cause, long earliestNanos) {
        int from() {
            return vm.assignment().host();
        }
    }

    /** The live migrations that leave and reach each host. */
    private final class Links {
        private final int[] leaving = new int[HostSet.MAX_HOSTS];
        private final int[] arriving = new int[HostSet.MAX_HOSTS];

        void clear() {
            Arrays.fill(leaving, 0);
            Arrays.fill(arriving, 0);
        }

        void add(int from, int to) {
            leaving[from]++;
            arriving[to]++;
        }

        boolean hasTurn(int from, int to) {
            return leaving[from] < limit && arriving[to] < limit;
        }
    }

    private final RecoverySettings settings;
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    private final PoolModel model;
    private final WakeTime wake;
    private final List<Request> waiting = new ArrayList<>();

    /** The VMs in {@link #waiting}. */
    private final Set<VmId> reserved = new HashSet<>();

    /** The permits of the requests that were granted, until their causes have seen the end of those moves. */
    private final Map<VmId, Permit> granted = new HashMap<>();

    private final Links ordered = new Links();
    private int limit;

    /** The hosts on which a move is about to make room. */
    private long sources;

    MoveScheduler(
            RecoverySettings settings,
            MasterTable table,
            AssignmentFacts assignmentFacts,
            PoolModel model,
            WakeTime wake) {
        this.settings = settings;
        this.table = table;
        this.assignmentFacts = assignmentFacts;
        this.model = model;
        this.wake = wake;
    }

    void clear() {
        waiting.clear();
        reserved.clear();
        granted.clear();
    }

    /** Queues a move of the pool's own. The hold says whether it is a live migration. */
    void request(VmRecord record, int to, Hold hold, Cause cause, long earliestNanos) {
        withdraw(record.vm());
        granted.remove(record.vm());
        waiting.add(new Request(record, to, hold, cause, earliestNanos));
        reserved.add(record.vm());
    }

    /** Stores the move of a command, whose room the caller has checked. If it cannot be noted, it does not wait. */
    void order(VmRecord record, int to, RecoveryView view) {
        withdraw(record.vm());
        count(view);
        if (hasTurn(record, to) || !table.hasRoomForNote(record, view)) {
            begin(record, to, view);
        } else {
            table.put(record);
            table.queueMove(record, to);
        }
    }

    void withdraw(VmId vm) {
        if (reserved.remove(vm)) {
            waiting.removeIf(request -> request.vm.vm().equals(vm));
        }
    }

    /** Withdraws the VM's move only if it has this cause. */
    void withdraw(VmId vm, Cause cause) {
        waiting.removeIf(request -> request.cause == cause && request.vm.vm().equals(vm) && reserved.remove(vm));
    }

    void withdrawAll(Cause cause) {
        waiting.removeIf(request -> request.cause == cause && reserved.remove(request.vm.vm()));
    }

    boolean isWaiting(VmId vm) {
        return reserved.contains(vm);
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Whether a move waits only for its turn or its room, and not for the end of a backup, which may take hours. */
    boolean hasDue(RecoveryView view) {
        return hasWaiting() && waiting.stream().anyMatch(request -> view.nowNanos - request.earliestNanos >= 0);
    }

    /** Whether a VM must leave a host, but has no room reserved yet, as after a failed attempt or under a new master. */
    boolean hasUnplannedLeaver(RecoveryView view) {
        return (table.intent().draining() & view.liveset) != HostSet.EMPTY
                && table.vms().stream()
                        .anyMatch(record -> record.assignment() != null
                                && table.intent().isDraining(record.assignment().host())
                                && record.isToRunNow()
                                && record.hold() == Hold.NONE
                                && table.destinationOf(record) < 0
                                && !isWaiting(record.vm())
                                && assignmentFacts.isMovable(record, view));
    }

    /** Returns, once, the permit with which the VM's last request was granted, or null if it was not. */
    Permit takeGrant(VmId vm) {
        return granted.remove(vm);
    }

    /** Returns the pool with the room taken that the waiting moves will need. */
    PlannerPool withReservations(PlannerPool pool) {
        if (waiting.isEmpty()) {
            return pool;
        }
        PlannerPool.Builder reserving = pool.toBuilder();
        for (Request request : waiting) {
            int place = isCurrent(request) ? table.placeOf(request.vm.vm()) : -1;
            if (place >= 0
                    && pool.vm(place).host() == request.from()
                    && pool.host(request.from()).alive()) {
                reserving.set(place, pool.vm(place).migratingTo(request.to));
            }
        }
        return reserving.build();
    }

    /** Returns the pool without the room that the model keeps for the waiting moves of commands. */
    PlannerPool withoutOrders(PlannerPool pool) {
        if (table.notes(VmNote.TO).isEmpty()) {
            return pool;
        }
        PlannerPool.Builder rest = pool.toBuilder();
        for (VmId vm : table.notes(VmNote.TO).keySet()) {
            int place = table.placeOf(vm);
            rest.set(place, pool.vm(place).on(pool.vm(place).host()));
        }
        return rest.build();
    }

    /** Returns the pool as it will be when the moves in the table are complete. */
    PlannerPool afterMoves(PlannerPool pool, RecoveryView view) {
        PlannerPool.Builder after = pool.toBuilder();
        for (int place = table.nextUnsettled(0); place >= 0; place = table.nextUnsettled(place + 1)) {
            PlannerVm vm = pool.vm(place);
            if (vm.incomingHost() != PlannerVm.NO_HOST && sourceOf(table.at(place), view) >= 0) {
                after.set(place, vm.on(vm.incomingHost()));
            }
        }
        return after.build();
    }

    /** Returns the member that a VM is being moved off, or -1. */
    private int sourceOf(VmRecord record, RecoveryView view) {
        int to = table.destinationOf(record);
        int source = to < 0 ? -1 : assignmentFacts.holder(record.vm(), view);
        return source == to ? -1 : source;
    }

    /** Counts the moves in the table. A call that has missed its deadline must not hold up the other VMs. */
    private void count(RecoveryView view) {

        ordered.clear();
        sources = HostSet.EMPTY;
        for (int place = table.nextUnsettled(0); place >= 0; place = table.nextUnsettled(place + 1)) {
            VmRecord record = table.at(place);
            int source = sourceOf(record, view);
            if (source < 0) {
                continue;
            }
            sources = HostSet.with(sources, source);
            if (record.move() != null
                    && isLive(record.hold())
                    && assignmentFacts.claim(source, record.vm(), view).state() == ClaimState.RUNNING) {
                ordered.add(source, record.move().host());
            }
        }
        limit = table.poolAttributes().movesAtOnce();
    }

    private boolean isLive(Hold hold) {
        return settings.movesRunningVms() && !hold.isMoving();
    }

    /** Begins the moves of commands whose turn has come, and drops those that have become impossible. */
    private void advanceOrders(RecoveryView view) {
        Occupancy room = null;
        Occupancy later = null;
        for (VmId vm : List.copyOf(table.notes(VmNote.TO).keySet())) {
            VmRecord record = table.find(vm);
            int to = table.destinationOf(record);
            if (to < 0
                    || record.move() != null
                    || !model.isTarget(to, view)
                    || HostSet.contains(table.cutOffHosts(record), to)
                    || !assignmentFacts.isMovable(record, view)) {
                drop(record, view);
            } else if (hasTurn(record, to)) {
                // Meanwhile, a failover may have taken the room, or brought a VM of the same group there.
                if (room == null) {
                    PlannerPool pool = withoutOrders(model.build(view, false));
                    room = new Occupancy(pool);
                    later = new Occupancy(afterMoves(pool, view));
                }
                int place = table.placeOf(vm);
                if (room.fits(place, to)) {
                    room.reserve(place, to);
                    begin(record, to, view);
                } else if (!later.fits(place, to)) {
                    drop(record, view);
                }
            }
        }
    }

    private void drop(VmRecord record, RecoveryView view) {
        table.queueMove(record, -1);
        wake.at(view.nowNanos);
    }

    private boolean hasTurn(VmRecord record, int to) {
        return !isLive(record.hold()) || ordered.hasTurn(record.assignment().host(), to);
    }

    private void begin(VmRecord record, int to, RecoveryView view) {
        table.put(record.withMove(table.permit(to, view.incarnation[to])));
        sources = HostSet.with(sources, record.assignment().host());
        if (isLive(record.hold())) {
            ordered.add(record.assignment().host(), to);
        }
    }

    /** Puts the waiting moves into the table whose turn has come, and drops those that have become impossible. */
    void advance(RecoveryView view) {
        if (waiting.isEmpty() && table.notes(VmNote.TO).isEmpty()) {
            return;
        }
        count(view);
        advanceOrders(view);
        Occupancy room = null;
        // A later move must not take the room on a host that an earlier one is waiting for.
        long full = HostSet.EMPTY;
        List<Request> all = List.copyOf(waiting);
        waiting.clear();
        for (Request request : all) {
            boolean waits = isCurrent(request)
                    && model.isTarget(request.to, view)
                    && !cutsOff(request)
                    && assignmentFacts.isMovable(request.vm, view);
            if (view.nowNanos - request.earliestNanos < 0) {
                wake.at(request.earliestNanos);
            } else if (waits
                    && !HostSet.contains(full, request.to)
                    && (!isLive(request.hold) || ordered.hasTurn(request.from(), request.to))) {
                room = room == null ? new Occupancy(model.build(view, false)) : room;
                int place = table.placeOf(request.vm.vm());
                if (room.canMove(place, request.to)) {
                    room.reserve(place, request.to);
                    grant(request, view);
                    continue;
                }
                waits = HostSet.contains(sources, request.to);
                full = HostSet.with(full, request.to);
            }
            if (waits) {
                waiting.add(request);
                sources = HostSet.with(sources, request.from());
            } else {
                reserved.remove(request.vm.vm());
                wake.at(view.nowNanos + view.timings.statefileIntervalNanos());
            }
        }
    }

    /** A VM that would otherwise be down is better off without its network. */
    private boolean cutsOff(Request request) {
        boolean mustGo = request.hold == Hold.RESCUE || table.intent().isRebooting(request.from());
        return !mustGo && HostSet.contains(table.cutOffHosts(request.vm), request.to);
    }

    private boolean isCurrent(Request request) {
        return request.vm.equals(table.find(request.vm.vm()));
    }

    private void grant(Request request, RecoveryView view) {
        reserved.remove(request.vm.vm());
        begin(request.vm.withHold(request.hold), request.to, view);
        granted.keySet().removeIf(vm -> table.find(vm) == null);
        granted.put(request.vm.vm(), table.find(request.vm.vm()).move());
    }
}
