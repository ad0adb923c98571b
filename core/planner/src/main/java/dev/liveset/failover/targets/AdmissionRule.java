package dev.liveset.failover.targets;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.Protection;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The rule of admission control: a change is refused only for what it makes worse, with all hosts at work. It makes a
 * pool worse if that then tolerates less of its targets, or if a loss which they cover leaves more protected VMs without
 * a host. What the pool lacks with and without the change refuses nothing.
 *
 * @param hosts the hosts that count as being at work, even if they are away now
 */
public record AdmissionRule(Targets targets, long hosts) {

    /** Returns what the change makes worse. Both pools have the same hosts and VMs. */
    public Optional<Breach> harm(PlannerPool before, PlannerPool after, FailoverPlanner planner) {
        Targets reachable = reachable();
        int failures = reachable.hostFailures();
        PlannerPool with = atWork(after);
        Breach missed = reachable.missedBy(with, planner).orElse(null);
        if (missed == null) {
            return Optional.empty();
        }
        PlannerPool without = atWork(before);
        if (missed.kind() == Breach.Kind.HOST_FAILURES
                && missed.tolerated() < reachable.toleratedOfTarget(without, planner)) {
            return Optional.of(missed);
        }
        List<List<Integer>> losses = missed.kind() == Breach.Kind.HOST_FAILURES
                ? Losses.upTo(failures, without, with, missed.example())
                : List.of();
        return worseLoss(losses, without, with, planner)
                .map(loss -> breach(Breach.Kind.HOST_FAILURES, missed, loss))
                .or(() -> worseLoss(racks(with, planner), without, with, planner)
                        .map(loss -> breach(Breach.Kind.RACK, missed, loss)));
    }

    /** Agrees with {@link #harm}, but rejects a lower number without the costly search for an example. */
    Predicate<PlannerPool> harmlessAfter(PlannerPool before, FailoverPlanner planner) {
        Targets reachable = reachable();
        int tolerated = reachable.toleratedOfTarget(atWork(before), planner);
        return after -> reachable.toleratedOfTarget(atWork(after), planner) >= tolerated
                && harm(before, after, planner).isEmpty();
    }

    private Targets reachable() {
        int failures = Math.min(targets.hostFailures(), targets.mostAtOnce());
        return new Targets(failures, targets.rack(), targets.unfit(), targets.mostAtOnce());
    }

    boolean countsAbsentHostsOf(PlannerPool pool) {
        return !atWork(pool).equals(pool);
    }

    boolean isSameAs(AdmissionRule other) {
        return hosts == other.hosts && targets.isSameAs(other.targets);
    }

    private static Breach breach(Breach.Kind kind, Breach missed, CounterExample loss) {
        return new Breach(kind, missed.tolerated(), missed.target(), missed.pool(), Optional.of(loss));
    }

    private List<List<Integer>> racks(PlannerPool pool, FailoverPlanner planner) {
        return !targets.rack()
                ? List.of()
                : planner.rackTolerance(pool).racks().stream()
                        .map(rack -> rack.hosts())
                        .toList();
    }

    /** Returns the first loss that the change makes worse, with the VMs that it would cost their place. */
    private Optional<CounterExample> worseLoss(
            List<List<Integer>> losses, PlannerPool without, PlannerPool with, FailoverPlanner planner) {
        for (List<Integer> loss : losses) {
            List<LeftOver> after = leftOver(with, loss, planner);
            List<LeftOver> before = after.isEmpty() ? after : leftOver(without, loss, planner);
            // The planner may choose other victims, so only their number and their size count.
            if (after.size() > before.size() || memoryMib(after, with) > memoryMib(before, with)) {
                Set<Integer> anyway = before.stream().map(LeftOver::vm).collect(Collectors.toSet());
                return Optional.of(new CounterExample(
                        loss,
                        after.stream().filter(vm -> !anyway.contains(vm.vm())).toList(),
                        false));
            }
        }
        return Optional.empty();
    }

    private List<LeftOver> leftOver(PlannerPool pool, List<Integer> loss, FailoverPlanner planner) {
        BitSet lost = new BitSet();
        loss.forEach(lost::set);
        return planner.plan(pool, lost).leftOver().stream()
                .filter(left -> pool.vm(left.vm()).protection() == Protection.PROTECTED)
                .filter(left -> left.reason() != LeftOver.Reason.STRANDED
                        || targets.unfit().get(left.vm()))
                .toList();
    }

    private static long memoryMib(List<LeftOver> vms, PlannerPool pool) {
        return vms.stream().mapToLong(left -> pool.vm(left.vm()).memoryMib()).sum();
    }

    /** A host that has not said yet how much memory it offers counts like the largest. */
    private PlannerPool atWork(PlannerPool pool) {
        PlannerHost largest = IntStream.range(0, pool.hostCount())
                .mapToObj(pool::host)
                .max(Comparator.comparingLong(PlannerHost::memoryMib))
                .orElseThrow();
        PlannerPool.Builder all = pool.toBuilder();
        for (long rest = hosts; rest != 0; rest &= rest - 1) {
            int index = Long.numberOfTrailingZeros(rest);
            PlannerHost host = pool.host(index);
            boolean isKnown = host.memoryMib() > 0 || host.enabled();
            all.set(
                    index,
                    (isKnown ? host : host.withMemory(largest.memoryMib()))
                            .alive(true)
                            .enabled(true));
        }
        return all.build();
    }
}
