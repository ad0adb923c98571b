package dev.liveset.member.view;

import dev.liveset.HostSet;
import dev.liveset.failover.CounterExample;
import dev.liveset.failover.FailoverPlan;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.failover.RackTolerance;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.VmPreference;
import dev.liveset.failover.search.BrokenRule;
import dev.liveset.failover.search.Rebalancing;
import dev.liveset.failover.targets.HostDrain;
import dev.liveset.failover.targets.Placing;
import dev.liveset.member.Problem;
import dev.liveset.member.RebalancePlan;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.moves.Uplinks;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PlacementRules;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.words.Advice;
import dev.liveset.words.Words;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** How well the pool's VMs are placed: the rules that they break, the migrations that would help, and rack losses. */
public final class Placements {
    private final PoolPicture picture;
    private final PlannerPool pool;
    private final List<VmPreference> preferences;

    /** The picture must have the manifests. */
    public Placements(PoolPicture picture, PlannerPool pool) {
        this.picture = picture;
        this.pool = pool;
        preferences =
                picture.table().vms().stream().map(PlacementRules::preference).toList();
    }

    /** Returns one problem for each broken rule. */
    List<Problem> brokenRules() {
        return BrokenRule.in(withoutStarts(), preferences).stream()
                // The rules count a migrating VM on its destination, where it does not run yet.
                .filter(rule -> rule.vms().stream().allMatch(vm -> pool.vm(vm).incomingHost() < 0))
                .<Problem>map(rule -> Finding.of(
                                Problem.Code.VM_MISPLACED,
                                sentence(rule, vm -> pool.vm(vm).host()),
                                hasBetterHost(rule)
                                        ? Advice.REBALANCE.words() + "."
                                        : "No host that satisfies the placement rule accepts VMs now. Make one available, or change the rule.")
                        .about(picture.table().vms().get(rule.vms().get(0)))
                        .variant(rule.kind().name()))
                .toList();
    }

    /** A VM that only waits for its start on a host does not run there. */
    private PlannerPool withoutStarts() {
        List<PoolPicture.Vm> vms = picture.vms();
        List<Integer> starting = IntStream.range(0, vms.size())
                .filter(vm -> vms.get(vm).state() == PoolPicture.VmState.STARTS)
                .boxed()
                .toList();
        return starting.isEmpty() ? pool : relaxed(starting, vm -> vm.on(PlannerVm.NO_HOST));
    }

    /** Leaves memory out, which a rebalance may free. */
    private boolean hasBetterHost(BrokenRule rule) {
        return rule.vms().stream().anyMatch(vm -> {
            long fit = HostSet.without(
                    PlacementRules.fitHosts(picture.table().vms().get(vm)),
                    pool.vm(vm).host());
            long wanted = rule.kind() == BrokenRule.Kind.PREFERRED_HOSTS
                    ? fit & preferences.get(vm).hosts()
                    : fit;
            return picture.hosts().stream()
                    .anyMatch(host ->
                            HostSet.contains(wanted, host) && pool.host(host).enabled());
        });
    }

    /** Reports that the pool must tolerate the loss of a rack, but does not. */
    Optional<Problem> rackProblem() {
        PoolTable table = picture.table();
        if (!table.haEnabled() || !table.poolAttributes().isSet(Attribute.TOLERATE_RACK)) {
            return Optional.empty();
        }
        RackTolerance racks = racks();
        if (racks.racks().isEmpty()) {
            return Optional.of(Finding.of(
                    Problem.Code.NO_RACKS,
                    "The pool must tolerate the loss of a rack, but no host is in a rack.",
                    "Name the rack of each host."));
        }
        return racks.brokenBy()
                .map(rack -> Finding.of(
                        Problem.Code.RACK_NOT_TOLERATED,
                        sentence(racks),
                        remedy(
                                        relaxed -> new SearchingPlanner()
                                                .rackTolerance(relaxed)
                                                .survives(),
                                        " in other racks") + ", or drop the target."));
    }

