package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.recovery.CommandResult;
import java.util.Set;

/**
 * A {@link VmRecovery} that manages no VMs, so the host provides only the liveset, the master lock and events. It is
 * used by applications that manage their VMs themselves, whose pool table has only the HA switch and maintenance, and
 * without any table in pools that may include xhad.
 */
public final class LivesetOnlyRecovery implements VmRecovery {
    private static final long ASK_NANOS = 1_000_000_000L;

    private final Manifest manifest;
    /** Null in a pool that may include xhad. */
    private final HostTable table;

    /** Null if this instance reports no news. */
    private final RecoverySettings settings;
    /** The hosts that have been in the liveset together with this one, or were already reported as dead. */
    private long known;

    private long notedReads;
    private long joinedNanos = RecoveryView.NEVER;

    /** When this agent first knew a master, and last asked whether the application has VMs here. */
    private long ledNanos = RecoveryView.NEVER;

    private long askedNanos = RecoveryView.NEVER;
    /** A host that an operator has called back joins first, and then tells the master. It stays until then. */
    private long staysUntilNanos = RecoveryView.NEVER;

    private boolean isAsking;
    private boolean isDraining;
    private boolean isEmpty;

    /**
     * Creates an instance that reports no news, for a pool that includes xhad.
     *
     * @param self the index of this host
     */
    public LivesetOnlyRecovery(int self) {
        manifest = Manifest.initial(self);
        settings = null;
        table = null;
    }

    /**
     * Creates an instance that reports {@link PoolNews.FoundDead} for each fenced host whose removal this host missed.
     */
    public LivesetOnlyRecovery(RecoverySettings settings) {
        manifest = Manifest.initial(settings.self());
        this.settings = settings;
        table = new HostTable(settings);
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
        if (table != null) {
            table.advance(view, actions);
            followDrain(view, actions);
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
            actions.tell(
                    new PoolNews.FoundDead(
                            host,
                            "Host " + settings.name(host)
                                    + " was not in the pool when this host joined, and has been silent for longer than its watchdog timeout."));
        }
    }

    /** A host that the table takes out of the pool leaves once the application says that no VM runs here. */
    private void followDrain(RecoveryView view, RecoveryActions actions) {
        if (!view.statefileUsable && !view.handlesFault) {
            ledNanos = RecoveryView.NEVER; // The table may have changed unseen.
        } else if (view.online && view.lockHolder >= 0 && ledNanos == RecoveryView.NEVER) {
            ledNanos = view.nowNanos;
        }
        staysUntilNanos = view.commandDeadlineNanos(ledNanos, staysUntilNanos);
        PoolIntent intent = table.table().intent();
        boolean reboots = intent.isRebooting(view.self)
                && intent.rebootStamp() == PoolIntent.stamp(intent.rebooting(), view.incarnation);
        isDraining = (reboots || intent.isInMaintenance(view.self))
                && view.online
                && view.statefileUsable
                && ledNanos != RecoveryView.NEVER
                && view.nowNanos >= staysUntilNanos;
        isEmpty &= isDraining;
        if (isDraining && !isAsking && view.nowNanos - askedNanos >= ASK_NANOS) {
            isAsking = true;
            askedNanos = view.nowNanos;
            actions.listVms();
        }
    }

    @Override
    public boolean isDrained() {
        return isDraining && isEmpty;
    }

    @Override
    public boolean watchdogsRest() {
        return table().haOff();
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
    public void onManifest(int host, long beganNanos, RegionStatus status, Manifest content) {
        table.onManifest(host, content);
    }

    @Override
    public void onTable(int host, long beganNanos, RegionStatus status, PoolTable content) {
        table.onTable(host, status, content);
    }

    @Override
    public void onManifestWritten(long sequence, boolean ok) {}

    @Override
    public void onTableWritten(long sequence, boolean ok) {
        table.onWritten(ok);
    }

    @Override
    public void onVmsListed(Set<VmId> running) {
        isAsking = false;
        isEmpty = running != null && running.isEmpty();
    }

    @Override
    public void onVmStarted(VmId vm, long callId, CallOutcome outcome, String why) {}

    @Override
    public void onVmStopped(VmId vm, long callId, CallOutcome outcome, String why) {}

    @Override
    public void onCommand(long commandId, PoolCommand command, RecoveryView view, RecoveryActions actions) {
        if (table == null || !table.take(commandId, command, view, actions)) {
            actions.answer(
                    commandId,
                    CommandResult.refused(
                            "This pool is run without VM recovery, so it keeps no VMs. Give the command to the software that manages them."));
        }
    }

    @Override
    public boolean readyToJoin() {
        return table == null || table.isKnown();
    }

    @Override
    public boolean mayLiveOn() {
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
        return table == null ? PoolTable.EMPTY : table.table();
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
