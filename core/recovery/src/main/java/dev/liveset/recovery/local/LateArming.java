package dev.liveset.recovery.local;

import dev.liveset.Timings;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.RecoveryView;

/**
 * Follows a failed write of a manifest that says <i>armed</i> (E7). Such a write can replace a later <i>not armed</i>
 * until ten minutes after its call has returned.
 */
final class LateArming {
    private enum State {
        NONE,
        /** Results carry no time, so the next pass begins to count. */
        JUST_FAILED,
        /** The call may have missed its deadline, and may still be in progress. */
        UNRETURNED,
        RETURNED
    }

    private State state = State.NONE;
    private long readsAtFailure;
    private long landsByNanos;

    void onFailed() {
        state = State.JUST_FAILED;
    }

    boolean mayLand() {
        return state != State.NONE;
    }

    /** Returns whether the wait has ended in this pass. */
    boolean advance(RecoveryView view, WakeTime wake) {
        if (state == State.JUST_FAILED) {
            state = State.UNRETURNED;
            readsAtFailure = view.reads;
        }
        // The first read to end may have looked for hanging writes before this one failed.
        if (state == State.UNRETURNED && view.reads - readsAtFailure >= 2 && !view.hasHangingWrite) {
            state = State.RETURNED;
            landsByNanos = view.nowNanos + Timings.LATE_WRITE_NANOS;
        }
        if (state == State.RETURNED && view.nowNanos - landsByNanos >= 0) {
            state = State.NONE;
            return true;
        }
        if (mayLand()) {
            wake.at(view.nowNanos + view.timings.statefileIntervalNanos());
        }
        return false;
    }
}
