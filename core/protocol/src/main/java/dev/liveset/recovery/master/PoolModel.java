package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.failover.AntiAffinityGroup;
import dev.liveset.failover.PlannerHost;
import dev.liveset.failover.PlannerPool;
import dev.liveset.failover.PlannerVm;
import dev.liveset.failover.Protection;
import dev.liveset.recovery.Attribute;
import dev.liveset.recovery.Manifest;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PlacementRules;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.regions.KnownManifest;
import dev.liveset.recovery.regions.RegionCache;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Translates the pool into the planner's input. Hosts are identified by index, and VMs by their position in the table.
 */
final class PoolModel {
    private static final long MAX_MIB = 1L << 40;

    private final RecoverySettings settings;
    private final MasterTable table;
    private final RegionCache regionCache;
    private final AssignmentFacts assignmentFacts;
    private final PendingStarts needs;
    /** The models of settled VMs, by position. They spare a large pool from translating every VM for every plan. */
    private Settled[] settled = new Settled[0];

    /** The model of a settled VM, with everything that it depends on. */
    private record Settled(VmRecord record, boolean haEnabled, PlannerVm vm) {}

    PoolModel(
            RecoverySettings settings,
            MasterTable table,
            RegionCache regionCache,
            AssignmentFacts assignmentFacts,
            PendingStarts needs) {
        this.settings = settings;
        this.table = table;
        this.regionCache = regionCache;
        this.assignmentFacts = assignmentFacts;
        this.needs = needs;
    }

    /**
     * @param placing whether VMs that need a host now must be placed regardless of their protection, avoiding hosts on
     *     which they have just failed
     */
    PlannerPool build(RecoveryView view, boolean placing) {
        PlannerPool.Builder pool = PlannerPool.builder();
        for (int host = 0; host < settings.hostCount(); host++) {
            pool.add(host(host, view));
        }
        Map<Integer, Integer> groups = new HashMap<>();
        Set<Integer> byRack = PlacementRules.rackGroups(table.vms());
        for (VmRecord record : table.vms()) {
            if (record.group() != 0) {
                groups.computeIfAbsent(
                        record.group(),
                        group -> pool.add(
                                new AntiAffinityGroup("group " + group, record.hardGroup(), byRack.contains(group))));
            }
        }
        if (settled.length != table.size()) {
            settled = Arrays.copyOf(settled, table.size());
        }
        for (int place = 0; place < table.size(); place++) {
            pool.add(
                    table.isSettled(place)
                            ? settledVm(place, view, groups)
                            : vm(table.at(place), view, placing, groups));
        }
        return pool.build();
    }

    @SuppressWarnings("ReferenceEquality") // An edit replaces the record.
    private PlannerVm settledVm(int place, RecoveryView view, Map<Integer, Integer> groups) {
        VmRecord record = table.at(place);
        Settled known = settled[place];
        if (known == null
                || known.record != record
                || known.haEnabled != table.isHaEnabled()
                || record.group() != 0 && known.vm.group() != groups.get(record.group())) {
            settled[place] = new Settled(record, table.isHaEnabled(), vm(record, view, false, groups));
        }
        return settled[place].vm;
    }

    private PlannerHost host(int host, RecoveryView view) {
        KnownManifest known =
                host == settings.self() ? assignmentFacts.current(host, view) : regionCache.anyManifest(host);
        long memory = known == null
                ? 0
                : Math.max(0, Math.min(MAX_MIB, known.manifest().memoryMib()));
        return PlannerHost.of(settings.name(host), memory)
                .inRack(table.hostAttributes(host).get(Attribute.RACK))
                .alive(HostSet.contains(view.liveset, host))
                .enabled(isTarget(host, view));
    }

    /** Whether VMs may be placed on the host. A degraded host is better than none. */
    boolean isTarget(int host, RecoveryView view) {
        return isWilling(host, view) && (!assignmentFacts.fitness(host, view).degraded() || !hasHealthyTarget(view));
    }

