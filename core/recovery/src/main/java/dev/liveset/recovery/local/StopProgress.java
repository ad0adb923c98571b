package dev.liveset.recovery.local;

import dev.liveset.recovery.VmStop;
import dev.liveset.recovery.table.Answer;
import dev.liveset.recovery.table.RecoveryView;

/** The stop that ends a claim (RECOVERY.md, "States of a claim"). */
final class StopProgress {
    private enum State {
        NONE,
        /** The stop is completed before anything else is done. */
        STOPPING,
        /** The call has succeeded. A listing must still confirm that the VM stays down and was not migrated away. */
        CONFIRMING
    }

    /** What has come of asking the guest to shut down. */
    enum Guest {
        UNASKED,
        /** The call has returned without a shutdown. A listing must still confirm that the VM is here. */
        IGNORES,
        /** The VM is still here, and its power may not be cut. */
        STAYS_UP,
        LOSES_POWER
    }

    private State state = State.NONE;
    private Guest guest = Guest.UNASKED;
    private long beganNanos = RecoveryView.NEVER;
    private long reminderNanos;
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

    /** Notes the time, unless the stop has already begun. */
    void timeBeginning(long nowNanos) {
        beganNanos = hasBegun() ? beganNanos : nowNanos;
    }

    long beganNanos() {
        return beganNanos;
    }

    void onCallSucceeded() {
        state = State.CONFIRMING;
    }

    Guest guest() {
        return guest;
    }

    void onGuest(Guest next) {
        guest = next;
    }

    /** @param dueNanos when the guest is to be asked again */
    void onStaysUp(long dueNanos) {
        guest = Guest.STAYS_UP;
        reminderNanos = dueNanos;
    }

    boolean isReminderDue(long nowNanos) {
        return nowNanos - reminderNanos >= 0;
    }

    /** @param why says that the guest's power is being cut; empty if it is not */
    void explain(String why) {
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
        guest = Guest.UNASKED;
    }

    /** The guest stays up, and the table wants it to run again. */
    void callOff() {
        state = State.NONE;
        reason = VmStop.Reason.UNDO;
        answer = Answer.Kind.STOPPED;
    }

    /** Whether this is the end of a working guest, and not of a second copy or a failed start. */
    boolean isOrderly() {
        return reason == VmStop.Reason.SHUTDOWN || reason == VmStop.Reason.MOVE;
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
