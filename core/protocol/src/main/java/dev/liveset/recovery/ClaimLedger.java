package dev.liveset.recovery;

import dev.liveset.HostSet;
import dev.liveset.RuleBranch;
import dev.liveset.VmId;
import java.util.HashMap;
import java.util.Map;

/**
 * The host's side of recovery. It makes the local VMs match the newest table of the promised epoch (E2, E3, E5, E9).
 * Each pass checks every claim and every VM assigned to this host, so it cannot miss a change.
 */
final class ClaimLedger {
    /** For this long after a VM has left, the master may still assign it to this host because it was seen here. */
    private static final long WANDERED_NANOS = 60_000_000_000L;

    private static final long REPORT_MISSING_NANOS = 30_000_000_000L;

    private final RecoverySettings settings;
    private final RecoveryRules rules;
    private final OwnManifest own;
    private final VmCalls calls;
    private final RunningList list;
    private final VmLocator locator;
    private final VmMonitor monitor;
    private final WakeTime wake;
    private final Map<VmId, String> reportedProblems = new HashMap<>();
    /** When each VM that ran here without a permit left again. */
    private final Map<VmId, Long> wandered = new HashMap<>();

    private TableIndex table = TableIndex.EMPTY;
    /** The last restart order among the claims in {@code lastOrderOf}, cached to avoid a search for each claim. */
    private int lastOrder;

    private LocalClaim[] lastOrderOf;

    ClaimLedger(
            RecoverySettings settings,
            RecoveryRules rules,
            OwnManifest own,
            VmCalls calls,
            RunningList list,
            VmLocator locator,
            VmMonitor monitor,
            WakeTime wake) {
        this.monitor = monitor;
        this.locator = locator;
        this.wake = wake;
        this.settings = settings;
        this.rules = rules;
        this.own = own;
        this.calls = calls;
        this.list = list;
    }

    /** Returns the table that this host follows. */
    TableIndex table() {
        return table;
    }

    /** Follows a newer table of the promised epoch. */
    void follow(PoolTable newer) {
        table = table.next(newer, settings.self());
        settings.highWater().note(newer);
        own.follow(table);
        monitor.follow(table);
        lastOrderOf = null;
        own.noteHa(newer.haOff());
        reportedProblems.keySet().removeIf(vm -> table.find(vm) == null);
        wandered.keySet().removeIf(vm -> table.find(vm) == null);
    }

    /**
     * Runs one pass.
     *
     * @param verified whether this host's manifest on disk matches what it last wrote
     */
    void converge(RecoveryView view, boolean verified, RecoveryActions actions) {
        if (view.leaves) {
            list.pollWhileLeaving(view, actions);
        }
        if (!view.online) {
            return;
        }
        list.poll(view, actions);
        reportProblems(actions);
        boolean usable = view.statefileUsable && verified;
        boolean mayClaim = !own.evacuates() && isArmedOrNeedNotBe(own.isArmed());
        long foreignMib = 0;
        for (LocalClaim claim : own.claimArray()) {
            if (claim.callId == 0) {
                rules.hit(advance(claim, view, usable, mayClaim, actions));
            }
            monitor.publish(claim, table.find(claim.vm));
            foreignMib += claim.foreign ? claim.memoryMib : 0;
        }
        own.noteForeignMemory(foreignMib);
        if (usable) {
            for (int i = table.nextGiven(0); i >= 0; i = table.nextGiven(i + 1)) {
                takeUp(table.table().vms().get(i), mayClaim, view, actions);
            }
        }
    }

    /** Reports each problem once. A failed call is retried, and usually fails in the same way. */
    private void reportProblems(RecoveryActions actions) {
        if (calls.troubles().isEmpty()) {
            return;
        }
        calls.troubles().forEach((vm, trouble) -> {
            if (!trouble.words().equals(reportedProblems.put(vm, trouble.words()))) {
                actions.tell(news(vm, trouble));
            }
        });
        calls.troubles().clear();
    }

    private PoolNews news(VmId vm, VmCalls.Trouble trouble) {
        VmRecord record = table.find(vm);
        String name = record == null ? vm.toString() : record.name();
        String sentence = "VM " + name + " on host " + settings.name(settings.self()) + " " + trouble.words();
        return trouble.to() < 0
                ? new PoolNews.CallFailed(vm, settings.self(), sentence)
                : new PoolNews.MoveFailed(vm, settings.self(), trouble.to(), sentence);
    }

