package dev.liveset.recovery.local;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmStop;
import dev.liveset.recovery.regions.OwnTable;
import dev.liveset.recovery.regions.RegionCache;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.CallOutcome;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.PoolNews;
import dev.liveset.recovery.table.PoolTable;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Handles VMs that a starting agent finds running although the pool did not start them. Usually the hypervisor started
 * them at boot. If a pool VM is also running on a live host, the local copy is stopped before this host joins (E8).
 * Other domains are left alone, even if two hosts have one with the same id.
 */
final class UnmanagedVms {
    /** How long the other hosts have to show that they are running. */
    static final long LOOK_NANOS = 3_000_000_000L;

    private final RecoverySettings settings;
    private final RegionCache regionCache;
    private final OwnTable ownTable;
    private final WakeTime wake;
    /** Stops in progress. */
    private final Map<VmId, Long> stops = new HashMap<>();

    private final Map<VmId, Integer> told = new HashMap<>();
    private long sinceNanos;
    private long calls;

    UnmanagedVms(RecoverySettings settings, RegionCache regionCache, OwnTable ownTable, WakeTime wake) {
        this.ownTable = ownTable;
        this.settings = settings;
        this.regionCache = regionCache;
        this.wake = wake;
    }

    /**
     * Whether none of these VMs runs on another host. False while that is being checked or a second copy is being
     * stopped.
     */
    boolean areHarmless(Set<VmId> strangers, RecoveryView view, RecoveryActions actions) {
        if (strangers.isEmpty()) {
            return true;
        }
        if (sinceNanos == 0) {
            sinceNanos = view.nowNanos;
        }
        if (view.nowNanos - sinceNanos < LOOK_NANOS) {
            wake.at(sinceNanos + LOOK_NANOS);
            return false;
        }
        boolean harmless = stops.isEmpty();
        for (long rest = HostSet.without(view.writing, settings.self()); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (!regionCache.readSince(host, sinceNanos, view, actions)) {
                harmless = false;
                continue;
            }
            for (VmId vm : strangers) {
                Claim claim = regionCache.manifest(host).claim(vm);
                boolean runsThere = claim != null
                        && claim.state() != ClaimState.INCOMING
                        // If the state is UNKNOWN, the VM is missing there, so this may be the only copy.
                        && claim.state() != ClaimState.UNKNOWN;
                if (!runsThere || stops.containsKey(vm)) {
                    continue;
                }
                PoolTable table = claim.permit().epoch() > 0 ? null : tableFollowedBy(host, view, actions);
                if (claim.permit().epoch() > 0 || table != null && table.find(vm) != null) {
                    harmless = false;
                    stop(vm, host, actions);
                } else if (table == null) {
                    harmless = false;
                }
            }
        }
        return harmless;
    }

    /**
     * Returns the table of the master that the host follows, or null while it is being read. An unreadable table counts
     * as empty; a second copy is then stopped after the join.
     */
    private PoolTable tableFollowedBy(int host, RecoveryView view, RecoveryActions actions) {
        long epoch = regionCache.manifest(host).manifest().promisedEpoch();
        int master = Permit.epochMaster(epoch);
        if (epoch == 0 || master >= settings.hostCount()) {
            return PoolTable.EMPTY;
        }
        if (master != settings.self() && !regionCache.tryTable(master, sinceNanos, view, actions)) {
            return null;
        }
        PoolTable table = master == settings.self() ? ownTable.durable() : regionCache.table(master);
        return table == null ? PoolTable.EMPTY : table;
    }

    /** Makes the next check read the other hosts' manifests again. */
    void lookAgain() {
        sinceNanos = 0;
    }

    boolean areBeingStopped() {
        return !stops.isEmpty();
    }

    private void stop(VmId vm, int other, RecoveryActions actions) {
        if (told.put(vm, other) == null) {
            actions.tell(new PoolNews.TwoCopies(
                    vm,
                    settings.self(),
                    other,
                    "VM " + vm + " runs on " + settings.name(other) + " and was also started on "
                            + settings.name(settings.self()) + " before Liveset ran there; that second copy is"
                            + " stopped. Both may have written to its disks: check them, and switch off whatever starts"
                            + " VMs by itself when the machine boots."));
        }
        stops.put(vm, --calls);
        Permit none = new Permit(0, 0, settings.self(), settings.incarnation());
        actions.stopVm(vm, none, calls, VmStop.Reason.SECOND_COPY, other, false);
    }

    /** Called when a stop has ended; the next listing shows whether it worked. Returns whether this class issued it. */
    boolean onStopped(VmId vm, long callId, CallOutcome outcome) {
        boolean ours = Long.valueOf(callId).equals(stops.get(vm));
        if (ours && outcome != CallOutcome.TIMED_OUT) {
            stops.remove(vm);
        }
        return ours;
    }
}
