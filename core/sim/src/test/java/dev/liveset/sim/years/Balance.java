package dev.liveset.sim.years;

import dev.liveset.failover.AntiAffinityGroup;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.RebalanceStep;
import dev.liveset.failover.search.Rebalancing;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.VmView;
import dev.liveset.sim.TestHost;
import dev.liveset.sim.TestPool;
import dev.liveset.sim.years.Finding.Kind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Judges {@code rebalance=auto} after a repair or an added host, by where the VMs really run. */
final class Balance {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final long LOOK_SECONDS = 5;
    private static final double LARGE_GAP = 0.2;

    private final TestPool kit;
    private final Site site;
    private final Judge judge;
    private final Operator operator;
    private final Set<String> heard = new HashSet<>();

    private final List<UUID> failedHosts = new ArrayList<>();
    private int moves;

    Balance(TestPool kit, Site site, Judge judge, Operator operator) {
        this.kit = kit;
        this.site = site;
        this.judge = judge;
        this.operator = operator;
    }

    void turnOn() {
        operator.must("ha rebalance auto", operator.operations().setPool("rebalance", "auto"));
        site.set(Moment.Fact.REBALANCING, true);
    }

    /** Returns how many migrations it has judged. */
    int moves() {
        return moves;
    }

    void onEvent(JournalEvent event) {
        if (event.type() == JournalEvent.Type.HOST_FAILED && heard.add(event.id())) {
            event.host().ifPresent(failedHosts::add);
        }
    }

    /** Waits out the time that the pool has, which each migration extends by its own. */
    void awaitShape(Instant repaired, Duration migration) {
        Set<UUID> moved = new HashSet<>();
        List<Moment.Vm> before = running();
        int tolerated = operator.view().failuresTolerated().orElse(0);
        boolean wasMoving = false;
        while (kit.now().isBefore(repaired.plus(LIMIT).plus(migration.multipliedBy(moved.size())))) {
            operator.pass(LOOK_SECONDS);
            for (Moment.Vm vm : running()) {
                if (before.stream()
                        .anyMatch(old ->
                                old.guest().equals(vm.guest()) && !old.host().equals(vm.host()))) {
                    moves++;
                    judge.require(moved.add(vm.guest().id()), Kind.NEEDLESS_MOVE, "a second move", vm);
                    judge.require(!site.isPlaced(vm.guest()), Kind.NEEDLESS_MOVE, "of a placed VM", vm);
                }
            }
            before = running();
            int now = operator.view().failuresTolerated().orElse(0);
            boolean isMoving = operator.view().vms().stream().anyMatch(vm -> vm.state() == VmView.State.MIGRATING);
            // During a migration, the target is enough. The master's number may be half a second old.
            boolean isSettled = !isMoving && !wasMoving;
            int least = isSettled ? tolerated : Math.min(tolerated, 1);
            judge.require(now >= least, Kind.NEEDLESS_MOVE, "less tolerance", tolerated + " fell to " + now);
            tolerated = isSettled ? now : tolerated;
            wasMoving = isMoving;
        }
        neededMove(moved).ifPresent(move -> judge.require(false, Kind.MISSING_MOVE, "after a repair", move));
    }

    private List<Moment.Vm> running() {
        return site.now().vms().stream().filter(Moment.Vm::runs).toList();
    }

    /** Asks the planner about the real layout, and so judges the master's part. The planner has tests of its own. */
    private Optional<String> neededMove(Set<UUID> moved) {
        List<TestHost> hosts = site.presentHosts();
        List<Moment.Vm> vms = running();
        PlannerPool pool = layout(hosts.stream().map(TestHost::name).toList(), vms);
        return Rebalancing.next(
                        pool,
                        Collections.nCopies(vms.size(), VmPreference.NONE),
                        1,
                        move -> mayMove(vms.get(move.vm()).guest(), moved)
                                && Collections.frequency(
                                                failedHosts,
                                                hosts.get(move.to()).id())
                                        < 2,
                        PlannerLimits.QUICK)
                .filter(step -> step.goal() != RebalanceStep.Goal.BALANCE
                        || load(pool, step.move().to()) == 0
                        || load(pool, step.move().from())
                                        - load(pool, step.move().to())
                                >= LARGE_GAP)
                .map(step -> vms.get(step.move().vm()) + " to "
                        + hosts.get(step.move().to()) + " for " + step.goal());
    }

    /** A year is shorter than the pause of a VM that the operator has placed, or whose migration has failed. */
    private boolean mayMove(Guest guest, Set<UUID> moved) {
        return guest.kind() == Guest.Kind.PLAIN
                && !site.isPlaced(guest)
                && !site.hasFailedToMigrate(guest)
                && !moved.contains(guest.id());
    }

    private static double load(PlannerPool pool, int host) {
        return 1 - (double) pool.freeMib(host) / pool.host(host).memoryMib();
    }

    private static PlannerPool layout(List<String> hosts, List<Moment.Vm> vms) {
        PlannerPool.Builder pool = PlannerPool.builder();
        hosts.forEach(host -> pool.add(PlannerHost.of(host, Moment.HOST_GIB * 1024L)));
        Map<Integer, Integer> groups = new HashMap<>();
        for (Moment.Vm vm : vms) {
            Guest guest = vm.guest();
            int host = hosts.indexOf(vm.host());
            PlannerVm planned = PlannerVm.named(guest.name(), guest.gib() * 1024L)
                    .on(host)
                    .with(
                            switch (guest.protection()) {
                                case "restart" -> Protection.PROTECTED;
                                case "best-effort" -> Protection.BEST_EFFORT;
                                default -> Protection.UNPROTECTED;
                            });
            if (guest.group() > 0) {
                planned = planned.inGroup(groups.computeIfAbsent(
                        guest.group(), number -> pool.add(new AntiAffinityGroup("group " + number, false, false))));
            }
            pool.add(guest.kind() == Guest.Kind.PINNED ? planned.allowedOn(1L << host) : planned);
        }
        return pool.build();
    }
}
