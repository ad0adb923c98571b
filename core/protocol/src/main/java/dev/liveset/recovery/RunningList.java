package dev.liveset.recovery;

import dev.liveset.VmId;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Asks the hypervisor once a second which VMs are running, and compares them with the claims. It allocates nothing if
 * the answer is unchanged.
 */
final class RunningList {
    static final long LIST_NANOS = 1_000_000_000L;
    static final long REPORT_SILENCE_NANOS = 8_000_000_000L;

    private final RecoverySettings settings;
    private final OwnManifest own;
    private final WakeTime wake;
    private long lists;
    private boolean underWay;
    private boolean isUrgent;
    private long askedNanos;
    /**
     * For each VM whose claim has ended: the number of the last listing requested by then. Only a later listing says
     * anything about that VM.
     */
    private final Map<VmId, Long> ended = new HashMap<>();

    /** The state of each VM if the last listing included states; otherwise empty. */
    private final Map<VmId, VmSight> states = new HashMap<>();

    /** The VMs that began and ended a run here between the last two listings. */
    private final Set<VmId> shortRuns = new HashSet<>();

    /**
     * When the last processed listing was requested. The next field is the version of the manifest that reflects it.
     */
    private long takenNanos = RecoveryView.NEVER;

    private long takenVersion;
    private long takenLists;
    private long shownNanos = RecoveryView.NEVER;

    private boolean reportedFull;
    private boolean reportsEnds;
    /** Whether {@link #states} is from a listing, so that an end that it lacks is new. */
    private boolean hasListed;

    private boolean silent;
    private long silentNanos;
    private boolean reportedSilent;
    /** When this host's leave became durable. {@code hasLookedLast} refers to a listing since then. */
    private long saidNanos;

    private boolean hasLookedLast;

    RunningList(RecoverySettings settings, OwnManifest own, WakeTime wake) {
        this.settings = settings;
        this.own = own;
        this.wake = wake;
    }

    /** Returns the number of the last listing that was requested. */
    long lists() {
        return lists;
    }

    /** Returns when the newest listing received was requested. */
    long takenNanos() {
        return takenNanos;
    }

    /** Whether a listing has arrived that was requested after the first call of this method for the claim. */
    boolean hasLookedSince(LocalClaim claim) {
        if (claim.lookFloor == 0) {
            claim.lookFloor = lists;
        }
        return takenLists > claim.lookFloor;
    }

    /**
     * Returns when the newest listing was requested. A listing counts only once the durable manifest fully reflects it.
     */
    long shownNanos() {
        if (own.isDurable(takenVersion)) {
            shownNanos = takenNanos;
        }
        return shownNanos;
    }

    /** Whether the hypervisor may still report a migration that ended an earlier run of the VM here. */
    boolean mayReportMigration(VmId vm) {
        return reportsMigration(vm) || ended.containsKey(vm);
    }

    /** Whether this agent has received a listing. Until then, it cannot tell a new end of a VM from an old one. */
    boolean hasListed() {
        return hasListed;
    }

    /** Whether the last listing reported that the VM was migrated away. */
    boolean reportsMigration(VmId vm) {
        return state(vm) == VmState.MIGRATED;
    }

    private VmState state(VmId vm) {
        VmSight sight = states.get(vm);
        return sight == null ? null : sight.state();
    }

    void ended(VmId vm) {
        ended.put(vm, lists);
    }

    void poll(RecoveryView view, RecoveryActions actions) {
        if (own.overflows() && !reportedFull) {
            reportedFull = true;
            actions.warn("More VMs run on this host than the statefile was formatted for (" + view.room(settings)
                    + "), so not all of them are known to the pool; move the pool to a disk for more.");
        }
        watchSilence(view, actions);
        if (underWay) {
            return;
        }
        if (lists > 0 && !isUrgent && view.nowNanos - askedNanos < LIST_NANOS) {
            wake.at(askedNanos + LIST_NANOS);
            return;
        }
        ask(view, actions);
    }

    /**
     * Keeps listing VMs while the host leaves, and lists them once more when the leave is durable. Until then, another
     * tool may move a VM here. An unresponsive hypervisor accepts no VMs, so the wait for it is limited.
     */
    void pollWhileLeaving(RecoveryView view, RecoveryActions actions) {
        if (!own.isDurablyDisarmed()) {
            saidNanos = view.nowNanos;
            hasLookedLast = false;
            poll(view, actions);
            return;
        }
        hasLookedLast = takenNanos >= saidNanos || view.nowNanos - saidNanos > REPORT_SILENCE_NANOS;
        if (!hasLookedLast && !underWay) {
            ask(view, actions);
        }
        wake.at(saidNanos + REPORT_SILENCE_NANOS + 1);
    }

    /** Whether a listing has arrived that was requested after the leave became durable, or the wait for it is over. */
    boolean hasLookedLast() {
        return hasLookedLast;
    }

