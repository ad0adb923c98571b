package dev.liveset.recovery.local;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.regions.KnownManifest;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import dev.liveset.recovery.table.RegionKind;
import dev.liveset.recovery.table.RegionStatus;
import java.util.Set;

/**
 * Keeps a host in maintenance from starting. A new agent first reads the tables of all hosts. While the newest one has
 * its host in maintenance, it keeps reading, writes nothing and does not arm the watchdog.
 *
 * <p>Safety does not depend on this class. A host that overlooks its flag joins, receives no VMs, and leaves again.
 */
public final class MaintenanceGate {
    private static final long LOOK_NANOS = 2_000_000_000L;

    private enum State {
        READING,
        IN_MAINTENANCE,
        OPEN
    }

    private final RecoverySettings settings;
    private final DrainWatch drain;
    private final WakeTime wake;
    private PoolTable newest = PoolTable.EMPTY;
    private long newestSequence = Long.MAX_VALUE;
    private boolean hasMissedTable;
    /** Whether this host's own table is destroyed. If the host has ever promised, new masters wait for it (E1). */
    private boolean hasLostTable;

    private Manifest former;
    private long tablesUnderWay;
    private long manifestsUnderWay;
    /** Whether a running host distrusts this host's manifest on the statefile. */
    private boolean isRolledBack;
    /** Whether the writer of the newest table has started again since, and is not in a liveset with a master yet. */
    private boolean hasMasterRestarted;

    private boolean listUnderWay;
    /** Whether the local hypervisor has a VM that the pool runs. Only a starting agent can stop such a second copy. */
    private boolean hasPoolVm;

    private long askedNanos = RecoveryView.NEVER;
    private State state;

    public MaintenanceGate(RecoverySettings settings, DrainWatch drain, WakeTime wake) {
        this.drain = drain;
        this.settings = settings;
        this.wake = wake;
        state = settings.resumes() ? State.OPEN : State.READING;
    }

    /** Whether the start may begin. Until then, all region reads and VM listings are delivered to this class. */
    public boolean isOpen() {
        return state == State.OPEN;
    }

    /** Whether the host stays out of the liveset because it is in maintenance. */
    public boolean waits() {
        return state == State.IN_MAINTENANCE;
    }

    /** Returns the newest table on the statefile. */
    public PoolTable table() {
        return newest;
    }

    public String whyNotReady() {
        String name = settings.name(settings.self());
        return waits()
                ? "Host " + name + " is in maintenance until it is let in again."
                : "Host " + name + " has not read the pool's list of VMs yet.";
    }

    /** Issues any reads that are due. Returns whether the start may begin. */
    public boolean advance(RecoveryView view, RecoveryActions actions) {
        if (isOpen() || tablesUnderWay != 0 || manifestsUnderWay != 0 || listUnderWay) {
            return isOpen();
        }
        if (askedNanos != RecoveryView.NEVER) {
            rememberHostOn();
            boolean isNeeded = drain.isLetIn()
                    || hasPoolVm
                    || hasLostManifest(view)
                    || hasLostTable && former.promisedEpoch() > 0
                    || remembersHostOn()
                    || mayHoldUpVms()
                    || waits() && mayHoldUpForming(view);
            state = !isNeeded && newest.intent().isInMaintenance(settings.self()) ? State.IN_MAINTENANCE : State.OPEN;
        }
        if (isOpen()) {
            newestSequence = hasMissedTable ? Long.MAX_VALUE : newest.sequence();
            newest = PoolTable.EMPTY;
        } else if (view.nowNanos - askedNanos < LOOK_NANOS) {
            wake.at(askedNanos + LOOK_NANOS);
        } else {
            ask(view, actions);
        }
        return isOpen();
    }

    /** Returns the highest sequence number among the stored tables, or Long.MAX_VALUE unless all were read. */
    long newestSequence() {
        return newestSequence;
    }

