package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.RecoveryView;

/**
 * Pauses assignments while HA is being switched back on. The hosts arm their watchdogs at different times, and the
 * first to arm would otherwise receive every VM. The overcommit check is paused too.
 */
final class Rearming {
    private static final long LONGEST_NANOS = 10_000_000_000L;
    private static final long LOOK_AGAIN_NANOS = 100_000_000L;

    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    private final WakeTime wake;
    private boolean wasOff;
    private long onNanos = RecoveryView.NEVER;

    Rearming(MasterTable table, AssignmentFacts assignmentFacts, WakeTime wake) {
        this.table = table;
        this.assignmentFacts = assignmentFacts;
        this.wake = wake;
    }

    /** Whether hosts are still arming. The wait is limited, because a watchdog may fail to arm. */
    boolean isUnderWay(RecoveryView view) {
        if (table.isHaOff()) {
            wasOff = true;
            return false;
        }
        if (wasOff) {
            wasOff = false;
            onNanos = view.nowNanos;
        }
        boolean underWay = view.nowNanos - onNanos <= LONGEST_NANOS && !areAllArmed(view);
        if (underWay) {
            wake.at(view.nowNanos + LOOK_AGAIN_NANOS);
        }
        return underWay;
    }

    private boolean areAllArmed(RecoveryView view) {
        for (long rest = view.liveset; rest != 0; rest &= rest - 1) {
            if (!assignmentFacts.isReceiving(HostSet.lowest(rest), view)) {
                return false;
            }
        }
        return true;
    }
}
