package dev.liveset.recovery;

import dev.liveset.VmId;

/** One of this host's claims, with the operations in progress for it. */
final class LocalClaim {
    final VmId vm;
    Permit permit;
    ClaimState state;
    /** The version of this host's manifest in which the permit or state last changed. */
    long stamp;
    /** The first version of this host's manifest that has the claim under this permit. */
    long claimedStamp;

    /** The number of statefile reads when the claim was first found durable, or -1. */
    long readsWhenDurable = -1;

    /** The call in progress, or 0 if there is none. A call that has missed its deadline is still in progress (E5). */
    long callId;
    /** Whether this or a previous agent ever tried to start the VM. If so, only a confirmed stop ends the claim. */
    boolean called;
    /** Whether the VM has run under this claim. If so, it may restart here, whatever epoch was promised since (E9). */
    boolean held;
    /** Whether a stop has been started. It is completed before anything else is done. */
    boolean lettingGo;
    /**
     * Whether a start missed its deadline. If so, only a confirmed stop ends the claim, even if a later start fails
     * (E5).
     */
    boolean doubtful;
    /**
     * Whether this agent found the VM or its claim at startup. A start by the previous agent may still be in progress
     * (E5), and only a listing can reveal that.
     */
    boolean inherited;
    /** Until when such a start may take effect, if its reply was lost. */
    long mayComeUpNanos = RecoveryView.NEVER;
    /** Whether the pool will start the VM again after a stop, here or elsewhere. */
    boolean runsAgain;
    /** Whether a table has wanted the VM to run at any time since this claim was made. */
    boolean wasWanted;
    /** Whether the VM was stopped, and a listing must still confirm that it stays down and was not migrated away. */
    boolean stopped;
    /** Whether the listing awaited after such a stop, or after a move with an unknown outcome, has arrived. */
    boolean listed;
    /** Whether that listing showed the VM on this host. */
    boolean shown;
    /** Why the VM is being stopped. {@code next} is the host on which it runs afterwards, or -1 if there is none. */
    VmStop.Reason reason = VmStop.Reason.UNDO;

    int next = -1;
    /** The answer to give after a confirmed stop. */
    Answer.Kind answer = Answer.Kind.STOPPED;
    /** Whether the hypervisor no longer lists the VM. */
    boolean missing;
    /** Whether the VM counts as missing only until the next listing shows whether it is here. */
    boolean unseen;
    /** When the VM was first seen to be missing, or 0 while it is not. It may have disappeared earlier. */
    long missingNanos;
    /** The last time at which the statefile was unavailable, so that other hosts' claims could not be read. */
    long unaskedNanos = RecoveryView.NEVER;
    /** How the VM ended, as far as the hypervisor knows, or null while it is here. */
    VmState ending;
    /** The hypervisor's message from the last failed start. */
    String words = "";
    /** Whether the last listing showed the VM on this host. */
    boolean isHere;
    /** Whether the VM must start whatever end the hypervisor reports, because that may be the end of an earlier run. */
    boolean startOrdered;
    /** The VM's state in the last listing that showed it on this host. */
    VmState seen = VmState.RUNNING;

    /** The VM's size in the last listing, or 0 if it is unknown or the VM is not here. */
    long memoryMib;
    /** The disk error in the last listing. */
    VmSight.DiskError diskError = VmSight.DiskError.NONE;
    /** Null unless the VM has had a disk error recently. */
    DiskMonitor.Outage outage;
    /** Null unless the guest is being probed. */
    GuestMonitor.Watch guest;
    /** How many starts in a row have failed on a locked disk. */
    int lockedStarts;
    /** What the manifest says about the VM's problem and size. */
    Claim.Problem problem = Claim.Problem.NONE;

    int largerMib;

    /** Whether the VM was found here and is not known to be in the pool table. Such a VM is only monitored. */
    boolean foreign;
    /** Whether the VM was migrated away and not found in the pool. */
    boolean outside;
    /**
     * Whether a listing has shown a state other than <i>migrated</i>, so that a reported migration cannot be from an
     * earlier run.
     */
    boolean migrationIsNews;
    /**
     * Whether a previous agent may have started a move that the pool ordered. Cleared when a table shows no such move.
     */
    boolean mayBePoolMove;
    /** Whether the pool may have moved the VM here before this agent started. Cleared if a table shows otherwise. */
    boolean mayHaveCome;

