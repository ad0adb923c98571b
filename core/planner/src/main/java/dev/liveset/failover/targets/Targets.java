package dev.liveset.failover.targets;

import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.FailoverPromise;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.search.Spreading;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a pool should survive.
 *
 * @param rack whether that includes the loss of any one rack
 * @param unfit the VMs that some of their hosts could not start. The planner exempts a VM whose hosts are all lost,
 *     which is right only if an operator has chosen them, so these VMs limit the guarantee instead.
 * @param mostAtOnce how many hosts may fail together before the pool's policy resets the others
 */
public record Targets(int hostFailures, boolean rack, BitSet unfit, int mostAtOnce) {
    /** Returns how many host failures the pool tolerates, or {@link FailoverPromise#DOES_NOT_FIT}. */
    public int tolerated(PlannerPool pool, FailoverPlanner planner) {
        return limited(planner.toleratedHostFailures(pool), pool, planner);
    }

    /** Like {@link #tolerated}, but counts no further than the target. In some pools, the rest takes a second to prove. */
    int toleratedOfTarget(PlannerPool pool, FailoverPlanner planner) {
        return limited(planner.toleratedHostFailures(pool, hostFailures), pool, planner);
    }

    private int limited(int packed, PlannerPool pool, FailoverPlanner planner) {
        boolean isKeptElsewhere = startedElsewhere(packed, pool, planner).isPresent();
        int planned = Math.min(mostAtOnce, isKeptElsewhere ? hostFailures : packed);
        return weakest(pool)
                .map(loss -> Math.min(planned, loss.lostHosts().size() - 1))
                .orElse(planned);
    }

    /** Returns the pool with its waiting VMs started, if only other hosts than those of the packed plan keep the target. */
    public Optional<PlannerPool> startedElsewhere(PlannerPool pool, FailoverPlanner planner) {
        boolean isAnyWaiting = IntStream.range(0, pool.vmCount())
                .mapToObj(pool::vm)
                .anyMatch(vm -> vm.host() == PlannerVm.NO_HOST && vm.protection() == Protection.PROTECTED);
        return isAnyWaiting
                ? startedElsewhere(planner.toleratedHostFailures(pool, hostFailures), pool, planner)
                : Optional.empty();
    }

    /**
     * A VM that waits for its turn will start where it keeps the target, even if the planner packs it elsewhere. One on a
     * lost host will not, because a failover waits for no such search.
     */
    private Optional<PlannerPool> startedElsewhere(int packed, PlannerPool pool, FailoverPlanner planner) {
        if (packed >= hostFailures || packed == FailoverPromise.DOES_NOT_FIT || !Spreading.isConstrained(pool)) {
            return Optional.empty();
        }
        FailoverPlan plan = planner.plan(pool, new BitSet());
        int[] waiting = Placing.placedBy(plan, pool);
        Predicate<PlannerPool> keepsTarget =
                other -> planner.toleratedHostFailures(other, hostFailures) == hostFailures;
        boolean isFailover = IntStream.of(waiting).anyMatch(vm -> pool.vm(vm).host() != PlannerVm.NO_HOST);
        return isFailover ? Optional.empty() : OtherHosts.find(pool.after(plan), waiting, keepsTarget);
    }

    /** Returns the smallest loss that leaves an unfit VM without a host. */
    private Optional<CounterExample> weakest(PlannerPool pool) {
        return unfit.stream()
                .filter(vm -> pool.vm(vm).protection() == Protection.PROTECTED)
                .mapToObj(vm -> new CounterExample(
                        Coverage.hostsOf(vm, pool),
                        List.of(new LeftOver(vm, LeftOver.Reason.STRANDED, PlannerVm.NO_HOST, "", 0)),
                        true))
                .min(Comparator.comparingInt(loss -> loss.lostHosts().size()));
    }

    /** Returns the target that a change breaks. One that the pool misses anyway does not count. */
    public Optional<Breach> brokenBy(Supplier<PlannerPool> before, PlannerPool after, FailoverPlanner planner) {
        int left = toleratedOfTarget(after, planner);
        if (left < hostFailures && toleratedOfTarget(before.get(), planner) >= hostFailures) {
            return Optional.of(
                    new Breach(Breach.Kind.HOST_FAILURES, left, hostFailures, after, example(after, planner)));
        }
        Optional<CounterExample> lostRack = rack ? planner.rackTolerance(after).counterExample() : Optional.empty();
        return lostRack.filter(any -> planner.rackTolerance(before.get()).survives())
                .map(any -> new Breach(Breach.Kind.RACK, left, hostFailures, after, lostRack));
    }

    /** Returns a target that the pool misses, whatever it was like before. */
    public Optional<Breach> missedBy(PlannerPool pool, FailoverPlanner planner) {
        int left = toleratedOfTarget(pool, planner);
        if (left < hostFailures) {
            return Optional.of(new Breach(Breach.Kind.HOST_FAILURES, left, hostFailures, pool, example(pool, planner)));
        }
        Optional<CounterExample> lostRack = rack ? planner.rackTolerance(pool).counterExample() : Optional.empty();
        return lostRack.map(any -> new Breach(Breach.Kind.RACK, left, hostFailures, pool, lostRack));
    }

    private Optional<CounterExample> example(PlannerPool pool, FailoverPlanner planner) {
        return Stream.concat(examples(planner.maxHostFailuresToTolerate(pool)), weakest(pool).stream())
                .filter(loss -> loss.lostHosts().size() <= hostFailures)
                .findFirst();
    }

    static Stream<CounterExample> examples(FailoverPromise promise) {
        return Stream.of(
                        promise.simultaneous().counterExample(),
                        promise.sequential().counterExample())
                .flatMap(Optional::stream);
    }

    /** Whether a move that nobody has ordered takes the pool no further from the targets, and costs it no rack. */
    public boolean areNoHarder(PlannerPool before, PlannerPool after, FailoverPlanner planner) {
        int left = toleratedOfTarget(after, planner);
        return (left >= hostFailures || left >= toleratedOfTarget(before, planner))
                && (planner.rackTolerance(after).survives()
                        || !planner.rackTolerance(before).survives());
    }

    /** Not {@code equals}, which a record links at its first call, in the middle of a failover. */
    public boolean isSameAs(Targets other) {
        return hostFailures == other.hostFailures
                && rack == other.rack
                && unfit.equals(other.unfit)
                && mostAtOnce == other.mostAtOnce;
    }
}
