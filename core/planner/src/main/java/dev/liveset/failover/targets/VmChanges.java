package dev.liveset.failover.targets;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.search.Room;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks a series of changes to VMs against the targets. It compares the pools as they will be when all starts and
 * migrations have ended.
 *
 * @param pending the starts that the pool has already accepted
 * @param needsPlaces whether a change also counts as a breach if it leaves a VM without enough memory now
 * @param gate null without admission control
 */
public record VmChanges(
        Placing placing, Targets targets, List<Change> pending, List<Change> proposed, boolean needsPlaces, Gate gate) {
    /**
     * A VM as it should be. If it has no host, it starts.
     *
     * @param wantedHost where it should start or move to if there is room; negative for no such wish
     * @param isRetry whether this starts a VM that should be running already
     */
    public record Change(int index, PlannerVm vm, int wantedHost, boolean isRetry) {
        public Change(int index, PlannerVm vm, int wantedHost) {
            this(index, vm, wantedHost, false);
        }
    }

    /**
     * Returns what each change breaks, by the index of its VM, up to the first one that breaks anything. It tries all
     * changes at once, and bisects if that fails.
     */
    public Map<Integer, Optional<Breach>> check(FailoverPlanner planner) {
        int good = 0;
        int bad = proposed.size();
        Optional<Breach> breach = brokenBy(bad, planner);
        // A full pool refuses the very first one.
        for (int count = 1; breach.isPresent() && good + 1 < bad; count = (good + bad) / 2) {
            Optional<Breach> earlier = brokenBy(count, planner);
            if (earlier.isPresent()) {
                bad = count;
                breach = earlier;
            } else {
                good = count;
            }
        }
        Map<Integer, Optional<Breach>> verdicts = new TreeMap<>();
        for (int at = 0; at < bad; at++) {
            verdicts.putIfAbsent(proposed.get(at).index, at == bad - 1 ? breach : Optional.empty());
        }
        return verdicts;
    }

    private Optional<Breach> brokenBy(int count, FailoverPlanner planner) {
        PlannerPool after = after(count, planner);
        List<Change> homeless = needsPlaces ? homeless(count, after) : List.of();
        if (!homeless.isEmpty()
                && homeless.size() > homeless(0, after(0, planner)).size()) {
            return Optional.of(noPlace(proposed.get(count - 1), after(count - 1, planner), planner));
        }
        if (targets.hostFailures() == 0 && !targets.rack()) {
            return Optional.empty();
        }
        boolean addsLoad = proposed.stream().limit(count).anyMatch(this::addsLoad);
        return gate == null
                ? targets.brokenBy(() -> after(0, planner), after, planner)
                : gate.check(targets, () -> after(0, planner), after, addsLoad, planner);
    }

    private boolean addsLoad(Change change) {
        PlannerVm now = placing.pool().vm(change.index);
        boolean isProtected = change.vm.protection() == Protection.PROTECTED;
        // A VM that waits for a host, or should run and is down, is in the pool already, so an edit of it is no start.
        boolean starts = change.vm.host() == PlannerVm.NO_HOST
                && !change.isRetry
                && pending.stream().noneMatch(waiting -> waiting.index == change.index);
        return starts || !Room.isWithin(change.vm, now) || isProtected && now.protection() != Protection.PROTECTED;
    }

    private List<Change> homeless(int count, PlannerPool pool) {
        Map<Integer, Change> homeless = new TreeMap<>();
        Stream.concat(pending.stream(), proposed.stream().limit(count))
                .filter(change -> pool.vm(change.index).host() == PlannerVm.NO_HOST)
                .filter(change -> lacksMemory(change.vm, pool))
                .forEach(change -> homeless.put(change.index, change));
        return List.copyOf(homeless.values());
    }

    /** A VM that none of the present hosts may take only waits for another one. */
    private static boolean lacksMemory(PlannerVm vm, PlannerPool pool) {
        BitSet allowed = vm.allowedHosts();
        int[] hosts = IntStream.range(0, pool.hostCount())
                .filter(host -> pool.host(host).alive() && pool.host(host).enabled())
                .filter(host -> allowed == null || allowed.get(host))
                .toArray();
        Room room = new Room(pool);
        return hosts.length > 0 && IntStream.of(hosts).noneMatch(host -> room.fits(vm, host));
    }

    /** Explains what the VM lacks beside those that have a host. */
    private Breach noPlace(Change change, PlannerPool before, FailoverPlanner planner) {
        PlannerPool.Builder alone = before.toBuilder();
        for (int vm = 0; vm < before.vmCount(); vm++) {
            alone.set(vm, before.vm(vm).with(Protection.UNPROTECTED));
        }
        PlannerPool pool = alone.set(
                        change.index, change.vm.on(PlannerVm.NO_HOST).with(Protection.PROTECTED))
                .build();
        List<LeftOver> left = planner.plan(pool, new BitSet()).leftOver();
        LeftOver why = left.isEmpty()
                ? new LeftOver(change.index, LeftOver.Reason.NO_ROOM, PlannerVm.NO_HOST, "", 0)
                : left.get(0);
        return new Breach(
                Breach.Kind.PLACE, 0, 0, pool, Optional.of(new CounterExample(List.of(), List.of(why), true)));
    }

    private PlannerPool after(int count, FailoverPlanner planner) {
        PlannerPool now = placing.pool();
        PlannerPool.Builder after = now.toBuilder();
        for (int vm = 0; vm < now.vmCount(); vm++) {
            after.set(vm, arrived(now.vm(vm)));
        }
        Map<Integer, Change> starts = new TreeMap<>();
        for (Change change :
                Stream.concat(pending.stream(), proposed.stream().limit(count)).toList()) {
            PlannerVm vm = arrived(change.vm);
            if (vm.host() == PlannerVm.NO_HOST) {
                starts.put(change.index, change);
            } else {
                boolean moves = change.wantedHost >= 0 && new Room(now).fits(vm, change.wantedHost);
                after.set(change.index, moves ? vm.on(change.wantedHost) : vm);
            }
        }
        start(starts, true, after, planner);
        start(starts, false, after, planner);
        return after.withUsedResources().build();
    }

    private static PlannerVm arrived(PlannerVm vm) {
        return vm.incomingHost() == PlannerVm.NO_HOST ? vm : vm.on(vm.incomingHost());
    }

    /** Places VMs whatever their protection, and removes those that have found a host from the map. */
    private void start(
            Map<Integer, Change> starts, boolean onlyAsWanted, PlannerPool.Builder pool, FailoverPlanner planner) {
        List<Change> due = starts.values().stream()
                .filter(start -> !onlyAsWanted || start.wantedHost >= 0)
                .toList();
        if (due.isEmpty()) {
            return;
        }
        starts.forEach((index, start) -> pool.set(index, start.vm.with(Protection.UNPROTECTED)));
        BitSet unprotected = new BitSet();
        for (Change start : due) {
            unprotected.set(start.index, start.vm.protection() != Protection.PROTECTED);
            PlannerVm waiting = start.vm.with(Protection.PROTECTED);
            pool.set(start.index, onlyAsWanted ? waiting.allowedOn(1L << start.wantedHost) : waiting);
        }
        pool.withUsedResources();
        FailoverPlan plan = onlyAsWanted
                ? planner.plan(pool.build(), new BitSet())
                : placing.startsIn(pool.build(), unprotected, planner);
        due.forEach(start -> pool.set(start.index, start.vm.on(plan.hostOf(start.index))));
        starts.keySet().removeIf(index -> plan.hostOf(index) >= 0);
    }
}
