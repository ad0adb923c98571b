package dev.liveset.failover.targets;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.search.Room;
import dev.liveset.failover.search.Spreading;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Judges a series of changes to VMs. It compares the pools as they will be when all starts and migrations have ended.
 *
 * @param targets what a warning is about
 * @param pending the starts that the pool has already accepted
 * @param proposed changes of one {@link Kind}
 * @param needsPlaces whether a change is refused if a VM has no place for it now
 * @param rule null without admission control
 */
public record VmChanges(
        Placing placing,
        Targets targets,
        List<Change> pending,
        List<Change> proposed,
        boolean needsPlaces,
        AdmissionRule rule) {

    /** What a change does to the pool's load. */
    public enum Kind {
        START,
        /** The start of a VM that has kept its share of the pool. It only restores what was there. */
        RETURN,
        /** An edit that enlarges or protects a VM. */
        GROWTH,
        OTHER
    }

    /**
     * A VM as it should be. If it has no host, it starts.
     *
     * @param wantedHost where it should start or move to if there is room; negative for no such wish
     */
    public record Change(int index, PlannerVm vm, int wantedHost, Kind kind) {
        public boolean addsLoad() {
            return kind == Kind.START || kind == Kind.GROWTH;
        }

        boolean starts() {
            return kind == Kind.START || kind == Kind.RETURN;
        }
    }

    /** @param breach why the change is refused, or the warning that it gets; empty if there is neither */
    public record Verdict(boolean isRefused, Optional<Breach> breach) {}

    /**
     * Returns the verdicts by the index of the VM, up to the first refusal. It tries all changes at once, and bisects if
     * that fails. Where {@link OtherHosts} may help, a change is refused only when those before it have been placed.
     */
    public Map<Integer, Verdict> check(FailoverPlanner planner) {
        PlannerPool[] known = new PlannerPool[1];
        Supplier<PlannerPool> before = () -> known[0] = known[0] == null ? after(0, planner) : known[0];
        int good = 0;
        int bad = proposed.size() + 1;
        Verdict accepted = null;
        Verdict refused = null;
        // A full pool refuses the very first one.
        for (int count = proposed.size(); good + 1 < bad; count = good == 0 ? 1 : (good + bad) / 2) {
            Verdict verdict = judge(count, before, planner);
            if (verdict.isRefused) {
                bad = count;
                refused = verdict;
            } else {
                good = count;
                accepted = verdict;
            }
        }
        boolean judgesAgain = good > 0 && refused != null && Spreading.isConstrained(after(good, planner));
        Map<Integer, Verdict> verdicts = new TreeMap<>();
        for (int at = 0; at < (judgesAgain ? good : Math.min(bad, proposed.size())); at++) {
            verdicts.putIfAbsent(proposed.get(at).index, at < good ? accepted : refused);
        }
        return verdicts;
    }

    private Verdict judge(int count, Supplier<PlannerPool> before, FailoverPlanner planner) {
        PlannerPool after = after(count, planner);
        Change last = proposed.get(count - 1);
        Optional<Breach> lack = needsPlaces ? lack(count, before, after, planner) : Optional.empty();
        if (lack.isPresent() || (targets.hostFailures() == 0 && !targets.rack())) {
            return new Verdict(lack.isPresent(), lack);
        } else if (rule == null) {
            return new Verdict(false, targets.brokenBy(before, after, planner));
        }
        Optional<Breach> missed = targets.missedBy(after, planner);
        if (missed.isEmpty() || last.kind == Kind.RETURN) {
            return new Verdict(false, missed);
        }
        Optional<Breach> harm = rule.harm(before.get(), after, planner);
        if (harm.isPresent()) {
            return new Verdict(true, harm);
        }
        return new Verdict(false, last.starts() ? missed : targets.brokenBy(before, after, planner));
    }

    /** Returns what the changes lack right now: room on the host of a VM that grows, or a host for a VM that starts. */
    private Optional<Breach> lack(int count, Supplier<PlannerPool> before, PlannerPool after, FailoverPlanner planner) {
        Change last = proposed.get(count - 1);
        if (last.kind == Kind.GROWTH && last.vm.host() != PlannerVm.NO_HOST) {
            return noRoomToGrow(last.index, before.get(), after);
        }
        Set<Integer> homeless = homeless(count, after);
        boolean isWorse = !homeless.isEmpty()
                && (homeless.size() > homeless(0, before.get()).size()
                        || proposed.stream()
                                .limit(count)
                                .anyMatch(one -> one.starts() && homeless.contains(one.index)));
        return isWorse ? Optional.of(noPlace(last, after(count - 1, planner), planner)) : Optional.empty();
    }

    private Set<Integer> homeless(int count, PlannerPool pool) {
        return Stream.concat(pending.stream(), proposed.stream().limit(count))
                .map(Change::index)
                .filter(vm -> pool.vm(vm).host() == PlannerVm.NO_HOST)
                .collect(Collectors.toSet());
    }

    private static Optional<Breach> noRoomToGrow(int vm, PlannerPool before, PlannerPool after) {
        int host = after.vm(vm).host();
        Room room = new Room(before);
        room.release(before.vm(vm), host);
        return room.lack(after.vm(vm), host)
                .map(lack ->
                        breach(after, new LeftOver(vm, LeftOver.Reason.NO_ROOM, host, lack.resource(), lack.amount())));
    }

    /** Explains what the VM lacks beside those that have a host. */
    private static Breach noPlace(Change change, PlannerPool before, FailoverPlanner planner) {
        PlannerPool.Builder alone = before.toBuilder();
        for (int vm = 0; vm < before.vmCount(); vm++) {
            alone.set(vm, before.vm(vm).with(Protection.UNPROTECTED));
        }
        PlannerPool pool = alone.set(
                        change.index, change.vm.on(PlannerVm.NO_HOST).with(Protection.PROTECTED))
                .withUsedResources()
                .build();
        List<LeftOver> left = planner.plan(pool, new BitSet()).leftOver();
        return breach(
                pool,
                left.isEmpty()
                        ? new LeftOver(change.index, LeftOver.Reason.NO_ROOM, PlannerVm.NO_HOST, "", 0)
                        : left.get(0));
    }

    private static Breach breach(PlannerPool pool, LeftOver why) {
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
