package dev.liveset.recovery;

import dev.liveset.HostSet;
import dev.liveset.Internal;
import dev.liveset.VmId;
import java.util.Set;

/**
 * A {@link VmRecovery} that manages no VMs, so the host provides only the liveset, the master lock and events. It never
 * reads or writes VM state in the statefile. It is used in pools that may include xhad, and by applications that manage
 * their VMs themselves.
 *
 * @hidden
 */
@Internal
public final class LivesetOnlyRecovery implements VmRecovery {
    private final Manifest manifest;

    /** Null if this instance reports no news. */
    private final RecoverySettings settings;
    /** The hosts that have been in the liveset together with this one, or were already reported as dead. */
    private long known;

    private long notedReads;
    private long joinedNanos = RecoveryView.NEVER;

    /**
     * Creates an instance that reports no news, for a pool that includes xhad.
     *
     * @param self the index of this host
     */
    public LivesetOnlyRecovery(int self) {
        manifest = Manifest.initial(self);
        settings = null;
    }

    /**
     * Creates an instance that reports {@link PoolNews.FoundDead} for each fenced host whose removal this host missed.
     */
    public LivesetOnlyRecovery(RecoverySettings settings) {
        manifest = Manifest.initial(settings.self());
        this.settings = settings;
    }

    /** Returns whether this host replaces an xhad, and therefore reports every removal as xhad would. */
    public boolean standsInForXhad() {
        return settings == null;
    }

    @Override
    public void advance(RecoveryView view, RecoveryActions actions) {
        known |= view.liveset | view.vacant;
        if (settings != null && notedReads != view.reads) {
            notedReads = view.reads;
            raiseMark(view);
        }
        if (settings == null || !view.online || !view.statefileUsable) {
            return;
        }
        joinedNanos = joinedNanos == RecoveryView.NEVER ? view.nowNanos : joinedNanos;
        if (view.nowNanos - joinedNanos <= view.timings.statefileTimeoutNanos()) {
            return; // The other members may have just removed a later incarnation, and not recorded that yet.
        }
        for (long rest = view.silentHosts & ~known; rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            known = HostSet.with(known, host);
            actions.tell(new PoolNews.FoundDead(
                    host,
                    "Host " + settings.name(host) + " was not in the pool when this host joined, and has shown no life"
                            + " for longer than its watchdog waits."));
        }
    }

    /** A restore could otherwise bring back <i>armed</i> for a host that has stopped its watchdog. */
    private void raiseMark(RecoveryView view) {
        for (int host = 0; host < view.hostCount; host++) {
            long sequence = view.regionSequence[host];
            if (sequence > 0 && settings.highWater().isBefore(host, view.incarnation[host], sequence)) {
                settings.highWater().note(host, view.incarnation[host], sequence);
            }
        }
    }

    @Override
    public boolean isOutdated(int host, Manifest found) {
        HighWaterMark mark = settings == null ? null : settings.highWater();
        return mark != null
                && (found.incarnation() < mark.incarnation(host)
                        || found.incarnation() == mark.incarnation(host) && found.sequence() < mark.sequence(host));
    }

    @Override
    public void onManifest(int host, long beganNanos, RegionStatus status, Manifest content) {}

    @Override
    public void onTable(int host, long beganNanos, RegionStatus status, PoolTable table) {}

    @Override
    public void onManifestWritten(long sequence, boolean ok) {}

    @Override
    public void onTableWritten(long sequence, boolean ok) {}

    @Override
    public void onVmsListed(Set<VmId> running) {}

    @Override
    public void onVmStarted(VmId vm, long callId, CallOutcome outcome, String why) {}

    @Override
    public void onVmStopped(VmId vm, long callId, CallOutcome outcome, String why) {}

    @Override
    public void onCommand(long commandId, PoolCommand command, RecoveryView view, RecoveryActions actions) {
        actions.answer(
                commandId,
                CommandResult.refused(
                        "This pool is run without VM recovery, so it keeps no VMs; ask the software that" + " does."));
    }

    @Override
    public boolean readyToJoin() {
        return true;
    }

    @Override
    public boolean durablyDisarmed() {
        return true;
    }

    /** Returns a manifest without claims, because Liveset does not know which VMs run on this host. */
    @Override
    public Manifest manifest() {
        return manifest;
    }

    @Override
    public PoolTable table() {
        return PoolTable.EMPTY;
    }

    @Override
    public long durableRegionSequence() {
        return 0;
    }

    @Override
    public int planExistsFor() {
        return -1;
    }
}
