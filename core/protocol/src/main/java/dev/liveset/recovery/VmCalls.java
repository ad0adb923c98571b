package dev.liveset.recovery;

import dev.liveset.RuleBranch;
import dev.liveset.VmId;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Starts, stops and moves VMs through the hypervisor, and updates their claims with the results. Each VM has at most
 * one call in progress. A call that misses its deadline is still in progress. Its claim becomes UNKNOWN, and remains
 * until the call has returned and a stop is confirmed (E5).
 */
final class VmCalls {
    static final long RETRY_NANOS = 1_000_000_000L;
    static final int MAX_FAILURES = 3;
    /** A run that ends within this time of its start counts as short. */
    static final long SHORT_RUN_NANOS = 60_000_000_000L;

    static final long LONGEST_PAUSE_NANOS = 300_000_000_000L;

    /** A start on a locked disk is retried often for as long as an NFS lease usually lasts, and then less often. */
    private static final int QUICK_LOCK_RETRIES = 60;

    private static final long QUICK_LOCK_RETRY_NANOS = 2_000_000_000L;
    private static final long LOCK_RETRY_NANOS = 10_000_000_000L;

    private final RecoverySettings settings;
    private final OwnManifest own;
    private final RunningList list;
    private final WakeTime wake;
    private long calls;
    /**
     * The hypervisor's message about a failed call.
     *
     * @param to the destination if the call was a live migration, or else -1
     */
    record Trouble(String words, int to) {}

    /** The last failed call for each VM, until it is reported. */
    private final Map<VmId, Trouble> troubles = new LinkedHashMap<>();

    VmCalls(RecoverySettings settings, OwnManifest own, RunningList list, WakeTime wake) {
        this.settings = settings;
        this.own = own;
        this.list = list;
        this.wake = wake;
    }

    /** Starts the VM under its durable claim, unless the last attempt or run has only just failed. */
    void start(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        if (isTime(claim, view) && isPauseOver(claim, view)) {
            claim.called = true;
            claim.counted = false;
            claim.missing = false;
            claim.missingNanos = 0;
            claim.ending = null;
            claim.seen = VmState.RUNNING; // A crash of the last run says nothing about this one.
            claim.guest = null;
            claim.startedNanos = view.nowNanos;
            claim.callId = ++calls;
            actions.startVm(record, claim.permit, claim.callId);
        }
    }

    /**
     * Counts the end of the VM's last run, whether its process is gone or its guest has crashed. Returns whether the VM
     * has ended soon after its start so often that another host should try.
     */
    boolean keepsEnding(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        boolean hasEnded = claim.missingNanos != 0 || claim.seen == VmState.CRASHED;
        if (hasEnded && claim.startedNanos != 0 && !claim.counted) {
            claim.counted = true;
            claim.endedNanos = claim.missingNanos == 0 ? view.nowNanos : claim.missingNanos;
            boolean isShort = claim.endedNanos - claim.startedNanos < SHORT_RUN_NANOS;
            claim.shortLives = isShort ? claim.shortLives + 1 : 0;
            if (claim.shortLives == MAX_FAILURES) {
                actions.tell(
                        new PoolNews.KeepsEnding(
                                claim.vm,
                                settings.self(),
                                claim.shortLives,
                                "VM " + record.name() + " has ended " + claim.shortLives
                                        + " times soon after its start on host "
                                        + settings.name(settings.self())
                                        + "; other hosts are tried, with growing pauses. Look at its console, or shut it down."));
            }
        }
        return claim.shortLives >= MAX_FAILURES;
    }

    /** Hands a VM that keeps ending back to the master, which treats that like a failed start. */
    void giveUp(LocalClaim claim, RecoveryView view, RecoveryActions actions) {
        claim.answer = Answer.Kind.FAILED;
        claim.words = "it " + (claim.seen == VmState.CRASHED ? "crashed " : "ended ") + claim.shortLives
                + " times within a minute of starting";
        stop(claim, VmStop.Reason.UNDO, -1, view, actions);
    }

    /** The pause keeps growing while the host cannot hand the VM back, because it lacks the statefile. */
    private boolean isPauseOver(LocalClaim claim, RecoveryView view) {
        long pause = Math.min(LONGEST_PAUSE_NANOS, RETRY_NANOS << Math.min(Math.max(0, claim.shortLives - 1), 20));
        if (claim.shortLives > 1 && view.nowNanos - claim.endedNanos < pause) {
            wake.at(claim.endedNanos + pause);
            return false;
        }
        return true;
    }

