package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolIntent;
import dev.liveset.recovery.table.RecoveryView;

/** Maintains the per-host flags in the pool table: in maintenance, leaving for a reboot, and asked to return. */
final class MaintenanceFlags {
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;

    MaintenanceFlags(MasterTable table, AssignmentFacts assignmentFacts) {
        this.table = table;
        this.assignmentFacts = assignmentFacts;
    }

    void maintenance(int host, RecoveryView view) {
        PoolIntent now = table.intent();
        set(HostSet.with(now.maintenance(), host), now.rebooting(), HostSet.without(now.recalled(), host), view);
    }

    void reboot(int host, RecoveryView view) {
        PoolIntent now = table.intent();
        long rebooting = HostSet.with(now.rebooting(), host) & view.liveset;
        set(now.maintenance(), rebooting, HostSet.without(now.recalled(), host), view);
    }

    void on(int host, RecoveryView view) {
        PoolIntent now = table.intent();
        set(
                HostSet.without(now.maintenance(), host),
                HostSet.without(now.rebooting(), host),
                HostSet.with(now.recalled(), host) & ~(now.isDraining(host) ? 0 : back(HostSet.of(host), view)),
                view);
    }

    private long back(long hosts, RecoveryView view) {
        return assignmentFacts.members(hosts, Manifest::mayClaim, view);
    }

    /** Clears the flags that are no longer needed, and those of hosts that were removed from the pool. */
    void advance(RecoveryView view) {
        PoolIntent now = table.intent();
        long rebooting = now.rebooting() & view.liveset;
        boolean isStale = now.rebootStamp() != PoolIntent.stamp(now.rebooting(), view.incarnation);
        if (isStale) {
            rebooting &= holdingPermits(view); // One of the hosts is already back. These are certainly not.
        }
        long maintenance = now.maintenance() & ~view.vacant;
        // A host that has left may still be in the liveset, so its manifest decides whether it is back.
        long back = back(now.recalled(), view);
        long recalled = now.recalled() & ~view.vacant & ~back;
        if (isStale || maintenance != now.maintenance() || rebooting != now.rebooting() || recalled != now.recalled()) {
            set(maintenance, rebooting, recalled, view);
        }
    }

    /**
     * Returns the members whose current incarnation has a permit in the table. They have been up since it was issued.
     */
    long holdingPermits(RecoveryView view) {
        long hosts = HostSet.EMPTY;
        for (int place = 0; place < table.size(); place++) {
            Permit permit = table.at(place).assignment();
            if (permit != null && permit.incarnation() == view.incarnation[permit.host()]) {
                hosts = HostSet.with(hosts, permit.host());
            }
        }
        return hosts & view.liveset;
    }

    private void set(long maintenance, long rebooting, long recalled, RecoveryView view) {
        int stamp = PoolIntent.stamp(rebooting, view.incarnation);
        PoolIntent now = table.intent();
        table.intend(new PoolIntent(maintenance, rebooting, stamp, recalled, now.poolOff(), now.masterStamp()));
    }
}
