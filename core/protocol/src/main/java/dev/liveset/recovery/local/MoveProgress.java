package dev.liveset.recovery.local;

import dev.liveset.recovery.Permit;

/** The source's side of a live migration that the pool has ordered (RECOVERY.md, "States of a claim"). */
final class MoveProgress {
    private enum State {
        NONE,
        /** The call is in progress, or has returned late and the next listing decides. */
        MIGRATING,
        /** The VM has left, but this host must still hear from the destination (E6). */
        LEFT,
        /** Only a listing shows that the VM was migrated. Another tool may have done that before the pool could. */
        LEFT_UNCONFIRMED
    }

    private State state = State.NONE;
    private Permit destination;
    private long endedNanos;
    private Permit refused;

    void begin(Permit move) {
        state = State.MIGRATING;
        destination = move;
    }

    void onLeft() {
        state = State.LEFT;
    }

    void onLeftUnconfirmed() {
        state = State.LEFT_UNCONFIRMED;
    }

    /** Records when the end of the move was first seen. */
    void timeEnd(long nanos) {
        endedNanos = endedNanos == 0 ? nanos : endedNanos;
    }

    void abandon() {
        state = State.NONE;
        destination = null;
        endedNanos = 0;
    }

    /** The VM stays here until the master has withdrawn this move. */
    void refuse(Permit move) {
        refused = move;
    }

    boolean hasRefused(Permit move) {
        return move.equals(refused);
    }

    boolean hasBegun() {
        return state != State.NONE;
    }

    boolean hasLeft() {
        return state == State.LEFT || state == State.LEFT_UNCONFIRMED;
    }

    boolean isUnconfirmed() {
        return state == State.LEFT_UNCONFIRMED;
    }

    /** Returns the destination's permit, or null if no move has begun. */
    Permit destination() {
        return destination;
    }

    long endedNanos() {
        return endedNanos;
    }
}
