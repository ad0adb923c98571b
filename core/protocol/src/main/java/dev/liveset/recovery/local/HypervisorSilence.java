package dev.liveset.recovery.local;

import dev.liveset.recovery.PoolNews;
import dev.liveset.recovery.RecoveryActions;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.support.WakeTime;

/** Notices and reports a hypervisor that does not list its VMs. */
final class HypervisorSilence {
    private final RecoverySettings settings;
    private final WakeTime wake;
    private boolean hasFailed;
    private long silentNanos;
    private boolean reportedSilent;

    HypervisorSilence(RecoverySettings settings, WakeTime wake) {
        this.settings = settings;
        this.wake = wake;
    }

    void onListing(boolean ok) {
        hasFailed = !ok;
    }

    boolean isReported() {
        return reportedSilent;
    }

    /** An unresponsive hypervisor does no harm while its VMs keep running, but the operator needs to know. */
    void watch(boolean isOverdue, RecoveryView view, RecoveryActions actions) {
        if (!hasFailed && !isOverdue) {
            silentNanos = 0;
            if (reportedSilent) {
                reportedSilent = false;
                reportSilence(false, "tells again which VMs run", actions);
            }
            return;
        }
        silentNanos = silentNanos == 0 ? view.nowNanos : silentNanos;
        if (!reportedSilent && view.nowNanos - silentNanos >= RunningList.REPORT_SILENCE_NANOS) {
            reportedSilent = true;
            reportSilence(
                    true,
                    "does not tell which VMs run; those go on, but none is started, stopped or restarted in place there."
                            + " Check its service",
                    actions);
        } else if (!reportedSilent) {
            wake.at(silentNanos + RunningList.REPORT_SILENCE_NANOS);
        }
    }

    private void reportSilence(boolean now, String what, RecoveryActions actions) {
        int self = settings.self();
        actions.tell(new PoolNews.HypervisorSilent(
                self, now, "The hypervisor of host " + settings.name(self) + " " + what + "."));
    }
}
