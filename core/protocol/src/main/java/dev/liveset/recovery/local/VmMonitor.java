package dev.liveset.recovery.local;

import dev.liveset.recovery.Claim;
import dev.liveset.recovery.Probe;
import dev.liveset.recovery.RecoveryActions;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.regions.TableIndex;
import dev.liveset.recovery.support.Probes;

/** Watches the VMs on this host for failures short of the host's death, and records their problems in the claims. */
public final class VmMonitor {
    private final DiskMonitor disks;
    private final GuestMonitor guests;
    private final HostMonitor host;

    public VmMonitor(RecoverySettings settings, RunningList list, HostMonitor host, Probes probes) {
        this.host = host;
        disks = new DiskMonitor(settings, list, probes);
        guests = new GuestMonitor(settings, list, host, probes);
    }

    void follow(TableIndex table) {
        disks.follow(table);
        guests.follow(table);
    }

    /** Watches a VM that is running under its permit. Returns whether to reset it now. */
    boolean mustReset(LocalClaim claim, VmRecord record, boolean mayReset, RecoveryView view, RecoveryActions actions) {
        claim.shortRuns.onRunning(view.nowNanos);
        disks.watch(claim, record, view, actions);
        return guests.mustReset(claim, record, mayReset, view, actions);
    }

    /** See {@link DiskMonitor#staysPaused}. */
    boolean staysPaused(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        return disks.staysPaused(claim, record, view, actions);
    }

    /** See {@link HostMonitor#resetFor}. Returns false if the VM must stay. */
    boolean resetsHostFor(
            LocalClaim claim, VmRecord record, TableIndex table, RecoveryView view, RecoveryActions actions) {
        boolean resets = actions.mayResetHost() && disks.problem(claim) == Claim.Problem.DISK_LOST_TOO_LONG;
        if (resets) {
            host.resetFor(record, disks.limitReachedNanos(claim), table, view, actions);
        }
        return resets;
    }

    /** See {@link DiskMonitor#check}. */
    Probe.Result checkDisks(VmRecord record, RecoveryView view, RecoveryActions actions) {
        return disks.check(record, view, actions);
    }

    /** See {@link DiskMonitor#recheck}. */
    void recheckDisks(VmRecord record, RecoveryView view, RecoveryActions actions) {
        disks.recheck(record, view, actions);
    }

    /** Updates what the claim tells the other hosts about the VM's problem and size. */
    void publish(LocalClaim claim, VmRecord record) {
        int size = (int) Math.min(Claim.MAX_MIB, claim.listing.memoryMib());
        int larger = record != null && size > record.memoryMib() ? size : 0;
        claim.publish(problem(claim), larger);
    }

    private Claim.Problem problem(LocalClaim claim) {
        Claim.Problem ofDisk = disks.problem(claim);
        if (claim.call.isLocked()) {
            return Claim.Problem.DISK_LOCKED;
        }
        if (ofDisk != Claim.Problem.NONE) {
            return ofDisk;
        }
        if (claim.guest.isHung()) {
            return Claim.Problem.HUNG;
        }
        if (claim.shortRuns.count() > 1) {
            return Claim.Problem.KEEPS_ENDING;
        }
        return switch (claim.listing.isHere() && !claim.isForeign() ? claim.listing.state() : VmState.GONE) {
            case PAUSED -> Claim.Problem.PAUSED;
            case CRASHED -> Claim.Problem.CRASHED;
            default -> Claim.Problem.NONE;
        };
    }
}
