package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.recovery.local.OwnManifest;
import dev.liveset.recovery.regions.KnownManifest;
import dev.liveset.recovery.regions.RegionCache;
import dev.liveset.recovery.support.LastingProblem;
import dev.liveset.recovery.support.WakeTime;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;
import java.util.Arrays;

/**
 * Rule E2 on the master: checks that every member has promised this master's epoch, and that no host has promised a
 * higher one.
 */
final class PromiseWatch {
    private static final long REPORT_AFTER_NANOS = 10_000_000_000L;

    /** The master announces its table, a member reads it and writes its manifest, and each may wait for cycles. */
    private static final int IOS_OF_A_PROMISE = 30;

    private final RecoverySettings settings;
    private final RegionCache regionCache;
    private final OwnManifest own;
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;
    private final WakeTime wake;
    private final LastingProblem unpromised = new LastingProblem(REPORT_AFTER_NANOS);
    private final LastingProblem[] unknown;

    // These let a pass skip checking every host while nothing changes in the pool.
    private long readStamp;
    private long settledStamp = -1;
    private long settledEpoch;

    private long witnessedEpoch;

    PromiseWatch(
            RecoverySettings settings,
            RegionCache regionCache,
            OwnManifest own,
            MasterTable table,
            AssignmentFacts assignmentFacts,
            WakeTime wake) {
        this.settings = settings;
        this.regionCache = regionCache;
        this.own = own;
        this.table = table;
        this.assignmentFacts = assignmentFacts;
        this.wake = wake;
        unknown = new LastingProblem[settings.hostCount()];
        Arrays.setAll(unknown, host -> new LastingProblem(REPORT_AFTER_NANOS));
    }

    /** Whether all members had promised with nothing left to read, and nothing has changed since. */
    private boolean isSettled() {
        return settledStamp == regionCache.stamp()
                && settledEpoch == table.epoch()
                && settledEpoch == own.promisedEpoch();
    }

    /**
     * Reads the other hosts' manifests: a member's whenever it has changed, and any other host's once after it has
     * left.
     */
    void read(RecoveryView view, RecoveryActions actions) {
        if (isSettled()) {
            return;
        }
        readStamp = regionCache.stamp();
        for (int host = 0; host < settings.hostCount(); host++) {
            if (host == settings.self()) {
                continue;
            }
            boolean known = HostSet.contains(view.liveset, host)
                    ? assignmentFacts.current(host, view) != null
                    : regionCache.isReadSinceLeft(host, view);
            if (!known || regionCache.isManifestBehind(host)) {
                regionCache.wantManifest(host, view, actions);
            }
        }
    }

    /** Whether a host has promised a higher epoch than this master's. The master then takes a new one. */
    boolean isOvertaken() {
        for (int host = 0; host < settings.hostCount(); host++) {
            if (host != settings.self() && regionCache.anyPromise(host) > table.epoch()) {
                return true;
            }
        }
        return own.promisedEpoch() > table.epoch();
    }

    /** Whether all members have promised this epoch in valid manifests. A member that does not is reported once. */
    boolean haveAllPromised(RecoveryView view, RecoveryActions actions) {
        if (isSettled()) {
            return true;
        }
        long missing = HostSet.EMPTY;
        int late = -1;
        for (int host = 0; host < settings.hostCount(); host++) {
            if (HostSet.contains(view.liveset, host)) {
                KnownManifest known = assignmentFacts.current(host, view);
                if (known == null || known.manifest().promisedEpoch() != table.epoch()) {
                    missing = HostSet.with(missing, host);
                    late = regionCache.isBeingRead(host) ? late : host;
                }
            }
        }
        if (unpromised.update(late >= 0, view.nowNanos, IOS_OF_A_PROMISE * view.slowIoNanos)) {
            actions.warn("Host " + settings.name(late)
                    + " has not promised to follow the new master yet, and no VM can be assigned to any host until it does; check whether it can"
                    + " write to the statefile.");
        }
        if (HostSet.isSubset(missing, HostSet.without(view.withoutStatefile, settings.self()))) {
            witnessedEpoch = table.epoch();
        }
        if (missing == HostSet.EMPTY) {
            settledStamp = readStamp;
            settledEpoch = table.epoch();
            return true;
        }
        unpromised.remind(wake);
        return false;
    }

    /**
     * Returns the last of this host's epochs that every member with the statefile has promised. A member without it stays
     * in the pool until the master has work for it, so an application could wait for its promise forever.
     */
    long witnessedEpoch() {
        return witnessedEpoch;
    }

    /**
     * Reports each lost host whose last manifest stays unknown, and so keeps VMs from restarting (E4). No wake time is
     * needed, because the region is read repeatedly and each read causes a pass.
     */
    void reportUnknown(RecoveryView view, RecoveryActions actions) {
        for (int host = 0; host < settings.hostCount(); host++) {
            if (unknown[host].update(assignmentFacts.isUnknown(host, view), view.nowNanos)) {
                actions.warn("The statefile does not show which VMs may be running on host " + settings.name(host)
                        + ", so those VMs are not started elsewhere. Bring that host back,"
                        + " or make sure that it is off and confirm that.");
            }
        }
    }
}
