package dev.liveset.recovery.master;

import dev.liveset.recovery.RecoveryActions;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.RecoveryView;

/**
 * Reports, once for each lost host, that its last manifest is unreadable. Until it can be read, no VM that may have run
 * on that host is restarted (E4). This can be permanent if delayed writes have hidden the manifest.
 */
final class UnreadableManifestWatch {
    private static final long REPORT_AFTER_NANOS = 10_000_000_000L;

    private final RecoverySettings settings;
    private final AssignmentFacts assignmentFacts;
    private final boolean[] waits;
    private final boolean[] told;
    private final long[] sinceNanos;

    UnreadableManifestWatch(RecoverySettings settings, AssignmentFacts assignmentFacts) {
        this.settings = settings;
        this.assignmentFacts = assignmentFacts;
        waits = new boolean[settings.hostCount()];
        told = new boolean[settings.hostCount()];
        sinceNanos = new long[settings.hostCount()];
    }

    /**
     * Runs one pass. No wake time is needed, because an unreadable region is read repeatedly and each read causes a
     * pass.
     */
    void advance(RecoveryView view, RecoveryActions actions) {
        for (int host = 0; host < settings.hostCount(); host++) {
            if (!assignmentFacts.isUnknown(host, view)) {
                waits[host] = false;
                told[host] = false;
            } else if (!waits[host]) {
                waits[host] = true;
                sinceNanos[host] = view.nowNanos;
            } else if (!told[host] && view.nowNanos - sinceNanos[host] >= REPORT_AFTER_NANOS) {
                told[host] = true;
                String name = settings.name(host);
                actions.warn("The statefile does not show which VMs may be running on host " + name
                        + ", so those VMs are not started elsewhere. Bring that host back,"
                        + " or make sure that it is off and confirm that.");
            }
        }
    }
}