    /** Takes the next action that this claim needs. Returns the reason, or null if nothing was decided. */
    private RuleBranch advance(
            LocalClaim claim, RecoveryView view, boolean usable, boolean mayClaim, RecoveryActions actions) {
        VmRecord record = table.find(claim.vm);
        claim.runsAgain = record != null && record.desiredRunning() && claim.reason != VmStop.Reason.SECOND_COPY;
        claim.wasWanted |= record != null && record.desiredRunning();
        // The end of a move is timed when it is seen, although fault handling may delay acting on it.
        if (claim.movedNanos == 0 && (claim.moved || claim.movedTo != null && claim.listed && !claim.shown)) {
            claim.movedNanos = view.nowNanos;
        }
        if (claim.moved) {
            return usable ? leave(claim, record, view, actions) : null;
        }
        note(claim, record, view, actions);
        claim.mayBePoolMove &=
                record == null || record.hasMoveTurned() && record.move().host() != settings.self();
        if (claim.hasMigrated() && claim.mayBePoolMove && record != null && !claim.lettingGo && !claim.isFound()) {
            calls.assumeMove(claim, record.move(), view);
            return null;
        }
        if (claim.hasMigrated() && isFollowedUp(claim, record)) {
            if (!usable) {
                claim.unaskedNanos = view.nowNanos;
            }
            return usable ? followMigration(claim, record, view, mayClaim, actions) : null;
        }
        if (usable && record != null && isSecondCopy(claim, record, view, actions)) {
            calls.stop(claim, VmStop.Reason.SECOND_COPY, -1, view, actions);
            return RuleBranch.SECOND_COPY_STOPPED;
        }
        Wish wish = wish(claim, record, view, usable, mayClaim);
        if (wish == Wish.RUN) {
            return run(claim, record, view, usable, mayClaim, actions);
        }
        if (!usable) {
            return null;
        }
        if (wish == Wish.MOVE) {
            return calls.move(claim, record, view, actions);
        }
        if (wish == Wish.STOP) {
            stop(claim, record, view, actions);
        } else if (wish == Wish.REFUSE_MOVE) {
            refuseMove(claim, record);
        } else if (wish == Wish.RESCUE) {
            rescue(claim, record, view, actions);
        } else if (wish == Wish.DROP) {
            drop(claim, record, view, actions);
        } else if (claim.isFound() && claim.missing && locator.isLookedFor(claim, view)) {
            wandered.put(claim.vm, view.nowNanos);
            calls.end(claim, Answer.Kind.STOPPED);
        }
        return null;
    }

    /** Whether a migration of the VM must be tracked. It need not be if the VM is foreign or has been shut down. */
    private boolean isFollowedUp(LocalClaim claim, VmRecord record) {
        if (record == null) {
            return !claim.isFound() || table == TableIndex.EMPTY;
        }
        return !claim.lettingGo && (record.gone() || record.desiredRunning());
    }

    /**
     * Keeps the claim of a VM that another tool has migrated away, until a member has the VM or the table records it as
     * gone. An ordinary answer before then would let the master start a second instance.
     */
    private RuleBranch followMigration(
            LocalClaim claim, VmRecord record, RecoveryView view, boolean mayClaim, RecoveryActions actions) {
        if (table == TableIndex.EMPTY) {
            return null; // It may be a pool VM.
        }
        if (record == null || record.gone() || isSuperseded(claim, record)) {
            // The master may be about to adopt a VM that was here only briefly.
            if (!claim.isFound() || view.nowNanos - claim.missingNanos >= VmLocator.ARRIVAL_NANOS) {
                calls.end(claim, Answer.Kind.STOPPED);
            }
            return null;
        }
        if (record.hasMoveTurned()) {
            // The destination reports only that it expects the VM. If the VM did arrive there, it is adopted.
            return claim.isFound() ? null : markOutside(claim, record, actions);
        }
        if (record.assignment() != null && record.assignment().host() == settings.self()) {
            rules.hit(adopt(claim, record.assignment(), record.isToRunNow(), mayClaim));
        }
        int there = locator.ofMigrated(claim, view, actions);
        if (there == VmLocator.OUTSIDE) {
            return claim.isFound() && !isGivenHere(record) ? null : markOutside(claim, record, actions);
        }
        if (there == VmLocator.NOWHERE) {
            claim.forgetMigration();
            own.touch();
            wake.at(view.nowNanos);
            return null;
        }
        if (there >= 0 && claim.isFound()) {
            wandered.put(claim.vm, view.nowNanos);
            calls.end(claim, Answer.Kind.STOPPED);
            return null;
        }
        return letBe(claim, record, there, view, actions);
    }