    private void ask(RecoveryView view, RecoveryActions actions) {
        underWay = true;
        isUrgent = false;
        askedNanos = view.nowNanos;
        lists++;
        actions.listVms();
    }

    /** An unresponsive hypervisor does no harm while its VMs keep running, but the operator needs to know. */
    private void watchSilence(RecoveryView view, RecoveryActions actions) {
        boolean late = silent || underWay && view.nowNanos - askedNanos > 2 * LIST_NANOS;
        if (!late) {
            silentNanos = 0;
            if (reportedSilent) {
                reportedSilent = false;
                reportSilence(false, "tells again which VMs run", actions);
            }
            return;
        }
        silentNanos = silentNanos == 0 ? view.nowNanos : silentNanos;
        if (!reportedSilent && view.nowNanos - silentNanos >= REPORT_SILENCE_NANOS) {
            reportedSilent = true;
            reportSilence(
                    true,
                    "does not tell which VMs run; those go on, but none is started, stopped or restarted in place there."
                            + " Look after its service",
                    actions);
        } else if (!reportedSilent) {
            wake.at(silentNanos + REPORT_SILENCE_NANOS);
        }
    }

    private void reportSilence(boolean now, String what, RecoveryActions actions) {
        int self = settings.self();
        actions.tell(new PoolNews.HypervisorSilent(
                self, now, "The hypervisor of host " + settings.name(self) + " " + what + "."));
    }

    /** Processes a listing that includes the state of each VM. */
    void onVmsSeen(Collection<VmSight> sights) {
        Set<VmId> running = new TreeSet<>();
        shortRuns.clear();
        for (VmSight sight : sights) {
            if (sight.state().isHere()) {
                running.add(sight.vm());
            } else if (hasListed && isEndOfUnseenRun(sight)) {
                shortRuns.add(sight.vm());
            }
        }
        remember(sights);
        take(running);
    }

    /** Also called with the listing at the agent's start, so that an end reported in it does not look new later. */
    void remember(Collection<VmSight> sights) {
        states.clear();
        sights.forEach(sight -> states.put(sight.vm(), sight));
        reportsEnds |= !sights.isEmpty();
        hasListed = true;
    }

    private boolean isEndOfUnseenRun(VmSight end) {
        VmSight before = states.get(end.vm());
        boolean wasSeen = before != null && before.state().isHere() && before.state() != VmState.ARRIVING;
        return end.state() != VmState.GONE && !end.equals(before) && !wasSeen && !ended.containsKey(end.vm());
    }

    /** Processes a listing, which is null if the hypervisor could not provide one. */
    void onVmsListed(Set<VmId> running) {
        if (running != null) {
            states.clear();
            hasListed = true;
            shortRuns.clear();
        }
        take(running);
    }

    private void take(Set<VmId> running) {
        if (!underWay) {
            return;
        }
        underWay = false;
        silent = running == null;
        if (silent) {
            return;
        }
        int claimed = 0;
        for (LocalClaim claim : own.claimArray()) {
            boolean runs = running.contains(claim.vm);
            claimed += runs ? 1 : 0;
            if ((claim.stopped || claim.movedTo != null) && claim.callId == 0 && lists > claim.listFloor) {
                claim.listed = true;
                claim.shown = runs;
            }
            if (claim.callId == 0 && lists > claim.listFloor) {
                see(claim, runs);
            } else if (!claim.migrationIsNews && showsRun(claim, runs)) {
                claim.migrationIsNews = true;
                own.touch();
            }
        }
        if (claimed < running.size()) {
            findUnclaimed(running);
        }
        takenLists = lists;
        takenNanos = askedNanos;
        takenVersion = own.version();
        if (!ended.isEmpty()) {
            ended.values().removeIf(floor -> floor < lists);
        }
    }

    /**
     * A listing that is too early to say where the VM is may still be the only one that shows a run. The VM may have
     * come and gone, or be running although its start has not returned.
     */
    private boolean showsRun(LocalClaim claim, boolean runs) {
        return shortRuns.contains(claim.vm) || runs && claim.state == ClaimState.UNKNOWN;
    }

    /** Marks the VM as missing until a new listing shows it. It may have moved on to another host. */
    void doubt(LocalClaim claim) {
        claim.missing = true;
        claim.unseen = true;
        claim.missingNanos = 0;
        claim.forgetMigration(); // The end that the hypervisor reports may be from an earlier run.
        claim.listFloor = lists;
    }

