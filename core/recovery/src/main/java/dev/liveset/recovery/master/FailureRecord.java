package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.RecoveryView;
import java.util.StringJoiner;

/** Where one VM has failed (RECOVERY.md, "Where a VM has failed"). */
final class FailureRecord {
    static final long REFUSED_NANOS = 1_000_000_000L;

    /** The rounds of restarts are forgotten once the VM has run for this long. */
    private static final long RECOVERED_NANOS = 600_000_000_000L;

    /** Outages and failbacks are forgotten this long after their pause. */
    private static final long FORGET_NANOS = 3_600_000_000_000L;

    /** Paces the attempts to get a VM working again. */
    private final Backoff restarts = new Backoff("restart", 30, 300);

    /** Holds the same failures for much longer, because a VM that works has something to lose. */
    private final Backoff outages = new Backoff("outage", 300, 86_400);

    /** Counts every failback, because whatever undoes one may do so again. */
    private final Backoff failbacks = new Backoff("failback", 60, 3_600);

    /** The destinations that an evacuation or rescue has tried in vain. {@link Evacuation} ends these rounds. */
    private final Backoff moves = new Backoff("move", 0, 0);

    /** The hosts that the VM has left for their uplink. The pause begins again whenever one of them is troubled. */
    private final Backoff uplinks = new Backoff("uplink", 600, 600);

    private final Backoff[] stored = {restarts, outages, failbacks, moves, uplinks};

    private Permit noted;
    private long refused;
    private long refusedUntilNanos;

    private long runningNanos = RecoveryView.NEVER;
    private boolean exhausted;

    /** The assignment for which no successor was found among the hosts without an outage. */
    private Permit lastResortFor;

    static FailureRecord parse(String text, long nowNanos) {
        FailureRecord record = new FailureRecord();
        for (String entry : text.split(",", -1)) {
            for (Backoff part : record.stored) {
                part.restore(entry, nowNanos);
            }
        }

        return record;
    }

    /** Returns what the next master must know, which may be nothing. */
    String format() {
        StringJoiner text = new StringJoiner(",");
        for (Backoff part : stored) {
            if (!part.isEmpty()) {
                text.add(part.format());
            }
        }
        return text.toString();
    }

    /** @param isOwn whether this master issued the permit; a refusal of any other says nothing about the host */
    void onAnswer(Answer answer, boolean isOwn, long nowNanos) {
        if (answer.permit().equals(noted)) {
            return;
        }
        noted = answer.permit();
        runningNanos = RecoveryView.NEVER;
        if (answer.kind() == Answer.Kind.FAILED) {
            onFailure(noted.host(), nowNanos);
        } else if (isOwn) {
            refused = HostSet.with(refused, noted.host());
            refusedUntilNanos = nowNanos + REFUSED_NANOS;
        }
    }

    /** The VM did not start on the host, kept ending there, or lost its disk there. */
    void onFailure(int host, long nowNanos) {

        runningNanos = RecoveryView.NEVER;
        restarts.add(host, nowNanos);
        onOutage(host, nowNanos);
    }

    void onLeftForUplink(int host, long nowNanos) {
        onOutage(host, nowNanos);
        uplinks.add(host, nowNanos);
    }

    /** @param hosts those on which one of the VM's uplinks is troubled now */
    void onTroubledUplinks(long hosts, long nowNanos) {
        long left = hosts & uplinks.hosts();
        if (left != HostSet.EMPTY) {
            uplinks.add(HostSet.lowest(left), nowNanos);
        }
    }

    private void onOutage(int host, long nowNanos) {
        outages.renew(nowNanos);
        outages.add(host, nowNanos);
    }

    void onFailback(int host, long nowNanos) {
        failbacks.renew(nowNanos);
        failbacks.add(host, nowNanos);
    }

    void onFailedMove(int host, long nowNanos) {
        moves.add(host, nowNanos);
    }

    void onRunning(long nowNanos) {
        refused = HostSet.EMPTY;
        noted = null;
        runningNanos = runningNanos == RecoveryView.NEVER ? nowNanos : runningNanos;
        if (nowNanos - runningNanos >= RECOVERED_NANOS) {
            forgetRestarts();
        }
    }

    /**
     * Lets a VM that does not work try those hosts again whose pause is over.
     *
     * @param isRetried whether the VM gets more than one round
     */
    void renew(boolean isRetried, long nowNanos, WakeTime wake) {
        if (refused != 0 && nowNanos - refusedUntilNanos >= 0) {
            refused = 0;
        } else if (refused != 0) {
            wake.at(refusedUntilNanos);
        }
        if (isRetried) {
            restarts.renew(nowNanos);
            if (restarts.hosts() != HostSet.EMPTY) {
                wake.at(restarts.pauseEndsNanos());
            }
        }
    }

    void forgetRestarts() {
        restarts.clear();
        refused = HostSet.EMPTY;
        exhausted = false;
    }

    void forgetOutageOn(int host) {
        outages.remove(HostSet.of(host));
    }

    void forgetMoves() {
        moves.clear();
    }

    /** Forgets what is long past, and the hosts that were removed from the pool. */
    void age(RecoveryView view) {
        for (Backoff part : stored) {
            part.remove(view.vacant);
        }
        if (view.nowNanos - outages.pauseEndsNanos() >= FORGET_NANOS) {
            outages.clear();
        }
        if (view.nowNanos - failbacks.pauseEndsNanos() >= FORGET_NANOS) {
            failbacks.clear();
        }
        if (uplinks.barred(view.nowNanos) == HostSet.EMPTY) {
            uplinks.clear();
        }
    }

    /** Returns the hosts on which the VM is not restarted, and to which it is not rescued, in this round. */
    long barredForRestart() {
        return restarts.hosts() | refused;
    }

    /** Returns the hosts to which the pool does not move a working VM of its own accord. */
    long barredWhileWorking(long nowNanos) {
        return outages.barred(nowNanos);
    }

    long barredForFailback(long nowNanos) {
        return barredWhileWorking(nowNanos) | failbacks.barred(nowNanos) | uplinks.barred(nowNanos);
    }

    long failedMoves() {
        return moves.hosts();
    }

    /** Returns the hosts to leave out until {@link #allowLastResort} has been called for this assignment. */
    long lastResorts(Permit assignment) {
        return assignment == null || assignment.equals(lastResortFor) ? HostSet.EMPTY : outages.hosts();
    }

    /** Returns whether that leaves out fewer hosts than before. */
    boolean allowLastResort(Permit assignment) {
        boolean widens = lastResorts(assignment) != HostSet.EMPTY;
        lastResortFor = assignment;
        return widens;
    }

    boolean hasFailed() {
        return !restarts.isEmpty();
    }

    /** Whether a round of restarts or moves is open. */
    boolean isActive() {
        return hasFailed() || refused != HostSet.EMPTY || !moves.isEmpty();
    }

    boolean isEmpty() {
        return !isActive() && noted == null && outages.isEmpty() && failbacks.isEmpty() && uplinks.isEmpty();
    }

    /** Records that no host is left to try. A host that has only refused the VM still counts as untried. */
    void exhaust() {
        exhausted = hasFailed() && refused == 0;
    }

    boolean isExhausted() {
        return exhausted;
    }
}