    /** Whether an operator has started the VM again, or another host has adopted it, while this host was down. */
    private boolean isSuperseded(LocalClaim claim, VmRecord record) {
        Permit given = record.assignment();
        return !claim.isFound()
                && !record.hasMoveTurned()
                && (given == null || given.host() != settings.self() && given.notOlderThan(claim.permit));
    }

    private RuleBranch markOutside(LocalClaim claim, VmRecord record, RecoveryActions actions) {
        if (!claim.outside) {
            claim.outside = true;
            claim.reportedMissing = true;
            own.touch();
            actions.tell(PoolNews.Missing.migrated(record, settings.self(), settings.name(settings.self())));
        }
        return RuleBranch.MOVED_BY_OTHERS_TO_NOBODY;
    }

    /** Releases a VM that was moved away, once it is certain where it went (E6). */
    private RuleBranch leave(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        if (claim.listed && claim.shown && claim.seen != VmState.ARRIVING) {
            return calls.refuseMove(claim); // Another tool has brought it back.
        }
        boolean isGivenUp = record == null || !record.desiredRunning();
        int there = claim.moveUnconfirmed && !isGivenUp ? locator.ofMoved(claim, view, actions) : claim.movedTo.host();
        if (there == VmLocator.OUTSIDE) {
            calls.missMove(claim);
            wake.at(view.nowNanos);
            return null;
        }
        if (isGivenUp || there >= 0 && locator.isAccountedFor(claim, view, table.table())) {
            calls.end(claim, Answer.Kind.STOPPED);
            return null;
        }
        calls.awaitDestination(claim);
        claim.missingNanos = claim.movedNanos;
        reportMissing(claim, record, view, actions);
        return RuleBranch.E6_DESTINATION_AWAITED;
    }

    /** Records when the VM went missing or was found here. Reports when it is paused or resumed. */
    private void note(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        if (claim.missing && claim.missingNanos == 0) {
            claim.missingNanos = view.nowNanos;
        }
        if (claim.isFound() && claim.foundNanos == 0) {
            claim.foundNanos = view.nowNanos;
        }
        if (claim.isFound() && !claim.arrived && !claim.reportedBootCopy && record != null && record.gone()) {
            claim.reportedBootCopy = true;
            actions.warn("VM " + record.name() + " has left the pool, but was running on host "
                    + settings.name(settings.self()) + " before its agent started. If it also runs elsewhere, stop one"
                    + " copy and check its disks. Otherwise adopt it with " + SuggestedCommands.start(record) + ".");
        }
        boolean paused = claim.seen == VmState.PAUSED
                && claim.isHere
                && !claim.missing
                && claim.diskError == VmSight.DiskError.NONE;
        if (paused != claim.reportedPaused && record != null) {
            claim.reportedPaused = paused;
            actions.tell(new PoolNews.Paused(
                    claim.vm,
                    settings.self(),
                    paused,
                    "VM " + record.name() + " on host " + settings.name(settings.self())
                            + (paused
                                    ? " is paused; it keeps its memory and disks and is not restarted."
                                    : " goes on.")));
        }
    }

    /**
     * Whether the VM was found here without a permit while another host, whose claim takes precedence, is running it.
     */
    private boolean isSecondCopy(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        boolean candidate = claim.isFound()
                && !claim.lettingGo
                && !claim.missing
                && claim.seen != VmState.ARRIVING
                && !isGivenHere(record);
        if (!candidate) {
            return false;
        }
        int other = locator.ofTwin(claim, view, actions);
        if (other < 0) {
            return false;
        }
        actions.tell(new PoolNews.TwoCopies(
                claim.vm,
                settings.self(),
                other,
                "VM " + record.name() + " runs on " + settings.name(other) + " and was also started on "
                        + settings.name(settings.self())
                        + ", by no order of the pool; that second copy is stopped. Both"
                        + " may have written to its disks: check them, and switch off whatever starts VMs by itself."));
        return true;
    }

    private boolean isGivenHere(VmRecord record) {
        Permit given = record.assignment();
        return given != null && given.host() == settings.self() && given.incarnation() == settings.incarnation();
    }