    /** Returns the degraded hosts whose VMs should move, because another host is healthy. */
    long degraded(RecoveryView view) {
        long degraded = HostSet.EMPTY;
        for (long rest = view.liveset; rest != 0; rest &= rest - 1) {
            Manifest.Fitness fitness = assignmentFacts.fitness(HostSet.lowest(rest), view);
            if (fitness.degraded() && !fitness.unresponsive()) {
                degraded = HostSet.with(degraded, HostSet.lowest(rest));
            }
        }
        return degraded != 0 && hasHealthyTarget(view) ? degraded : HostSet.EMPTY;
    }

    private boolean isWilling(int host, RecoveryView view) {
        return !table.intent().isDraining(host)
                && assignmentFacts.isReceiving(host, view)
                && !assignmentFacts.fitness(host, view).unresponsive()
                && !table.hostAttributes(host).isSet(Attribute.CORDONED);
    }

    private boolean hasTarget(long hosts, RecoveryView view) {
        for (long rest = hosts & view.liveset; rest != 0; rest &= rest - 1) {
            if (isTarget(HostSet.lowest(rest), view)) {
                return true;
            }
        }
        return false;
    }

    private boolean hasHealthyTarget(RecoveryView view) {
        for (long rest = view.liveset; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (isWilling(host, view) && !assignmentFacts.fitness(host, view).degraded()) {
                return true;
            }
        }
        return false;
    }

    private PlannerVm vm(VmRecord record, RecoveryView view, boolean placing, Map<Integer, Integer> groups) {
        String name = record.name().isBlank() ? record.vm().toString() : record.name();
        boolean needed = placing && needs.isNeeded(record, view);
        int on = needed && !needs.diedBestEffort(record, view) ? PlannerVm.NO_HOST : occupied(record, view);
        PlannerVm vm = PlannerVm.named(name, Math.max(1, Math.min(MAX_MIB, record.memoryMib())))
                .on(on)
                .with(protection(record, needed && on == PlannerVm.NO_HOST))
                .ordered(record.order(), Duration.ofMillis(Math.max(0, record.startDelayMillis())));
        long all = HostSet.firstHosts(settings.hostCount());
        long allowed = record.allowedHosts() & all;
        if (needed) {
            allowed &= needs.candidates(record, view);
        }
        long fit = allowed & PlacementRules.fitHosts(record);
        // A check can be wrong, so a VM that would otherwise stay down is tried on the hosts that fail it.
        if (fit != allowed && (!needed || hasTarget(fit, view))) {
            allowed = fit;
        }
        if (!HostSet.isSubset(all & ~view.vacant, allowed)) {
            vm = vm.allowedOn(allowed);
        }
        if (record.group() != 0) {
            vm = vm.inGroup(groups.get(record.group()));
        }
        Permit move = record.move();
        boolean arriving = move != null && on != PlannerVm.NO_HOST && move.host() != on && isConfigured(move);
        return arriving ? vm.migratingTo(move.host()) : vm;
    }

    private Protection protection(VmRecord record, boolean toBePlaced) {
        if (toBePlaced) {
            return Protection.PROTECTED;
        }
        if (!record.shouldRun()) {
            return Protection.UNPROTECTED;
        }
        return switch (record.protection()) {
            case RESTART -> table.isHaEnabled() ? Protection.PROTECTED : Protection.UNPROTECTED;
            case BEST_EFFORT -> Protection.BEST_EFFORT;
            case UNPROTECTED -> Protection.UNPROTECTED;
        };
    }

    /**
     * Returns the host whose memory the VM occupies: the host that claims it, or else its assigned host if that has not
     * answered.
     */
    private int occupied(VmRecord record, RecoveryView view) {
        int claimer = assignmentFacts.claimer(record.vm(), view);
        if (claimer >= 0) {
            return claimer;
        }
        Permit assignment = record.assignment();
        if (!record.desiredRunning() || assignment == null) {
            return PlannerVm.NO_HOST;
        }
        boolean answered = assignmentFacts.answer(record.vm(), assignment) != null;
        return answered || !isConfigured(assignment) ? PlannerVm.NO_HOST : assignment.host();
    }

    /** False if the table dates from a time when the pool had more hosts. */
    private boolean isConfigured(Permit permit) {
        return permit.host() < settings.hostCount();
    }
}
