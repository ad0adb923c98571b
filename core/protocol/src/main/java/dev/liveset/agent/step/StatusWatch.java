package dev.liveset.agent.step;

import dev.liveset.HostSet;
import dev.liveset.fencing.VerdictCode;
import dev.liveset.internal.Phase;
import dev.liveset.quorum.roles.QuorumView;
import dev.liveset.recovery.table.Manifest;
import dev.liveset.recovery.table.PoolNews;
import dev.liveset.recovery.table.VmRecovery;

/** Reports each change of status to the embedder once. It allocates only when something has changed. */
final class StatusWatch {
    private final AgentParts parts;
    private final Lifecycle lifecycle;
    private final QuorumView quorum;
    private final VmRecovery recovery;
    /** The last status that was reported, or null before the first report. */
    private PoolStatus told;

    private Manifest reportedManifest;
    private boolean wasOnline;
    /**
     * Removals that have not been reported yet. Only the statefile shows whether a host was armed.
     */
    private final PoolEvent.HostRemoved[] removals = new PoolEvent.HostRemoved[HostSet.MAX_HOSTS];

    private long unreported;

    StatusWatch(AgentParts parts, Lifecycle lifecycle) {
        this.parts = parts;
        this.lifecycle = lifecycle;
        quorum = parts.quorum;
        recovery = parts.recovery;
    }

    void tell(long nowNanos) {
        if (changed() && !holdsBackJoin()) {
            reportChange(nowNanos);
        } else if (unreported != 0 && quorum.online()) {
            reportRemovals();
        }
    }

    private boolean holdsBackJoin() {
        return !wasOnline
                && parts.proof.awaitsFirstSection()
                && isOnline()
                && quorum.phase() == Phase.STARTED
                && quorum.statefileAccess();
    }

    /**
     * An embedder with its own scheduler restarts a removed host's VMs, so only fenced hosts are reported as removed.
     */
    private void reportRemovals() {
        unreported &= ~quorum.currentLiveset();
        if (parts.proof.isNeeded() && !quorum.statefileAccess()) {
            return;
        }
        for (long rest = unreported; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            boolean isOff = removals[host].verdict().code() == VerdictCode.HOST_POWERED_OFF;
            if (!isOff && !parts.fates.isDecided(host)) {
                continue;
            }
            unreported = HostSet.without(unreported, host);
            if (isOff || parts.fates.fenced(HostSet.of(host)) != 0) {
                tell(removals[host]);
            } else {
                String sentence = "Host " + parts.config.pool().host(host).name() + " is out of the liveset, but was"
                        + " not fenced: it left, or had no armed watchdog. Its VMs may still run.";
                parts.link.tell(new PoolNews.HostLeft(host, sentence));
            }
        }
    }

    private void reportChange(long nowNanos) {
        if (wasOnline && quorum.online()) {
            for (long left = told.liveset() & ~quorum.currentLiveset(); left != 0; left &= left - 1) {
                int host = HostSet.lowest(left);
                removals[host] = new PoolEvent.HostRemoved(
                        parts.verdicts.removed(host, nowNanos), quorum.removedIncarnation(host));
                unreported = HostSet.with(unreported, host);
            }
            reportRemovals();
            for (long came = quorum.currentLiveset() & ~told.liveset(); came != 0; came &= came - 1) {
                tell(new PoolEvent.HostJoined(HostSet.lowest(came)));
            }
        }
        wasOnline = quorum.online();
        told = picture();
        parts.changes.onStatus(told);
        reportedManifest = recovery.manifest();
        tell(new PoolEvent.StatusChanged(told));
    }

    private void tell(PoolEvent event) {
        parts.effects.add(new Effect.Notify(event));
    }

    /** Returns the last status that was reported, or null before the first. */
    PoolStatus reported() {
        return told;
    }

    PoolStatus picture() {
        return new PoolStatus(
                parts.config.self(),
                quorum.phase(),
                parts.intake.poolState(),
                quorum.currentLiveset(),
                quorum.proposedLiveset(),
                quorum.hbdomain(),
                quorum.sfdomain(),
                quorum.excluded(),
                hasStatefile(),
                quorum.sr2(),
                quorum.master(),
                isArmed(),
                quorum.weight(),
                recovery.planExistsFor(),
                recovery.table(),
                recovery.manifest().claims(),
                isOnline());
    }

    /** Until a round ends, a host whose storage is back has access only in the step after each read. */
    private boolean hasStatefile() {
        return quorum.statefileAccess() && HostSet.contains(quorum.sfdomain(), parts.config.self());
    }

    private boolean isArmed() {
        return parts.arming.trustedTimeoutMillis() > 0;
    }

    private boolean isOnline() {
        return lifecycle.is(AgentState.RUNNING) && quorum.online();
    }

    // The table and the manifest are immutable and replaced as a whole, so a different object means a change.
    @SuppressWarnings("ReferenceEquality")
    private boolean changed() {
        return told == null
                || told.phase() != quorum.phase()
                || told.poolState() != parts.intake.poolState()
                || told.liveset() != quorum.currentLiveset()
                || told.proposed() != quorum.proposedLiveset()
                || told.hbdomain() != quorum.hbdomain()
                || told.sfdomain() != quorum.sfdomain()
                || told.excluded() != quorum.excluded()
                || told.statefileAccess() != hasStatefile()
                || told.sr2() != quorum.sr2()
                || told.armed() != isArmed()
                || told.master() != quorum.master()
                || told.weight() != quorum.weight()
                || told.planExistsFor() != recovery.planExistsFor()
                || told.table() != recovery.table()
                || reportedManifest != recovery.manifest()
                || told.online() != isOnline();
    }
}