    private void stop(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        if (record == null || !record.isToRunNow()) {
            calls.stop(claim, VmStop.Reason.SHUTDOWN, -1, view, actions);
        } else if (claim.answer == Answer.Kind.FAILED) {
            calls.stop(claim, VmStop.Reason.UNDO, -1, view, actions);
        } else {
            int next = record.assignment() == null ? -1 : record.assignment().host();
            calls.stop(claim, VmStop.Reason.MOVE, next == settings.self() ? -1 : next, view, actions);
        }
    }

    /**
     * Gives up a VM whose move to this host was canceled. If the running VM has already arrived, it is stopped first.
     */
    private void drop(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        if (claim.isHere && claim.seen == VmState.ARRIVING && isStillMoved(claim, record)) {
            return; // If stopped before it has arrived, it would keep running on its source.
        }
        boolean mayCome = !claim.isHere && settings.movesRunningVms();
        // A member that has a gone VM is not the source of this move. The master adopts the VM once the move ends.
        boolean isOnItsWay =
                mayCome && isStillMoved(claim, record) && !record.gone() && !hasLeftItsSource(claim, view, actions);
        if (isOnItsWay || mayCome && !list.hasLookedSince(claim)) {
            return;
        }
        // The source may still be waiting to learn whether the VM arrived.
        Answer.Kind answer = claim.arrived ? Answer.Kind.STOPPED : Answer.Kind.REFUSED;
        // A VM that is recorded as gone is found again and adopted instead.
        if (claim.isHere && (record == null || !record.gone())) {
            claim.called = true;
            claim.answer = answer;
            calls.stop(claim, VmStop.Reason.UNDO, -1, view, actions);
        } else {
            calls.end(claim, answer);
        }
    }

    /**
     * Whether the table still has the move to this host. If so, the VM was shut down in transit, or this host was
     * disarmed.
     */
    private static boolean isStillMoved(LocalClaim claim, VmRecord record) {
        return record != null && claim.permit.equals(record.move());
    }

    private boolean hasLeftItsSource(LocalClaim claim, RecoveryView view, RecoveryActions actions) {
        claim.missingNanos = claim.missingNanos == 0 ? view.nowNanos : claim.missingNanos;
        return locator.ofArriving(claim, view, actions) == VmLocator.NOWHERE;
    }

    private enum Wish {
        RUN,
        MOVE,
        REFUSE_MOVE,
        RESCUE,
        STOP,
        DROP,
        STAY
    }

    private Wish wish(LocalClaim claim, VmRecord record, RecoveryView view, boolean usable, boolean mayClaim) {
        if (claim.lettingGo) {
            return Wish.STOP;
        }
        if (record == null) {
            return Wish.STAY;
        }
        if (record.gone() && claim.state == ClaimState.RUNNING && !own.evacuates()) {
            return Wish.STAY; // The VM is back, and the master will adopt it.
        }
        if (own.evacuates()) {
            Wish end = claim.state == ClaimState.INCOMING ? Wish.DROP : Wish.STOP;
            return isLastInOrder(record) ? end : Wish.STAY;
        }
        boolean turned = record.hasMoveTurned();
        Permit given = turned ? null : record.assignment();
        if (given != null && given.host() == settings.self() && usable) {
            rules.hit(adopt(claim, given, record.isToRunNow(), mayClaim));
        }
        if (claim.state == ClaimState.INCOMING) {
            boolean moving = record.isToRunNow() && claim.permit.equals(record.move());
            return moving && isArmedOrNeedNotBe(view.watchdogTimeoutMillis > 0) ? Wish.STAY : Wish.DROP;
        }
        if (!record.isToRunNow()) {
            return claim.isFound() && !isShutDownSinceFound(claim, record) ? Wish.STAY : Wish.STOP;
        }
        if (claim.isFound() || record.assignment() == null) {
            return Wish.STAY;
        }
        if (record.assignment().equals(claim.permit)) {
            return Wish.RUN;
        }
        boolean elsewhere = record.assignment().host() != settings.self();
        if (!elsewhere || !record.assignment().notOlderThan(claim.permit)) {
            return Wish.STAY;
        }
        if (record.assignment().equals(claim.refusedMove) && !claim.missing) {
            return Wish.STAY;
        }
        if (turned && record.hold() == VmRecord.Hold.RESCUE && claim.state == ClaimState.RUNNING && !claim.missing) {
            return Wish.RESCUE;
        }
        if (turned && movesLive(claim, record) && (!claim.missing || claim.movedTo != null) && claim.held) {
            int to = record.assignment().host();
            // A newer incarnation of that host may have no claim, so the master would not know that the VM runs there.
            boolean isMember = HostSet.contains(view.liveset, to);
            long ordered = record.assignment().incarnation();
            if (claim.movedTo == null && isMember && view.incarnation[to] > ordered) {
                return Wish.REFUSE_MOVE;
            }
            boolean isOn = claim.movedTo != null || isMember && view.incarnation[to] == ordered;
            return isOn && !record.assignment().equals(claim.refusedMove) ? Wish.MOVE : Wish.STAY;
        }
        return Wish.STOP;
    }