    private void see(LocalClaim claim, boolean runs) {
        claim.unseen = false;
        VmState state = state(claim.vm);
        VmSight here = runs ? states.get(claim.vm) : null;
        claim.memoryMib = here == null ? 0 : Math.max(0, here.memoryMib());
        claim.diskError = here == null || state != VmState.PAUSED ? VmSight.DiskError.NONE : here.diskError();
        boolean ranUnseen = shortRuns.contains(claim.vm);
        if (claim.state == ClaimState.INCOMING) {
            claim.seen = ranUnseen ? VmState.RUNNING : claim.seen;
            if (!claim.arrived && (runs && state != VmState.ARRIVING || ranUnseen)) {
                claim.arrived = true; // It stays recorded, whatever happens to the VM afterwards.
                own.touch();
            }
        }
        claim.migrationIsNews |= state != VmState.MIGRATED || ranUnseen;
        if (runs) {
            claim.seen = state == null ? VmState.RUNNING : state;
            claim.isHere = true;
            if (claim.isFound() && claim.state == ClaimState.UNKNOWN && claim.seen != VmState.ARRIVING) {
                become(claim, ClaimState.RUNNING);
            }
            if (claim.missing && claim.seen != VmState.ARRIVING) {
                claim.missing = false;
                claim.missingNanos = 0;
                claim.reportedMissing = false;
                claim.ending = null;
                claim.startOrdered = false;
                claim.outside = false;
                claim.called = true;
                claim.held = true;
                claim.failures = 0;
                claim.lockedStarts = 0;
                become(claim, ClaimState.RUNNING);
            }
        } else {
            claim.isHere = false;
            boolean isOfThisRun = !claim.startOrdered || state == VmState.MIGRATED && claim.migrationIsNews;
            if (hasLeftBeforeItsStop(claim, state)) {
                claim.lettingGo = false;
                claim.stopped = false;
                claim.missing = true;
                claim.ending = state;
                become(claim, ClaimState.UNKNOWN);
            } else if (claim.missing && state != null && isOfThisRun) {
                noteEnding(claim, state);
            } else if (claim.state == ClaimState.RUNNING || hasNotArrived(claim) || hasPassedThrough(claim, state)) {
                claim.called = true;
                claim.missing = true;
                claim.ending = state == null ? VmState.GONE : state;
                become(claim, ClaimState.UNKNOWN); // This shows the other hosts that the VM may be elsewhere.
            }
        }
    }

    /**
     * The hypervisor may report how a VM ended only after reporting it gone. A migration stays recorded until the VM is
     * back.
     */
    private void noteEnding(LocalClaim claim, VmState state) {
        if (claim.hasMigrated()) {
            return;
        }
        claim.ending = state;
        if (claim.hasMigrated()) {
            own.touch();
        }
    }

    /** Whether the pool moved the VM here, and another tool migrated it onward before the pool's move was complete. */
    private static boolean hasPassedThrough(LocalClaim claim, VmState state) {
        return claim.state == ClaimState.INCOMING && claim.arrived && state == VmState.MIGRATED;
    }

    /** Whether another tool's move to this host was aborted. */
    private static boolean hasNotArrived(LocalClaim claim) {
        return claim.isFound() && claim.state == ClaimState.UNKNOWN && !claim.missing && !claim.lettingGo;
    }

    private void become(LocalClaim claim, ClaimState state) {
        claim.state = state;
        claim.stamp = own.touch();
    }

    private void findUnclaimed(Set<VmId> running) {
        for (VmId vm : running) {
            Long floor = ended.get(vm);
            if (own.claim(vm) == null && (floor == null || floor < lists)) {
                find(vm);
            }
        }
    }

    /**
     * Claims a VM that runs here without a claim, or lists it as foreign. Together, the two lists say what may be
     * running (E2).
     */
    private void find(VmId vm) {
        LocalClaim found = LocalClaim.found(vm, settings);
        if (state(vm) == VmState.ARRIVING) {
            found.state = ClaimState.UNKNOWN; // It is still running on its source.
            found.seen = VmState.ARRIVING;
            found.isHere = true;
        }
        found.arrived = true;
        found.listFloor = lists;
        own.add(found);
    }

    /**
     * Whether the hypervisor is responding and may report how VMs ended. If so, the next listing is requested immediately.
     */
    boolean asksHowVmsEnded() {
        // A listing without an ended VM does not show whether the hypervisor reports ends.
        isUrgent = (reportsEnds || settings.movesRunningVms()) && !reportedSilent;
        return isUrgent;
    }

    /** Whether the hypervisor has been unresponsive for long enough to be reported. */
    boolean isSilent() {
        return reportedSilent;
    }

    /** Whether another tool has migrated a VM that this host is about to stop. The stop would hide the migration. */
    private static boolean hasLeftBeforeItsStop(LocalClaim claim, VmState state) {
        return (claim.state == ClaimState.STOPPING || claim.state == ClaimState.UNKNOWN && claim.lettingGo)
                && state == VmState.MIGRATED
                && claim.migrationIsNews
                && claim.called
                && claim.movedTo == null
                && !claim.hasMigrated();
    }
}
