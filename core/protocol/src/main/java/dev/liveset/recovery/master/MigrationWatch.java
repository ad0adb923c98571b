package dev.liveset.recovery.master;

import dev.liveset.HostSet;
import dev.liveset.recovery.Answer;
import dev.liveset.recovery.Claim;
import dev.liveset.recovery.ClaimState;
import dev.liveset.recovery.Permit;
import dev.liveset.recovery.PoolNews;
import dev.liveset.recovery.RecoveryActions;
import dev.liveset.recovery.RecoverySettings;
import dev.liveset.recovery.RecoveryView;
import dev.liveset.recovery.SuggestedCommands;
import dev.liveset.recovery.VmRecord;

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
        Permit given = record.assignment();
        if (assignmentFacts.mayRunOnRemovedHost(record, view)) {
            markGoneWithRemovedHost(record, given.host(), actions);
            return;
        }
        int removed = removedHostThatReceived(record, view);
        if (removed >= 0) {
            markGoneWithRemovedHost(record.withMove(null), removed, actions);
            return;
        }
        int source = record.hasMoveTurned() ? assignmentFacts.claimer(record.vm(), view) : given.host();
        if (source < 0) {
            markIfGoneDuringItsMove(record, view, actions);
            return;
        }
        boolean isMember = HostSet.contains(view.liveset, source);
        Claim claim = isMember
                ? assignmentFacts.claim(source, record.vm(), view)
                : assignmentFacts.lastClaim(source, record.vm(), view);
        if (claim == null || claim.migration() == Claim.Migration.NONE) {
            if (!isMember || claim == null && assignmentFacts.answer(record.vm(), given) != null) {
                markIfGoneFromAnotherHost(record, view, actions);
            }
            return;
        }
        if (!isOfCurrentRun(claim, record)) {
            return;
        }
        if (isMember && claim.migration() == Claim.Migration.OUTSIDE) {
            table.put(record.asGone());
        } else if (!isMember && !isSeenOnMember(record, view)) {
            markMigrated(record, source, view, actions);
        }
    }

    /**
     * Returns the removed host to which another tool has migrated the VM, or -1. With HA on, no permit names that host,
     * because an unarmed host gets none. A permit from after the removal means that an operator has decided.
     */
    private int removedHostThatReceived(VmRecord record, RecoveryView view) {
        for (long rest = view.vacant; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            Claim claim = assignmentFacts.lastClaim(host, record.vm(), view);
            if (assignmentFacts.isClaimedByRemovedHost(host, record.vm(), view)
                    && claim.hasAppearedSinceBoot()
                    && assignmentFacts.lastPromise(host) >= record.assignment().epoch()
                    && assignmentFacts.claimer(record.vm(), view) < 0) {
                return host;
            }
        }
        return -1;
    }

    /** A claim may also record a migration that the operator has overruled since, by starting the VM again. */
    private boolean isOfCurrentRun(Claim claim, VmRecord record) {
        Permit given = record.assignment();
        // The destination of a move may be lost before it has taken up the permit that ends the move.
        boolean isRenewed = claim.migration() == Claim.Migration.UNRESOLVED
                && claim.permit().incarnation() == given.incarnation();
        return claim.permit().equals(given)
                || isRenewed
                || claim.permit().epoch() == 0
                || record.hasMoveTurned()
                // A host refuses the permit for a VM that it finds while it shuts down, or that arrives during a hold.
                || isRefused(record);
    }

    private boolean isRefused(VmRecord record) {
        Answer answer = assignmentFacts.answer(record.vm(), record.assignment());
        return answer != null && answer.kind() == Answer.Kind.REFUSED;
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
                        + " watchdog, so it is not restarted. When that host is off, start it with "
                        + SuggestedCommands.start(record) + "."));
    }

    /**
     * Handles a move that has turned while no member has the VM. One of its hosts may have been lost after it had
     * recorded a migration, or the source may have been removed from the pool while unarmed.
     */
    private void markIfGoneDuringItsMove(VmRecord record, RecoveryView view, RecoveryActions actions) {
        int destination = record.move().host();
        Claim there = HostSet.contains(view.liveset, destination)
                ? null
                : assignmentFacts.lastClaim(destination, record.vm(), view);
        if (there != null && there.permit().equals(record.move()) && there.migration() != Claim.Migration.NONE) {
            markMigrated(record, destination, view, actions);
            return;
        }
        if (assignmentFacts.mayHaveArrived(record, view)) {
            return;
        }
        int source = table.sourceOfMove(record);
        long candidates = HostSet.without(view.countedHosts() | view.vacant, destination);
        for (long rest = candidates & ~view.liveset; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            Claim claim = assignmentFacts.lastClaim(host, record.vm(), view);
            if (claim == null
                    || host != source
                            && (source >= 0 && claim.permit().epoch() > 0
                                    || assignmentFacts.lastPromise(host)
                                            < record.move().epoch())) {
                continue; // That claim is from an earlier run of the VM.
            }
            if (claim.permit().epoch() > 0 && assignmentFacts.isClaimedByRemovedHost(host, record.vm(), view)) {
                markGoneWithRemovedHost(record.withAssignment(claim.permit()).withMove(null), host, actions);
                return;
            } else if (claim.migration() != Claim.Migration.NONE) {
                markMigrated(record, host, view, actions);
                return;
            }
        }
    }

    /**
     * Another tool may have moved the VM to a second host and onward from there, and that host may have been lost
     * before the master adopted the VM.
     */
    private void markIfGoneFromAnotherHost(VmRecord record, RecoveryView view, RecoveryActions actions) {
        for (long rest = view.countedHosts() & ~view.liveset; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            Claim claim = assignmentFacts.lastClaim(host, record.vm(), view);
            if (claim != null
                    && claim.permit().epoch() == 0
                    && claim.migration() != Claim.Migration.NONE
                    && assignmentFacts.lastPromise(host) >= record.assignment().epoch()
                    && !isSeenOnMember(record, view)) {
                markMigrated(record, host, view, actions);
                return;
            }
        }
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
                && assignmentFacts.isReceiving(host, view)
                && assignmentFacts.isClear(record.vm(), host, view)) {
            table.put(record.withDesired(true).withAssignment(table.permit(host, view.incarnation[host])));
        }
    }
}