    /** The master repeats such a shutdown with a permit, but the next master does not know of it. */
    private static boolean isShutDownSinceFound(LocalClaim claim, VmRecord record) {
        return claim.wasWanted
                && !record.desiredRunning()
                && !record.gone()
                && claim.state == ClaimState.RUNNING
                && !claim.missing;
    }

    /** A migration that has begun is followed to its end, even if the table now asks for a cold move. */
    private boolean movesLive(LocalClaim claim, VmRecord record) {
        boolean isCold = record.hold() == VmRecord.Hold.COLD_MOVE || record.hold() == VmRecord.Hold.RESCUE;
        return settings.movesRunningVms() && (!isCold || claim.movedTo != null);
    }

    /** Stops a VM for a host that has its disk, unless a last attempt shows that the disk is back here too. */
    private void rescue(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        if (claim.diskError == VmSight.DiskError.NONE) {
            refuseMove(claim, record);
        } else if (monitor.staysPaused(claim, record, view, actions)) {
            stop(claim, record, view, actions);
        }
    }

    private void refuseMove(LocalClaim claim, VmRecord record) {
        claim.refusedMove = record.move();
        own.answer(claim.vm, record.move(), Answer.Kind.REFUSED);
    }

    /**
     * Whether no VM on this host comes after this one in restart order. A negative order counts as the largest number,
     * so it comes last.
     */
    private boolean isLastInOrder(VmRecord record) {
        if (lastOrderOf != own.claimArray()) {
            lastOrderOf = own.claimArray();
            lastOrder = 0;
            for (LocalClaim claim : lastOrderOf) {
                VmRecord other = table.find(claim.vm);
                if (other != null && Integer.compareUnsigned(other.order(), lastOrder) > 0) {
                    lastOrder = other.order();
                }
            }
        }
        return record.order() == lastOrder;
    }

    /**
     * While HA is on, an unarmed host refuses VMs, including arriving ones. They then start elsewhere. While HA is off,
     * it refuses them once it has announced a leave, because its permits then end as soon as it is removed.
     */
    private boolean isArmedOrNeedNotBe(boolean isArmed) {
        return isArmed || settings.acceptsUnarmed() || table.table().haOff() && !own.hasAnnouncedLeave();
    }

    /** Transfers an existing claim to a newer permit for the same VM. */
    private RuleBranch adopt(LocalClaim claim, Permit given, boolean wanted, boolean mayClaim) {
        if (given.equals(claim.permit) || claim.permit.notOlderThan(given)) {
            return null;
        }
        Answer answer = own.answer(claim.vm);
        if (answer != null && answer.permit().equals(given)) {
            return null;
        }
        if (!accepts(given, answer, mayClaim) || !wanted && claim.state == ClaimState.INCOMING) {
            own.answer(claim.vm, given, Answer.Kind.REFUSED);
            return null;
        }
        claim.permit = given;
        // The master may renew a permit merely because this host has a claim. That says nothing about a migrated VM.
        if (claim.missing && !claim.hasMigrated()) {
            claim.forgetMigration();
            claim.missingNanos = 0;
        }
        boolean arrives = claim.state == ClaimState.INCOMING;
        if (arrives) {
            arrive(claim);
        }
        claim.stamp = own.touch();
        claim.claimedStamp = claim.stamp;
        return arrives ? RuleBranch.E6_DESTINATION_GOES_ON : RuleBranch.PERMIT_RENEWED;
    }

