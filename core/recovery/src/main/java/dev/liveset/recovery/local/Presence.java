package dev.liveset.recovery.local;

import dev.liveset.recovery.VmState;
import dev.liveset.recovery.table.RecoveryView;

/** Whether a claimed VM is where its claim expects it (RECOVERY.md, "States of a claim"). */
final class Presence {
    private enum State {
        /** The VM is here, or is not expected yet. */
        AS_EXPECTED,
        /** The VM counts as missing until the next listing shows whether it is here. */
        UNCHECKED,
        /** The hypervisor no longer lists the VM. */
        MISSING,
        /** The VM was migrated away, and was not found in the pool. */
        OUTSIDE
    }

    private State state = State.AS_EXPECTED;

    /** How the VM ended, as far as the hypervisor knows, or null while it is here. */
    private VmState ending;

    /** When the search for the VM began, or 0 before that. The VM may have disappeared earlier. */
    private long sinceNanos;

    /** The last time at which the statefile was unavailable, so that other hosts' claims could not be read. */
    private long unaskedNanos = RecoveryView.NEVER;

    /** Whether the VM must start whatever end the hypervisor reports, because that may be the end of an earlier run. */
    private boolean ignoresEnds;

    /** Whether a migration that the hypervisor reports cannot be from an earlier run. */
    private boolean migrationIsNews;

    /** The VM is listed again, or is being started. */
    void expect() {
        state = State.AS_EXPECTED;
        sinceNanos = 0;
        ending = null;
    }

    void onRunning() {
        ignoresEnds = false;
    }

    void miss(VmState how) {
        state = state == State.AS_EXPECTED ? State.MISSING : state;
        ending = how;
    }

    void doubt() {
        state = State.UNCHECKED;
        sinceNanos = 0;
    }

    void onListing() {
        state = state == State.UNCHECKED ? State.MISSING : state;
    }

    void onNotInPool() {
        state = State.OUTSIDE;
    }

    /** Treats the VM as merely missing from now on, so that it starts here once no other member has it. */
    void forgetEnding(boolean wasMigration) {
        migrationIsNews &= !wasMigration;
        ending = VmState.GONE;
        ignoresEnds = true;
        state = state == State.OUTSIDE ? State.MISSING : state;
    }

    /** From now on, a migration that the hypervisor reports is one of this run. */
    void trustMigrations() {
        migrationIsNews = true;
    }

    /** Does nothing if the search has begun already. */
    void beginSearch(long nanos) {
        sinceNanos = sinceNanos == 0 ? nanos : sinceNanos;
    }

    void resetSearch() {
        sinceNanos = 0;
    }

    void onStatefileUnusable(long nowNanos) {
        unaskedNanos = nowNanos;
    }

    boolean isMissing() {
        return state != State.AS_EXPECTED;
    }

    boolean isUnchecked() {
        return state == State.UNCHECKED;
    }

    boolean isOutside() {
        return state == State.OUTSIDE;
    }

    boolean trustsMigrations() {
        return migrationIsNews;
    }

    boolean isOfThisRun(VmState end) {
        return !ignoresEnds || end == VmState.MIGRATED && migrationIsNews;
    }

    /** Whether the hypervisor reported that the VM ended on this host, and so did not move to another one. */
    boolean hasEndedHere() {
        return ending != null && ending != VmState.GONE && ending != VmState.MIGRATED;
    }

    boolean wasEndedByGuest() {
        return ending == VmState.HALTED || ending == VmState.REBOOTED;
    }

    VmState ending() {
        return ending;
    }

    long sinceNanos() {
        return sinceNanos;
    }

    /** Returns the time from which reads of other hosts' claims count for the search. */
    long readsCountFromNanos() {
        return Math.max(sinceNanos, unaskedNanos);
    }
}