    /**
     * Live-migrates the VM to the host that the table assigns it to. If the move fails, this host refuses it and the VM
     * stays. If the outcome is unknown, the first listing after the call returns decides.
     */
    RuleBranch move(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        if (claim.movedTo == null) {
            claim.movedTo = record.assignment();
            claim.callId = ++calls;
            actions.moveVm(
                    record, claim.permit, claim.callId, record.assignment().host());
            return RuleBranch.E6_MOVED_WHILE_IT_RUNS;
        }
        if (claim.listed) {
            claim.listed = false;
            if (claim.shown) {
                return refuseMove(claim);
            }
            claim.moved = true;
            claim.moveUnconfirmed = list.reportsMigration(claim.vm);
            wake.at(view.nowNanos);
        }
        return null;
    }

    /** Keeps the claim of a VM that has left until this host has heard from the destination. */
    void awaitDestination(LocalClaim claim) {
        if (claim.state != ClaimState.UNKNOWN) {
            become(claim, ClaimState.UNKNOWN);
        }
    }

    /** Assumes that a previous agent moved the VM under this permit. The destination reports whether it really did. */
    void assumeMove(LocalClaim claim, Permit move, RecoveryView view) {
        claim.mayBePoolMove = false;
        claim.movedTo = move;
        claim.moved = true;
        claim.movedNanos = claim.missingNanos;
        claim.moveUnconfirmed = true;
        wake.at(view.nowNanos);
    }

    /** Records that the VM did not reach the pool's destination, because another tool had migrated it. */
    void missMove(LocalClaim claim) {
        claim.movedTo = null;
        claim.moved = false;
        claim.moveUnconfirmed = false;
        claim.movedNanos = 0;
        claim.missing = true;
        claim.ending = VmState.MIGRATED;
        become(claim, ClaimState.UNKNOWN);
    }

    RuleBranch refuseMove(LocalClaim claim) {
        claim.moveUnconfirmed = false;
        claim.refusedMove = claim.movedTo;
        claim.movedTo = null;
        claim.moved = false;
        claim.movedNanos = 0;
        claim.missingNanos = 0;
        own.answer(claim.vm, claim.refusedMove, Answer.Kind.REFUSED);
        become(claim, ClaimState.RUNNING);
        return RuleBranch.E6_MOVE_FAILED_AND_STAYS;
    }

    private RuleBranch onMoved(LocalClaim claim, CallOutcome outcome) {
        if (outcome == CallOutcome.TIMED_OUT) {
            become(claim, ClaimState.UNKNOWN);
            return null;
        }
        claim.callId = 0;
        if (outcome == CallOutcome.FAILED) {
            return refuseMove(claim);
        }
        claim.moved |= outcome == CallOutcome.DONE; // After a late return, the next listing decides.
        claim.listed = false;
        claim.listFloor = list.lists();
        return null;
    }

    /**
     * Ends a claim. This is immediate if no start was ever attempted under it. Otherwise the VM is stopped once
     * STOPPING is durable.
     */
    void stop(LocalClaim claim, VmStop.Reason reason, int next, RecoveryView view, RecoveryActions actions) {
        if (!claim.called) {
            end(claim, Answer.Kind.REFUSED);
            return;
        }
        if (!claim.lettingGo || claim.state != ClaimState.STOPPING && claim.state != ClaimState.UNKNOWN) {
            claim.lettingGo = true;
            claim.reason = reason;
            claim.next = next;
            claim.lockedStarts = 0;
            claim.failures = 0;
            become(claim, ClaimState.STOPPING);
        }
        if (claim.stopped && !mustStopAgain(claim)) {
            return;
        }
        if (own.isDurable(claim.stamp) && isTime(claim, view)) {
            claim.callId = ++calls;
            actions.stopVm(claim.vm, claim.permit, claim.callId, claim.reason, claim.next);
        }
    }

    /**
     * Whether an inherited VM must be stopped again, because the previous agent's start took effect late and a listing
     * shows the VM after its stop. Ends the claim once a listing does not show the VM and no such start can take effect
     * any more.
     */
    private boolean mustStopAgain(LocalClaim claim) {
        boolean isDown = claim.listed && !claim.shown && list.takenNanos() - claim.mayComeUpNanos >= 0;
        if (isDown || !claim.inherited && list.isSilent()) {
            end(claim, claim.answer);
        }
        boolean again = claim.listed && claim.shown;
        claim.stopped = !again;
        claim.listed = false;
        return again;
    }

    void end(LocalClaim claim, Answer.Kind kind) {
        list.ended(claim.vm);
        own.end(claim, kind);
    }

    private boolean isTime(LocalClaim claim, RecoveryView view) {
        if (claim.waiting) {
            claim.waiting = false;
            claim.retryAtNanos = view.nowNanos + retryNanos(claim);
        }
        if ((claim.failures > 0 || claim.lockedStarts > 0) && view.nowNanos < claim.retryAtNanos) {
            wake.at(claim.retryAtNanos);
            return false;
        }
        return true;
    }