    /**
     * Continues a move on its destination. With live migration, the VM may already be here. If it has not been seen
     * yet, the next listing decides.
     */
    private void arrive(LocalClaim claim) {
        if (settings.movesRunningVms() && claim.isHere && claim.seen != VmState.ARRIVING) {
            claim.state = ClaimState.RUNNING;
            claim.called = true;
            claim.held = true;
            return;
        }
        claim.state = ClaimState.CLAIMED;
        if (settings.movesRunningVms()) {
            claim.called = true; // The VM may be here, so only a confirmed stop ends the claim.
            claim.doubtful = true;
            list.doubt(claim);
            claim.migrationIsNews |= claim.inherited; // The VM may have come and gone while no agent was running.
        }
    }

    private RuleBranch run(
            LocalClaim claim,
            VmRecord record,
            RecoveryView view,
            boolean usable,
            boolean mayClaim,
            RecoveryActions actions) {
        if (claim.isHere && claim.seen == VmState.ARRIVING && !claim.missing) {
            return null;
        }
        boolean crashed = claim.seen == VmState.CRASHED && record.protection() == VmRecord.Protection.RESTART;
        boolean isProtected = record.protection() == VmRecord.Protection.RESTART
                && table.table().haEnabled();
        if (claim.state == ClaimState.RUNNING && !claim.missing && !crashed) {
            if (monitor.mustReset(claim, record, usable && isProtected && record.move() == null, view, actions)) {
                calls.stop(claim, VmStop.Reason.UNDO, -1, view, actions); // The master then restarts it.
            }
            return null;
        }
        if (claim.missing) {
            boolean ended = claim.ending == VmState.HALTED || claim.ending == VmState.STOPPED;
            if (claim.ending == VmState.SAVED || ended && record.haltedStaysDown()) {
                return usable ? letStayDown(claim, record, actions) : null;
            }
            if (claim.unseen || claim.isHere && claim.seen == VmState.ARRIVING) {
                return null;
            }
            int there = locator.ofMissing(claim, view, usable, table.table(), actions);
            if (there != VmLocator.NOWHERE) {
                return letBe(claim, record, there, view, actions);
            }
        }
        // A VM that a previous agent was in doubt about may have been listed without ever running here.
        boolean restart = claim.held && isProtected && (mayClaim || claim.mayComeUpNanos == RecoveryView.NEVER);
        boolean first = !claim.held
                && claim.permit.incarnation() == settings.incarnation()
                && mayClaim
                && (claim.called || !list.isSilent())
                && claim.permit.epoch() == own.promisedEpoch();
        if (!restart && !first) {
            if (usable) {
                calls.stop(claim, VmStop.Reason.UNDO, -1, view, actions);
            }
            return usable ? RuleBranch.E3_CLAIM_NOT_STARTED : null;
        }
        if (!own.isDurable(claim.claimedStamp)) {
            return RuleBranch.E3_START_WAITS_FOR_CLAIM;
        }
        if (!restart && (!usable || mayBeDeposed(claim, view))) {
            return null;
        }
        if (calls.keepsEnding(claim, record, view, actions) && usable) {
            calls.giveUp(claim, view, actions);
            return RuleBranch.KEEPS_ENDING;
        }
        calls.start(claim, record, view, actions);
        RuleBranch inPlace = usable ? RuleBranch.RESTARTED_IN_PLACE : RuleBranch.E9_RESTARTED_IN_PLACE;
        return restart ? inPlace : RuleBranch.E3_STARTS_UNDER_DURABLE_CLAIM;
    }

    /**
     * No watchdog resets an unarmed master that was paused and replaced, and no other host has seen the permit that it
     * gives itself. It therefore reads the statefile once more after its claim is durable. Either that read shows its
     * removal, or the next master finds the claim.
     */
    private boolean mayBeDeposed(LocalClaim claim, RecoveryView view) {
        if (view.watchdogTimeoutMillis > 0 || Permit.epochMaster(claim.permit.epoch()) != settings.self()) {
            return false;
        }
        claim.readsWhenDurable = claim.readsWhenDurable < 0 ? view.reads : claim.readsWhenDurable;
        return claim.readsWhenDurable == view.reads;
    }

    private RuleBranch letStayDown(LocalClaim claim, VmRecord record, RecoveryActions actions) {
        String how = claim.ending == VmState.SAVED
                ? "suspended to disk"
                : claim.ending == VmState.HALTED ? "switched off inside" : "stopped by hand";
        actions.tell(new PoolNews.StaysDown(
                claim.vm,
                settings.self(),
                claim.ending,
                "VM " + record.name() + " on host " + settings.name(settings.self()) + " was " + how
                        + " and stays down; start it through the pool."));
        calls.end(claim, Answer.Kind.HALTED);
        return RuleBranch.STAYS_DOWN_AS_ITS_OWNER_WANTS;
    }

