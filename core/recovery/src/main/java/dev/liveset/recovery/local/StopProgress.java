package dev.liveset.recovery.local;

import dev.liveset.recovery.Answer;
import dev.liveset.recovery.VmStop;

/** The stop that ends a claim (RECOVERY.md, "States of a claim"). */
final class StopProgress {
    private enum State {
        NONE,
        /** The stop is completed before anything else is done. */
        STOPPING,
        /** The call has succeeded. A listing must still confirm that the VM stays down and was not migrated away. */
        CONFIRMING
    }

    private State state = State.NONE;
    private VmStop.Reason reason = VmStop.Reason.UNDO;
    private int nextHost = -1;
    private Answer.Kind answer = Answer.Kind.STOPPED;

    private String powerCut = "";

    void begin() {
        state = state == State.NONE ? State.STOPPING : state;
    }

    /** @param next the host on which the VM runs afterwards, or -1 */
    void begin(VmStop.Reason why, int next) {
        reason = why;
        nextHost = next;
        begin();
    }

    void onCallSucceeded() {
        state = State.CONFIRMING;
    }

    /** @param why why the guest's power was cut */
    void onPowerCut(String why) {
        powerCut = why;
    }

    /** Empty unless the power was cut. */
    String powerCut() {
        return powerCut;
    }

    void onStillListed() {
        state = State.STOPPING;
    }

    void onMigratedAway() {
        state = State.NONE;
    }

    /** Chooses the answer that the host gives once the stop is confirmed. */
    void answerWith(Answer.Kind kind) {
        answer = kind;
    }

    boolean hasBegun() {
        return state != State.NONE;
    }

    boolean isConfirming() {
        return state == State.CONFIRMING;
    }

    VmStop.Reason reason() {
        return reason;
    }

    int nextHost() {
        return nextHost;
    }

    Answer.Kind answer() {
        return answer;
    }
}
