package dev.liveset.recovery.local;

import dev.liveset.recovery.VmSight;
import dev.liveset.recovery.VmState;

/** What the hypervisor's listings last said about a claimed VM. */
final class LastListing {
    /** What a listing has shown since a stop or a move returned. */
    enum Verdict {
        PENDING,
        STILL_HERE,
        ABSENT
    }

    private enum Presence {
        /** No listing has been taken since this run began. */
        UNKNOWN,
        HERE,
        GONE
    }

    private Verdict verdict = Verdict.PENDING;

    /** Only a listing with a higher number says anything about the VM. */
    private long floor;

    /** Only a listing with a higher number shows whether the VM has arrived after all; 0 until that is checked. */
    private long arrivalFloor;

    private Presence presence = Presence.UNKNOWN;
    private VmState state = VmState.RUNNING;
    private long memoryMib;
    private VmSight.DiskError diskError = VmSight.DiskError.NONE;

    void ignoreUpTo(long listing) {
        floor = listing;
    }

    boolean counts(long listing) {
        return listing > floor;
    }

    /** Returns the number that the first call passed. */
    long arrivalFloor(long lastRequested) {
        arrivalFloor = arrivalFloor == 0 ? lastRequested : arrivalFloor;
        return arrivalFloor;
    }

    /** @param sight null if the hypervisor gives no details */
    void onListed(VmSight sight) {
        presence = Presence.HERE;
        state = sight == null ? VmState.RUNNING : sight.state();
        memoryMib = sight == null ? 0 : Math.max(0, sight.memoryMib());
        diskError = sight == null || state == VmState.CRASHED && !sight.diskHangs()
                ? VmSight.DiskError.NONE
                : sight.diskError();
    }

    void onFoundArriving() {
        presence = Presence.HERE;
        state = VmState.ARRIVING;
    }

    void onAbsent() {
        presence = Presence.GONE;
        memoryMib = 0;
        diskError = VmSight.DiskError.NONE;
    }

    /** The state of the last run says nothing about a new one. */
    void onNewRun() {
        presence = isGone() ? Presence.UNKNOWN : presence;
        state = VmState.RUNNING;
    }

    /** A start that has definitely failed has begun no run. */
    void onNotStarted() {
        presence = isHere() ? presence : Presence.GONE;
    }

    void judge(boolean isListed) {
        verdict = isListed ? Verdict.STILL_HERE : Verdict.ABSENT;
    }

    void awaitVerdict() {
        verdict = Verdict.PENDING;
    }

    Verdict verdict() {
        return verdict;
    }

    boolean isHere() {
        return presence == Presence.HERE;
    }

    boolean isGone() {
        return presence == Presence.GONE;
    }

    boolean isArriving() {
        return shows(VmState.ARRIVING);
    }

    boolean shows(VmState wanted) {
        return isHere() && state == wanted;
    }

    /** Returns the VM's state in the last listing that showed it on this host. */
    VmState state() {
        return state;
    }

    /** Returns 0 if the size is unknown or the VM is not here. */
    long memoryMib() {
        return memoryMib;
    }

    boolean diskHangs() {
        return diskError == VmSight.DiskError.HANGS;
    }

    VmSight.DiskError diskError() {
        return diskError;
    }
}