    boolean reportedPaused;
    boolean reportedMissing;
    boolean reportedBootCopy;
    /** When the VM was found here without a permit; 0 until the next pass. */
    long foundNanos;
    /** When the VM was last started here, or 0 if that is unknown. */
    long startedNanos;
    /** Whether the VM's last end has already been counted in {@code shortLives}. */
    boolean counted;
    /** When that end was seen. */
    long endedNanos;
    /** How many times in a row the VM ended soon after it started. */
    int shortLives;
    /** The destination's permit during a live migration, or else null. */
    Permit movedTo;
    /** Whether that move has succeeded. The VM has left, but this host must still hear from the destination. */
    boolean moved;
    /** Whether only a listing has shown that. Another tool may have migrated the VM before the pool could. */
    boolean moveUnconfirmed;
    /** Whether the VM of an incoming claim has run on this host, or a found VM has appeared since the boot. */
    boolean arrived;
    /** When the end of the move was seen; 0 until then. */
    long movedNanos;
    /** The permit of a failed move. The VM stays here until the master has withdrawn the move. */
    Permit refusedMove;

    int failures;
    long retryAtNanos;
    boolean waiting;
    /** Only a listing with a higher number shows whether the VM has arrived after all; 0 until that is checked. */
    long lookFloor;
    /** Only a listing with a higher number says anything about the VM. */
    long listFloor;

    LocalClaim(VmId vm, Permit permit, ClaimState state) {
        this.vm = vm;
        this.permit = permit;
        this.state = state;
    }

    /** Creates the claim for a VM that is running here without a permit from the pool. */
    static LocalClaim found(VmId vm, RecoverySettings settings) {
        LocalClaim found =
                new LocalClaim(vm, new Permit(0, 0, settings.self(), settings.incarnation()), ClaimState.RUNNING);
        found.called = true;
        found.held = true;
        return found;
    }

    /** Creates the claim for a VM that was migrated away before this agent started. */
    static LocalClaim migrated(VmId vm, Permit permit, boolean outside) {
        LocalClaim migrated = new LocalClaim(vm, permit, ClaimState.UNKNOWN);
        migrated.called = true;
        migrated.missing = true;
        migrated.ending = VmState.MIGRATED;
        migrated.outside = outside;
        migrated.mayBePoolMove = !outside;
        return migrated;
    }

    /** Whether the hypervisor reported that the VM ended on this host, and so did not move to another one. */
    boolean hasEndedHere() {
        return ending != null && ending != VmState.GONE && ending != VmState.MIGRATED;
    }

    /** Whether the hypervisor reported that another tool has migrated the VM away. */
    boolean hasMigrated() {
        return missing && ending == VmState.MIGRATED && movedTo == null;
    }

    /** Treats the VM as merely missing from now on, so that it starts here once no other member has it. */
    void forgetMigration() {
        migrationIsNews &= !hasMigrated();
        ending = VmState.GONE;
        startOrdered = true;
        outside = false;
    }

    Claim claim() {
        Claim.Migration migration = outside ? Claim.Migration.OUTSIDE : Claim.Migration.UNRESOLVED;
        return new Claim(
                vm,
                permit,
                state,
                hasMigrated() || moveUnconfirmed ? migration : Claim.Migration.NONE,
                state == ClaimState.INCOMING || isFound() ? arrived : isMigrationExplained(),
                problem,
                largerMib);
    }

    /** Whether a migration that the hypervisor reports may be from an earlier run, or is the pool's own. */
    private boolean isMigrationExplained() {
        return state != ClaimState.RUNNING && (!migrationIsNews || moved && !moveUnconfirmed);
    }

    /** Whether the VM was found running instead of being started under a permit from the pool. */
    boolean isFound() {
        return permit.epoch() == 0;
    }
}
