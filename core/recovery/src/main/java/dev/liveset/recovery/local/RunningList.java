package dev.liveset.recovery.local;

import dev.liveset.VmId;
import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;
import dev.liveset.recovery.support.LastingProblem;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.PoolNews;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Asks the hypervisor once a second which VMs are running, and compares them with the claims. It allocates nothing if
 * the answer is unchanged.
 */
public final class RunningList {
    static final long LIST_NANOS = 1_000_000_000L;
    static final long REPORT_SILENCE_NANOS = 8_000_000_000L;

    private final RecoverySettings settings;
    private final OwnManifest own;
    private final WakeTime wake;
    private long lists;
    private boolean underWay;

    /** The time from the last listing to the next. */
    private long pauseNanos = LIST_NANOS;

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
    /** The number of the newest listing that a finished pass has seen. */
    private long passedLists;

    private long shownNanos = RecoveryView.NEVER;

    private boolean reportedFull;
    private boolean reportsEnds;
    /** Whether {@link #states} is from a listing, so that an end that it lacks is new. */
    private boolean hasListed;

    private boolean hasFailed;
    private final LastingProblem silence = new LastingProblem(REPORT_SILENCE_NANOS);

    /** When this host's leave became durable. {@code hasLookedLast} refers to a listing since then. */
    private long saidNanos;

    private boolean hasLookedLast;

    public RunningList(RecoverySettings settings, OwnManifest own, WakeTime wake) {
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

    /** Whether the newest listing has arrived since the last pass. */
    boolean isFresh() {
        return takenLists > passedLists;
    }

    void endPass() {
        passedLists = takenLists;
    }

    /** Whether a listing has arrived that was requested after the first call of this method for the claim. */
    boolean hasLookedSince(LocalClaim claim) {
        return takenLists > claim.listing.arrivalFloor(lists);
    }

    /**
     * Returns when the newest listing was requested. A listing counts only once the durable manifest fully reflects it.
     */
    public long shownNanos() {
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

    boolean reportsArriving(VmId vm) {
        return state(vm) == VmState.ARRIVING;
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
                    + "), so not all of them are known to the pool; move the pool to a larger statefile.");
        }
        watchSilence(view, actions);
        if (underWay) {
            return;
        }
        if (lists > 0 && view.nowNanos - askedNanos < pauseNanos) {
            wake.at(askedNanos + pauseNanos);
            return;
        }
        ask(view, actions);
    }

    /** An unresponsive hypervisor does no harm while its VMs keep running, but the operator needs to know. */
    private void watchSilence(RecoveryView view, RecoveryActions actions) {
        boolean wasSilent = isSilent();
        silence.update(hasFailed || underWay && view.nowNanos - askedNanos > 2 * LIST_NANOS, view.nowNanos);
        silence.remind(wake);
        if (isSilent() != wasSilent) {
            String what = wasSilent
                    ? " is responding again."
                    : " is not responding. Its VMs keep running, but none is started, stopped or restarted in place"
                            + " there. Check its service.";
            actions.tell(new PoolNews.HypervisorSilent(
                    settings.self(), isSilent(), "The hypervisor of host " + settings.name(settings.self()) + what));
        }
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
    public boolean hasLookedLast() {
        return hasLookedLast;
    }

    private void ask(RecoveryView view, RecoveryActions actions) {
        underWay = true;
        pauseNanos = LIST_NANOS;
        askedNanos = view.nowNanos;
        lists++;
        actions.listVms();
    }

    /**
     * Processes a listing. That of a starting agent is only remembered, so that an end in it does not look new later.
     *
     * @param running null if the hypervisor could not list its VMs
     * @param sights empty if it gives no states
     */
    public void onListing(Set<VmId> running, Collection<VmSight> sights) {
        if (running != null) {
            remember(sights);
        }
        take(running);
    }

    private void remember(Collection<VmSight> sights) {
        shortRuns.clear();
        for (VmSight sight : sights) {
            if (!sight.state().isHere() && hasListed && isEndOfUnseenRun(sight)) {
                shortRuns.add(sight.vm());
            }
        }
        states.clear();
        for (VmSight sight : sights) {
            states.put(sight.vm(), sight);
        }
        reportsEnds |= !sights.isEmpty();
        hasListed = true;
    }

    private boolean isEndOfUnseenRun(VmSight end) {
        VmSight before = states.get(end.vm());
        boolean wasSeen = before != null && before.state().isHere() && before.state() != VmState.ARRIVING;
        return end.state() != VmState.GONE && !end.equals(before) && !wasSeen && !ended.containsKey(end.vm());
    }

    private void take(Set<VmId> running) {
        if (!underWay) {
            return;
        }
        underWay = false;
        hasFailed = running == null;
        if (hasFailed) {
            return;
        }
        int claimed = 0;
        for (LocalClaim claim : own.claimArray()) {
            boolean runs = running.contains(claim.vm);
            claimed += runs ? 1 : 0;
            claim.onListing(lists, runs, states.get(claim.vm), shortRuns.contains(claim.vm));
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
        LocalClaim found = LocalClaim.found(own, vm, reportsArriving(vm));
        if (state(vm) == VmState.PAUSED) {
            found.listing.onListed(states.get(vm)); // The master must not adopt it before the next listing.
        }
        found.listing.ignoreUpTo(lists);
        own.add(found);
    }

    /**
     * Whether the hypervisor is responding and may report how VMs ended. If so, the next listing is requested immediately.
     */
    boolean asksHowVmsEnded() {
        // A listing without an ended VM does not show whether the hypervisor reports ends.
        boolean asks = (reportsEnds || settings.movesRunningVms()) && !silence.isReported();
        pauseNanos = asks ? 0 : pauseNanos;
        return asks;
    }

    /** Whether the hypervisor has been unresponsive for long enough to be reported. */
    boolean isSilent() {
        return silence.isReported();
    }

    /** Requests the next listing at most this long after the last one. */
    void listWithin(long nanos) {
        pauseNanos = Math.min(pauseNanos, nanos);
        if (!underWay) {
            wake.at(askedNanos + pauseNanos);
        }
    }
}
