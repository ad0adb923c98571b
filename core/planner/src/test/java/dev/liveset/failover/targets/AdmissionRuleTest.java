package dev.liveset.failover.targets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.liveset.failover.AntiAffinityGroup;
import dev.liveset.failover.FailoverPlanner;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.Room;
import dev.liveset.failover.targets.VmChanges.Change;
import dev.liveset.failover.targets.VmChanges.Kind;
import dev.liveset.failover.targets.VmChanges.Verdict;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import net.jqwik.api.Assume;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.PropertyDefaults;

/** Random pools with CPUs, groups and allowed hosts, many of which miss their target. The last VM is the new one. */
@PropertyDefaults(tries = 150, maxDiscardRatio = 30)
class AdmissionRuleTest {
    private final FailoverPlanner planner = new SearchingPlanner();

    private static PlannerVm vm(Random random, String name, int hosts) {
        PlannerVm vm = PlannerVm.named(name, 1 + random.nextInt(8)).with("cpus", random.nextInt(4));
        return switch (random.nextInt(5)) {
            case 0 -> vm.inGroup(0);
            case 1 -> vm.allowedOn(1L + random.nextInt((1 << hosts) - 1));
            default -> vm;
        };
    }

    /** Its VMs run where they fit. */
    private static PlannerPool pool(Random random, long spareMib) {
        int hosts = 2 + random.nextInt(4);
        PlannerPool.Builder pool = PlannerPool.builder().resource("cpus");
        pool.add(new AntiAffinityGroup("apart", true));
        for (int host = 0; host < hosts; host++) {
            pool.add(PlannerHost.of("h" + host, spareMib + 12 + random.nextInt(20))
                    .with("cpus", 4 + random.nextInt(10)));
        }
        for (int count = random.nextInt(4 * hosts); count > 0; count--) {
            PlannerVm vm = vm(random, "vm" + count, hosts);
            int host = random.nextInt(hosts);
            if (canStart(pool.build(), vm, host)) {
                pool.add(vm.on(host));
            }
        }
        return pool.build();
    }

    private static boolean canStart(PlannerPool pool, PlannerVm vm, int host) {
        boolean meetsItsGroup = IntStream.range(0, pool.vmCount())
                .mapToObj(pool::vm)
                .anyMatch(other -> other.host() == host && other.group() == 0 && vm.group() == 0);
        return pool.host(host).enabled()
                && (vm.allowedHosts() == null || vm.allowedHosts().get(host))
                && new Room(pool).fits(vm, host)
                && !meetsItsGroup;
    }

    private static Targets targets(int failures) {
        return new Targets(failures, false, new BitSet(), 64);
    }

    private Verdict start(PlannerPool pool, PlannerVm vm, int host, int failures) {
        VmPreference none = new VmPreference(0, 0, -1);
        Placing placing =
                new Placing(pool, Collections.nCopies(pool.vmCount(), none), failures).with(List.of(vm), List.of(none));
        AdmissionRule rule = new AdmissionRule(targets(failures), (1L << pool.hostCount()) - 1);
        Change change = new Change(pool.vmCount(), vm, host, Kind.START);
        return new VmChanges(placing, targets(failures), List.of(), List.of(change), true, rule)
                .check(planner)
                .get(change.index());
    }

    private static PlannerPool with(PlannerPool pool, PlannerVm vm) {
        PlannerPool.Builder larger = pool.toBuilder();
        larger.add(vm);
        return larger.build();
    }

    private static int failures(Random random, PlannerPool pool) {
        return 1 + random.nextInt(Math.min(2, pool.hostCount() - 1));
    }

    @Property
    void shouldRefuseNothingForTheGroupsAndCpusOfOtherVms(@ForAll Random random) {
        PlannerPool pool = pool(random, 1000);
        Verdict verdict = start(pool, PlannerVm.named("new", 1 + random.nextInt(8)), -1, failures(random, pool));
        assertFalse(verdict.isRefused(), () -> verdict.breach().orElseThrow().sentence("Then"));
    }

    @Property
    void shouldKeepATargetThatIsMet(@ForAll Random random) {
        PlannerPool pool = pool(random, 0);
        PlannerVm vm = vm(random, "new", pool.hostCount());
        int host = random.nextInt(pool.hostCount());
        Assume.that(
                canStart(pool, vm, host) && targets(1).missedBy(pool, planner).isEmpty());

        assertEquals(
                targets(1).missedBy(with(pool, vm.on(host)), planner).isPresent(),
                start(pool, vm, host, 1).isRefused());
    }

    @Property
    void shouldLetNoFailureCostMoreVmsThanBefore(@ForAll Random random) {
        PlannerPool pool = pool(random, 0);
        PlannerVm vm = vm(random, "new", pool.hostCount())
                .with(random.nextBoolean() ? Protection.PROTECTED : Protection.UNPROTECTED);
        int host = random.nextInt(pool.hostCount());
        int failures = failures(random, pool);
        Assume.that(canStart(pool, vm, host) && !start(pool, vm, host, failures).isRefused());

        for (long lost = 1; lost < 1L << pool.hostCount(); lost++) {
            assertTrue(Long.bitCount(lost) > failures || down(with(pool, vm.on(host)), lost) <= down(pool, lost));
        }
    }

    private long down(PlannerPool pool, long lost) {
        return planner.plan(pool, BitSet.valueOf(new long[] {lost})).leftOver().stream()
                .filter(left -> left.reason() != LeftOver.Reason.STRANDED)
                .count();
    }

    @Property
    void shouldAdmitWhileAHostIsAwayWhatCanStartAndFitsTheTargetWithThatHostBack(@ForAll Random random) {
        PlannerPool present = pool(random, 0);
        PlannerHost away = PlannerHost.of("away", 24).with("cpus", 8);
        PlannerPool.Builder all = present.toBuilder();
        int index = all.add(away);
        PlannerPool whole = all.build();
        PlannerPool now = all.set(index, away.alive(false).enabled(false)).build();
        PlannerVm vm = vm(random, "new", whole.hostCount());
        int host = IntStream.range(0, index)
                .filter(one -> canStart(now, vm, one))
                .findFirst()
                .orElse(-1);

        Verdict verdict = start(now, vm, host, 1);
        if (host < 0) {
            assertTrue(verdict.isRefused());
        } else if (targets(1).missedBy(with(whole, vm.on(host)), planner).isEmpty()) {
            assertFalse(verdict.isRefused());
            assertEquals(
                    targets(1).missedBy(with(now, vm.on(host)), planner).isPresent(),
                    verdict.breach().isPresent());
        }
    }
}
