package dev.liveset.daemon.status;

import dev.liveset.HostSet;
import dev.liveset.daemon.support.TextTable;
import dev.liveset.failover.BrokenRule;
import dev.liveset.failover.CounterExample;
import dev.liveset.failover.LeftOver;
import dev.liveset.failover.PlannerLimits;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.RackTolerance;
import dev.liveset.failover.Rebalancing;
import dev.liveset.failover.SearchingPlanner;
import dev.liveset.failover.VmPreference;
import dev.liveset.member.PoolPicture;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.PlacementRules;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** How well the pool's VMs are placed: the rules that they break, the migrations that would help, and rack losses. */
public final class Placements {
    private final PoolPicture picture;
    private final PlannerPool pool;
    private final List<VmPreference> preferences;

    /** The picture must have the manifests. */
    public Placements(PoolPicture picture) {
        this.picture = picture;
        pool = picture.planned();
        preferences =
                picture.table().vms().stream().map(PlacementRules::preference).toList();
    }

    public RackTolerance racks() {
        return new SearchingPlanner().rackTolerance(pool);
    }

    /** Says whether the pool survives the loss of any one rack. */
    public String sentence(RackTolerance racks) {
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
    public Rebalancing rebalancing() {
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
        for (int vm = 0; vm < vms.size(); vm++) {
            int host = pool.vm(vm).host();
            if (host >= 0 && vms.get(vm).state() != PoolPicture.VmState.RUNS) {
                movable.set(vm, pool.vm(vm).allowedOn(HostSet.of(host)));
            }
        }
        PoolTable table = picture.table();
        return Rebalancing.of(
                movable.build(),
                preferences,
                table.haEnabled() ? table.hostFailuresToTolerate() : 0,
                PlannerLimits.QUICK);
    }

    /** Describes the rules that stay broken after the migrations. */
    public List<String> stillBroken(Rebalancing rebalancing) {
        Map<Integer, Integer> moved = new HashMap<>();
        rebalancing.moves().forEach(move -> moved.put(move.vm(), move.to()));
        return rebalancing.stillBroken().stream()
                .map(rule ->
                        sentence(rule, vm -> moved.getOrDefault(vm, pool.vm(vm).host())))
                .toList();
    }

    private String sentence(BrokenRule rule, Function<Integer, Integer> hostOf) {
        int first = rule.vms().get(0);
        VmRecord record = picture.table().vms().get(first);
        List<String> hosts =
                rule.vms().stream().map(hostOf).distinct().map(picture::name).toList();
        String vms = names(rule.vms());
        return switch (rule.kind()) {
            case ALLOWED_HOSTS -> vms + " runs on " + hosts.get(0) + ", which is not one of its allowed hosts.";
            case PREFERRED_HOSTS ->
                vms + " runs on " + hosts.get(0) + ", but prefers "
                        + TextTable.few(picture.pool()
                                .names(preferences.get(first).hosts()
                                        & picture.pool().countedHosts()))
                        + ".";
            case APART ->
                "The VMs of group " + record.group() + " should be apart, but " + vms + " share "
                        + (hosts.size() == 1
                                ? hosts.get(0)
                                : "rack " + pool.host(hostOf.apply(first)).rack()) + ".";
            case TOGETHER -> vms + " should share a host, but run on " + TextTable.few(hosts) + ".";
        };
    }

    private String names(List<Integer> vms) {
        return TextTable.few(vms.stream().map(vm -> pool.vm(vm).name()).toList());
    }
}
