package dev.liveset.io.libvirt.checks;

import java.util.function.BooleanSupplier;

/**
 * Says when routine looks at the VMs' data must rest, because NFS has just returned from a long outage. Other hosts may
 * still be away, with a write delegation that no check has recalled yet (RECOVERY, "NFS outages"). Not thread-safe.
 */
final class OutageRest {
    /** A third of the usual lease, since the other hosts may be away for longer than this one. */
    static final long OUTAGE_NANOS = 30_000_000_000L;

    /** NFS clients reconnect at different times. The pool gives them as long to return to the statefile. */
    static final long REST_NANOS = 90_000_000_000L;

    private final BooleanSupplier hasNfs;
    private long answeredNanos;
    private long untilNanos;

    OutageRest(BooleanSupplier hasNfs, long nowNanos) {
        this.hasNfs = hasNfs;
        answeredNanos = nowNanos;
        untilNanos = nowNanos;
    }

    /** Call this right after each call to the shared directory, which may have hung. */
    void onAnswer(long nowNanos) {
        if (nowNanos - answeredNanos >= OUTAGE_NANOS && hasNfs.getAsBoolean()) {
            untilNanos = nowNanos + REST_NANOS;
        }
        answeredNanos = nowNanos;
    }

    /** Returns whether the last answer came during a rest. */
    boolean isOn() {
        return untilNanos - answeredNanos > 0;
    }
}