    private void ask(RecoveryView view, RecoveryActions actions) {
        askedNanos = view.nowNanos;
        listUnderWay = waits();
        if (listUnderWay) {
            actions.listVms();
        }
        manifestsUnderWay = HostSet.with(waits() ? view.writing : HostSet.EMPTY, settings.self());
        for (long rest = manifestsUnderWay; rest != 0; rest &= rest - 1) {
            actions.readRegion(HostSet.lowest(rest), RegionKind.MANIFEST);
        }
        hasMissedTable = false;
        tablesUnderWay = HostSet.firstHosts(settings.hostCount());
        for (int host = 0; host < settings.hostCount(); host++) {
            actions.readRegion(host, RegionKind.MASTER);
        }
    }

    /**
     * Whether the previous agent ended unarmed while pool VMs may have been running here. Those VMs cannot start
     * elsewhere until an agent on this host has resolved their claims (E7), so this agent joins and then leaves.
     */
    private boolean mayHoldUpVms() {
        KnownManifest last = new KnownManifest(former);
        return !former.armed()
                && newest.vms().stream()
                        .anyMatch(vm -> last.claim(vm.vm()) != null
                                || former.mayClaim()
                                        && (vm.isAssignedTo(settings.self()) || vm.isMovingTo(settings.self())));
    }

    /**
     * Whether other hosts are starting without a master, and the previous agent did not leave cleanly. They may be
     * unable to prove that it has ended, so this agent forms the liveset with them and then leaves.
     */
    private boolean mayHoldUpForming(RecoveryView view) {
        long others = HostSet.without(view.writing, settings.self());
        boolean hasMaster = HostSet.contains(others, Permit.epochMaster(newest.epoch())) && !hasMasterRestarted;
        return others != HostSet.EMPTY && !hasMaster && (former.armed() || former.mayClaim());
    }

    /**
     * Whether this host's last manifest is missing from the statefile. No master assigns a VM until this host writes a
     * new one.
     */
    private boolean hasLostManifest(RecoveryView view) {
        if (former == null || isRolledBack) {
            return true;
        }
        KnownManifest found = new KnownManifest(former);
        Manifest kept = settings.highWater().manifest();
        int self = settings.self();
        return view.regionSequence[self] > 0 && found.isBefore(view.incarnation[self], view.regionSequence[self])
                || kept != null && found.isBefore(kept.incarnation(), kept.sequence());
    }

    /** The host may be unable to join, and so never follow the table that has ended its maintenance. */
    private void rememberHostOn() {
        PoolTable kept = settings.highWater().table();
        if ((waits() || kept.intent().isInMaintenance(settings.self()))
                && newest.sequence() > kept.sequence()
                && !newest.intent().isInMaintenance(settings.self())) {
            settings.highWater().note(newest);
        }
    }

    /** Whether this host remembers the end of its maintenance, which a restore has removed from the statefile. */
    private boolean remembersHostOn() {
        PoolTable kept = settings.highWater().table();
        return kept.sequence() > newest.sequence() && !kept.intent().isInMaintenance(settings.self());
    }

    /** @param running null if the hypervisor could not list the VMs */
    public void onVmsListed(Set<VmId> running) {
        listUnderWay = false;
        hasPoolVm =
                running != null && newest.vms().stream().anyMatch(vm -> vm.shouldRun() && running.contains(vm.vm()));
    }

    /** @param manifest null if it is unreadable */
    public void onManifest(int host, Manifest manifest) {
        if (host == settings.self()) {
            former = manifest;
        } else if (HostSet.contains(manifestsUnderWay, host)) {
            isRolledBack |= manifest != null && HostSet.contains(manifest.rolledBack(), settings.self());
            if (host == Permit.epochMaster(newest.epoch())) {
                hasMasterRestarted = manifest != null && !manifest.followed();
            }
        }
        manifestsUnderWay = HostSet.without(manifestsUnderWay, host);
    }

    /** @param table null if it is unreadable */
    public void onTable(int host, RegionStatus status, PoolTable table) {
        hasMissedTable |= status == RegionStatus.UNREADABLE;
        hasLostTable = host == settings.self() ? status == RegionStatus.NO_VALID_SLOT : hasLostTable;
        tablesUnderWay = HostSet.without(tablesUnderWay, host);
        if (table != null && table.sequence() > newest.sequence()) {
            newest = table;
        }
    }
}