    /**
     * Handles a missing VM that must not be started, because it runs on host {@code there} or may be running elsewhere.
     */
    private RuleBranch letBe(LocalClaim claim, VmRecord record, int there, RecoveryView view, RecoveryActions actions) {
        if (there < 0) {
            reportMissing(claim, record, view, actions);
            return null;
        }
        actions.tell(new PoolNews.MovedByOthers(
                claim.vm,
                there,
                "VM " + record.name() + " was moved to " + settings.name(there)
                        + " by another tool; the pool leaves it there."));
        calls.end(claim, Answer.Kind.STOPPED);
        return RuleBranch.MOVED_BY_OTHERS;
    }

    private void reportMissing(LocalClaim claim, VmRecord record, RecoveryView view, RecoveryActions actions) {
        if (claim.reportedMissing || claim.missingNanos == 0) {
            return;
        }
        if (view.nowNanos - claim.missingNanos < REPORT_MISSING_NANOS) {
            wake.at(claim.missingNanos + REPORT_MISSING_NANOS);
            return;
        }
        claim.reportedMissing = true;
        actions.tell(new PoolNews.Missing(
                claim.vm,
                settings.self(),
                "VM " + record.name() + " is gone from host " + settings.name(settings.self())
                        + " and may run on a host that does not say so; it is not started again, so that it does not run"
                        + " twice. Look for it; if it runs nowhere, shut it down through the pool and start it."));
    }

    private void takeUp(VmRecord record, boolean mayClaim, RecoveryView view, RecoveryActions actions) {
        Permit given = record.hasMoveTurned() ? null : record.assignment();
        if (given != null && given.host() == settings.self()) {
            rules.hit(takeUp(record, given, ClaimState.CLAIMED, mayClaim, view));
        }
        Permit move = record.move();
        if (move != null && move.host() == settings.self() && hasCheckedDisks(record, view, actions)) {
            rules.hit(takeUp(record, move, ClaimState.INCOMING, mayClaim, view));
        }
    }

    /** The source stops a VM that has lost its disk only after this host has claimed it, so the check comes first. */
    private boolean hasCheckedDisks(VmRecord record, RecoveryView view, RecoveryActions actions) {
        if (record.hold() != VmRecord.Hold.RESCUE || own.claim(record.vm()) != null) {
            return true;
        }
        Probe.Result result = monitor.checkDisks(record, view, actions);
        Answer answer = own.answer(record.vm());
        boolean isAnswered = answer != null && answer.permit().equals(record.move());
        if (result != null && result.outcome() != Probe.Outcome.PASSED && !isAnswered) {
            own.answer(record.vm(), record.move(), Answer.Kind.REFUSED);
            calls.noteDisksUnreachable(record.vm(), result.detail());
        }
        return result != null;
    }

    private RuleBranch takeUp(VmRecord record, Permit permit, ClaimState state, boolean mayClaim, RecoveryView view) {
        LocalClaim claim = own.claim(record.vm());
        Answer answer = own.answer(record.vm());
        if (claim != null || answer != null && answer.permit().equals(permit)) {
            return null;
        }
        if (!record.isToRunNow() || !own.hasRoom() || list.isSilent() || !accepts(permit, answer, mayClaim)) {
            own.answer(record.vm(), permit, Answer.Kind.REFUSED);
            return null;
        }
        LocalClaim taken = new LocalClaim(record.vm(), permit, state);
        taken.migrationIsNews = !list.mayReportMigration(record.vm());
        Long left = wandered.remove(record.vm());
        if (left != null && view.nowNanos - left < WANDERED_NANOS) {
            // The master assigned the VM here because it was seen here. It may now be running on another host.
            list.doubt(taken);
        }
        own.add(taken);
        return state == ClaimState.INCOMING ? RuleBranch.E6_INCOMING_CLAIMED : RuleBranch.E3_CLAIMED;
    }

    private boolean accepts(Permit permit, Answer answer, boolean mayClaim) {
        RuleBranch reason = PermitCheck.judge(settings, permit, own.promisedEpoch(), answer, mayClaim);
        rules.hit(reason);
        return reason == RuleBranch.PERMIT_ACCEPTED;
    }
}
