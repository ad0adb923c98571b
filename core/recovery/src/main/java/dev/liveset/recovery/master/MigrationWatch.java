package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.VmRecord;
import dev.liveset.recovery.table.Claim;
import dev.liveset.recovery.table.ClaimState;
import dev.liveset.recovery.table.PoolNews;
import dev.liveset.recovery.table.RecoveryActions;
import dev.liveset.recovery.table.RecoverySettings;
import dev.liveset.recovery.table.RecoveryView;

/**
 * Marks a VM as gone when another tool has migrated it out of the pool, or when its host was removed while the VM may
 * be running outside. It adopts the VM when it returns. This runs before any assignment, because fencing the source
 * host does not stop such a VM.
 */
final class MigrationWatch {
    private final RecoverySettings settings;
    private final MasterTable table;
    private final AssignmentFacts assignmentFacts;

    MigrationWatch(RecoverySettings settings, MasterTable table, AssignmentFacts assignmentFacts) {
        this.settings = settings;
        this.table = table;
        this.assignmentFacts = assignmentFacts;
    }

    void advance(RecoveryView view, RecoveryActions actions) {
        for (int place = table.nextUnsettled(0); place >= 0; place = table.nextUnsettled(place + 1)) {
            VmRecord record = table.at(place);
            if (record.gone()) {
                adoptIfBack(record, view);
            } else if (record.desiredRunning() && record.assignment() != null) {
                markIfGone(record, view, actions);
            }
        }
    }

    private void markIfGone(VmRecord record, RecoveryView view, RecoveryActions actions) {
        if (assignmentFacts.mayRunOnRemovedHost(record, view)) {
            markGoneWithRemovedHost(record, record.assignment().host(), actions);
            return;
        }
        int source = record.hasMoveTurned()
                ? assignmentFacts.claimer(record.vm(), view)
                : record.assignment().host();
        Claim searched = source < 0 ? null : assignmentFacts.claim(source, record.vm(), view);
        if (searched != null && searched.migration() == Claim.Migration.OUTSIDE) {
            table.put(record.asGone());
            return;
        }
        for (long rest = HostSet.firstHosts(view.hostCount) & ~view.liveset; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            Claim last = assignmentFacts.lastClaim(host, record.vm(), view);
            if (last != null
                    && last.migration() != Claim.Migration.NONE
                    && mayBeOfCurrentRun(last, host, record, view)
                    && !isSeenOnMember(record, view)) {
                markMigrated(record, host, view, actions);
                return;
            }
        }
    }

    /** A lost host's note of a migration stays on the statefile, even after the VM was adopted or started again. */
    private boolean mayBeOfCurrentRun(Claim note, int host, VmRecord record, RecoveryView view) {
        Permit given = record.assignment();
        if (host == given.host()) {
            return true;
        }
        boolean isRecent = assignmentFacts.lastPromise(host) >= given.epoch();
        boolean passedThrough = isRecent && note.permit().epoch() == 0;
        if (record.hasMoveTurned()) {
            int source = table.sourceOfMove(record);
            return (passedThrough || (source < 0 ? isRecent : host == source))
                    && !assignmentFacts.mayHaveArrived(record, view);
        }
        return passedThrough
                && (!HostSet.contains(view.liveset, given.host())
                        || assignmentFacts.answer(record.vm(), given) != null);
    }

    private void markMigrated(VmRecord record, int host, RecoveryView view, RecoveryActions actions) {
        table.put(record.asGone());
        actions.tell(PoolNews.Missing.migrated(record, host, settings.name(host)));
        String held = assignmentFacts.whyHeld(record.vm(), view);
        if (held != null) {
            actions.warn("VM " + record.name() + " cannot be started yet: " + held + ".");
        }
    }

    private void markGoneWithRemovedHost(VmRecord record, int host, RecoveryActions actions) {
        table.put(record.asGone());
        actions.tell(new PoolNews.Missing(
                record.vm(),
                host,
                "VM " + record.name() + " may still run on a host that was removed from the pool without an armed"
                        + " watchdog, so it is not restarted. When that host is off, start it."));
    }

    /** A copy that a hypervisor may have started at boot does not count, because the VM may be running outside too. */
    private boolean isSeenOnMember(VmRecord record, RecoveryView view) {
        int host = assignmentFacts.claimer(record.vm(), view);
        return host >= 0 && !assignmentFacts.current(host, view).mayHaveStartedAtBoot(record.vm());
    }

    private void adoptIfBack(VmRecord record, RecoveryView view) {
        int host = assignmentFacts.claimer(record.vm(), view);
        if (!isSeenOnMember(record, view) || record.move() != null) {
            return;
        }
        Claim claim = assignmentFacts.claim(host, record.vm(), view);
        // The source of a move claims the VM as running until its call returns, even if the VM left long ago.
        boolean mayBeMoving = claim.permit().epoch() > 0
                && record.assignment() != null
                && record.assignment().notOlderThan(claim.permit())
                && assignmentFacts.current(host, view).answer(record.vm(), record.assignment()) == null;
        if (claim.state() == ClaimState.RUNNING
                && (claim.permit().equals(record.assignment())
                        || !mayBeMoving && assignmentFacts.isEnded(record.vm(), record.assignment(), view))
                && assignmentFacts.mayAssign(record.vm(), host, view)) {
            table.put(record.withDesired(true).withAssignment(table.permit(host, view.incarnation[host])));
        }
    }
}