    /** Advises how to reach a target. More memory does not help if a rule is in the way, so that rule is named. */
    String remedy(Predicate<PlannerPool> reachesTarget, String where) {
        List<Integer> unarmed =
                picture.hosts().stream().filter(picture::lacksWatchdog).toList();
        PlannerPool.Builder armed = pool.toBuilder();
        unarmed.forEach(host -> armed.set(host, pool.host(host).enabled(true)));
        if (!unarmed.isEmpty() && reachesTarget.test(armed.build())) {
            return "Arm the watchdog of "
                    + Words.few(unarmed.stream().map(picture::name).toList());
        }
        List<Integer> apart = protectedVms(
                vm -> picture.table().vms().get(vm).hardGroup() && pool.vm(vm).group() != PlannerVm.NO_GROUP);
        if (!apart.isEmpty() && reachesTarget.test(relaxed(apart, vm -> vm.inGroup(PlannerVm.NO_GROUP)))) {
            return "Add a host" + where + ", relax the anti-affinity rule that always keeps " + names(apart) + " apart";
        }
        List<Integer> pinned = protectedVms(vm -> pool.vm(vm).allowedHosts() != null);
        if (!pinned.isEmpty() && reachesTarget.test(relaxed(pinned, vm -> vm.allowedOn(-1L)))) {
            return "Let " + names(pinned) + " run on more hosts" + where;
        }
        List<String> out = hostNames(host -> !picture.isIn(host) || picture.isOff(host));
        List<String> closed = hostNames(host -> picture.isIn(host) && picture.refusesVms(host));
        return (out.isEmpty() ? "Add a host" : "Bring " + Words.few(out) + " back")
                + (closed.isEmpty() ? "" : ", let " + Words.few(closed) + " take VMs again")
                + ", free some memory"
                + (pool.resources().isEmpty() ? "" : " or " + String.join(" or ", pool.resources())) + where;
    }

    private List<String> hostNames(Predicate<Integer> condition) {
        return picture.hosts().stream().filter(condition).map(picture::name).toList();
    }

    private List<Integer> protectedVms(IntPredicate condition) {
        return IntStream.range(0, picture.table().vms().size())
                .filter(vm -> pool.vm(vm).protection() == Protection.PROTECTED)
                .filter(condition)
                .boxed()
                .toList();
    }

    private PlannerPool relaxed(List<Integer> vms, UnaryOperator<PlannerVm> change) {
        PlannerPool.Builder relaxed = pool.toBuilder();
        vms.forEach(vm -> relaxed.set(vm, change.apply(pool.vm(vm))));
        return relaxed.build();
    }

    RackTolerance racks() {
        return new SearchingPlanner().rackTolerance(pool);
    }

    /** Says whether the pool survives the loss of any one rack. */
    String sentence(RackTolerance racks) {
        if (racks.survives()) {
            return "The pool can tolerate the loss of any one of its "
                    + racks.racks().size() + " racks.";
        }
        CounterExample example = racks.counterExample().orElseThrow();
        return "The pool cannot tolerate the loss of rack "
                + racks.brokenBy().orElseThrow().name() + ": "
                + (example.certain() ? "no host could take " : "no host was found for ")
                + names(example.leftOver().stream().map(LeftOver::vm).toList()) + ".";
    }

    /** Returns the migrations that restore rules and balance. Only VMs that are running normally take part. */
    Rebalancing rebalancing() {
        PlannerPool.Builder movable = pool.toBuilder();
        for (int host : picture.hosts()) {
            Manifest manifest = picture.manifest(host);
            boolean isFit = manifest != null
                    && !manifest.fitness().degraded()
                    && !manifest.fitness().unresponsive();
            if (!isFit || picture.table().hostAttributes(host).isSet(Attribute.CORDONED)) {
                movable.set(host, pool.host(host).enabled(false));
            }
        }
        List<PoolPicture.Vm> vms = picture.vms();
        Uplinks uplinks = new Uplinks(picture.table()::hostAttributes);
        for (int vm = 0; vm < vms.size(); vm++) {
            int host = pool.vm(vm).host();
            if (host >= 0 && vms.get(vm).state() != PoolPicture.VmState.RUNS) {
                movable.set(vm, pool.vm(vm).allowedOn(HostSet.of(host)));
            } else if (host >= 0) {
                long cutOff =
                        uplinks.worseThan(host, Uplinks.networksOf(vms.get(vm).record()));
                movable.set(vm, PlacementRules.without(cutOff, pool.vm(vm)));
            }
        }
        return Rebalancing.of(movable.build(), preferences, target(), PlannerLimits.QUICK);
    }

    int target() {
        return picture.target();
    }

    int countBrokenRules() {
        return BrokenRule.in(pool, preferences).size();
    }