    private static long retryNanos(LocalClaim claim) {
        if (claim.lockedStarts == 0) {
            return RETRY_NANOS;
        }
        return claim.lockedStarts <= QUICK_LOCK_RETRIES ? QUICK_LOCK_RETRY_NANOS : LOCK_RETRY_NANOS;
    }

    /** Returns the failed calls that have not been reported yet. The caller clears the map. */
    Map<VmId, Trouble> troubles() {
        return troubles;
    }

    void noteDisksUnreachable(VmId vm, String why) {
        keepWords(vm, CallOutcome.FAILED, -1, "cannot be restarted, because this host lacks its disks too: ", why);
    }

    private void keepWords(VmId vm, CallOutcome outcome, int to, String what, String why) {
        if (outcome == CallOutcome.FAILED || outcome == CallOutcome.TIMED_OUT) {
            troubles.put(vm, new Trouble(what + (why.isBlank() ? "the hypervisor gave no reason" : why), to));
        }
    }

    RuleBranch onVmStarted(VmId vm, long callId, CallOutcome outcome, String why) {
        LocalClaim claim = own.claim(vm);
        if (claim == null || claim.callId != callId) {
            return null;
        }
        keepWords(vm, outcome, -1, "could not be started: ", why);
        claim.words = why.isBlank() ? claim.words : why;
        claim.lockedStarts = 0;
        return switch (outcome) {
            case DONE -> {
                claim.callId = 0;
                claim.failures = 0;
                claim.startOrdered = false;
                claim.held = true;
                claim.missing = false;
                claim.listFloor = list.lists();
                become(claim, ClaimState.RUNNING);
                yield null;
            }
            case FAILED, RETURNED_LATE -> failed(claim);
            case TIMED_OUT -> {
                claim.doubtful = true;
                become(claim, ClaimState.UNKNOWN);
                yield RuleBranch.E5_START_TIMED_OUT;
            }
        };
    }

    /** A lock is not the fault of this host, and would stop any other host too, so the start uses up no attempt. */
    void onVmLocked(VmId vm, long callId, String why) {
        LocalClaim claim = own.claim(vm);
        if (claim == null || claim.callId != callId) {
            return;
        }
        if (claim.lockedStarts++ == 0) {
            String what = "is waiting for a lock on its disk. After a host failure, an NFS server keeps that host's"
                    + " locks until its lease expires. The hypervisor says: ";
            keepWords(vm, CallOutcome.FAILED, -1, what, why);
        }
        claim.callId = 0;
        claim.waiting = true;
        claim.counted = true;
        markNotStarted(claim);
    }

    private void markNotStarted(LocalClaim claim) {
        claim.missing = claim.state == ClaimState.RUNNING || claim.doubtful;
        if (claim.doubtful) { // The VM may have run after all, and moved to another host since.
            list.doubt(claim);
        }
    }

    private RuleBranch failed(LocalClaim claim) {
        tryAgain(claim);
        markNotStarted(claim);
        if (claim.failures < MAX_FAILURES) {
            return null;
        }
        if (claim.doubtful || claim.held) { // A VM that ran here may still be here, paused or unlisted.
            claim.lettingGo = true;
            claim.answer = Answer.Kind.FAILED;
            return RuleBranch.E5_DOUBT_ENDED_BY_A_STOP;
        }
        end(claim, Answer.Kind.FAILED);
        return null;
    }

    RuleBranch onVmStopped(VmId vm, long callId, CallOutcome outcome, String why) {
        LocalClaim claim = own.claim(vm);
        if (claim == null || claim.callId != callId) {
            return null;
        }
        if (claim.movedTo != null && !claim.lettingGo) {
            keepWords(vm, outcome, claim.movedTo.host(), "could not be moved and runs on: ", why);
            return onMoved(claim, outcome);
        }
        keepWords(vm, outcome, -1, "could not be stopped: ", why);
        switch (outcome) {
            case DONE -> {
                claim.callId = 0;
                // Stopping a VM that another tool has just migrated away also succeeds. Only a listing can tell.
                if (claim.inherited || claim.runsAgain && list.asksHowVmsEnded()) {
                    claim.stopped = true;
                    claim.listed = false;
                    claim.listFloor = list.lists();
                } else {
                    end(claim, claim.answer);
                }
            }
            case TIMED_OUT -> become(claim, ClaimState.UNKNOWN);
            case FAILED, RETURNED_LATE -> tryAgain(claim);
        }
        return outcome == CallOutcome.TIMED_OUT ? RuleBranch.STOP_TIMED_OUT : null;
    }

    private static void tryAgain(LocalClaim claim) {
        claim.callId = 0;
        claim.failures++;
        claim.waiting = true;
    }

    private void become(LocalClaim claim, ClaimState state) {
        claim.state = state;
        claim.stamp = own.touch();
    }
}