    /** Returns the master's input to the planner, for a variant of the pool. */
    Placing placing(PlannerPool variant) {
        return new Placing(variant, preferences, target());
    }

    /** For each VM on the given host, returns where maintenance would move it; -1 for nowhere. */
    public Map<VmRecord, Integer> without(int host) {
        List<VmRecord> records = picture.table().vms();
        List<HostDrain.Leaver> leavers = IntStream.range(0, records.size())
                .filter(vm -> picture.vms().get(vm).host() == host)
                .mapToObj(vm -> new HostDrain.Leaver(
                        vm, pool.vm(vm), records.get(vm).protection() == VmRecord.Protection.RESTART, false))
                .toList();
        FailoverPlan plan = new HostDrain(placing(pool), HostSet.of(host), leavers).plan(new SearchingPlanner());
        Map<VmRecord, Integer> places = new LinkedHashMap<>();
        leavers.forEach(leaver -> places.put(records.get(leaver.place()), plan.hostOf(leaver.place())));
        return places;
    }

    /** Names the members that have room for one of these VMs, but no armed watchdog. */
    public List<String> unarmedWithRoom(List<VmRecord> vms) {
        List<PlannerVm> planned = vms.stream()
                .map(vm -> pool.vm(picture.table().vms().indexOf(vm)))
                .toList();
        return picture.hosts().stream()
                .filter(host -> picture.lacksWatchdog(host)
                        && planned.stream().anyMatch(vm -> PlacementRules.hasRoom(pool, host, vm)))
                .map(picture::name)
                .toList();
    }

    /** Describes the rules that stay broken after the migrations. */
    List<String> stillBroken(Rebalancing rebalancing) {
        Map<Integer, Integer> moved = new HashMap<>();
        rebalancing.moves().forEach(move -> moved.put(move.vm(), move.to()));
        return rebalancing.stillBroken().stream()
                .map(rule -> sentence(rule, vm -> moved.getOrDefault(vm, placeOf(vm))))
                .toList();
    }

    private int placeOf(int vm) {
        return pool.vm(vm).incomingHost() >= 0
                ? pool.vm(vm).incomingHost()
                : pool.vm(vm).host();
    }

    private String sentence(BrokenRule rule, Function<Integer, Integer> hostOf) {
        int first = rule.vms().get(0);
        VmRecord record = picture.table().vms().get(first);
        List<String> hosts =
                rule.vms().stream().map(hostOf).distinct().map(picture::name).toList();
        String vms = names(rule.vms());
        return switch (rule.kind()) {
            case ALLOWED_HOSTS -> vms + " runs on " + hosts.get(0) + ", " + whyUnfit(record, hostOf.apply(first)) + ".";
            case PREFERRED_HOSTS ->
                vms + " runs on " + hosts.get(0) + ", but prefers "
                        + Words.few(picture.pool()
                                .names(preferences.get(first).hosts()
                                        & picture.pool().countedHosts()))
                        + ".";
            case APART ->
                "The VMs of group " + record.group() + " should be apart, but " + vms + " share "
                        + (hosts.size() == 1
                                ? hosts.get(0)
                                : "rack " + pool.host(hostOf.apply(first)).rack()) + ".";
            case TOGETHER -> vms + " should share a host, but run on " + Words.few(hosts) + ".";
        };
    }

    /** The planner takes every host that could not start the VM for one that is not allowed. */
    private static String whyUnfit(VmRecord vm, int host) {
        if (!HostSet.contains(vm.allowedHosts(), host)) {
            return "which is not one of its allowed hosts";
        }
        return HostSet.contains(vm.eligibleHosts(), host)
                ? "which could not start it again"
                : "which lacks a label that it requires";
    }

    private String names(List<Integer> vms) {
        return Words.few(vms.stream().map(vm -> pool.vm(vm).name()).toList());
    }

    static Placements of(PoolPicture picture) {
        return new Placements(picture, picture.planned());
    }

    public RebalancePlan plan() {
        Rebalancing result = rebalancing();
        List<RebalancePlan.Move> moves = result.moves().stream()
                .map(move -> new RebalancePlan.Move(
                        picture.table().vms().get(move.vm()).vm().uuid(),
                        picture.pool().idOf(move.from()).uuid(),
                        picture.pool().idOf(move.to()).uuid()))
                .toList();
        return new RebalancePlan(
                moves, !picture.movesRunningVms(), result.isFewest(), result.isPartial(), stillBroken(result));
    }
}
