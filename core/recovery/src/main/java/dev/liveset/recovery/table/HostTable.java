package dev.liveset.recovery.table;

import dev.liveset.HostSet;
import dev.liveset.answers.Refusal;
import dev.liveset.recovery.Attributes;
import dev.liveset.recovery.CommandResult;
import dev.liveset.recovery.CommandResult.Status;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;

/**
 * The pool table of a pool whose application manages the VMs (PROTOCOL.md §7). It holds only the HA switch and the
 * hosts' maintenance, and has epoch 0. Safety does not depend on it: each host records its own arming.
 *
 * <p>A section can name only the manifest, so the hosts poll the master's region instead.
 */
final class HostTable {
    /** What a pool has until its first command. It is never written. */
    private static final PoolTable INITIAL =
            new PoolTable(0, 1, true, 0, List.of(), List.of(), false, PoolIntent.NONE, Attributes.NONE, List.of());

    /** Takes a new master past the late writes of earlier ones, and past a table that it could not read. */
    private static final long LEAP = 1L << 20;

    private static final long BLIND_LEAP = 1L << 40;
    private static final int CYCLES_PER_POLL = 2;
    /** On slow storage, polling takes at most this fraction of the time, so that it does not delay the cycles. */
    private static final int PAUSE_PER_READ_TIME = 10;
    /** A host that is called back while it leaves needs this long to be out, and to find the recall. */
    private static final long RECALL_NANOS = 60_000_000_000L;

    private static final int MAX_COMMANDS = 1_000;

    private static final CommandResult NOT_STORED = new CommandResult(
            Status.UNKNOWN, "The write to the statefile has failed, but may still take effect. Check the storage.");

    private record Asked(long id, PoolCommand command) {}

    private final RecoverySettings settings;
    private final Deque<Asked> waiting = new ArrayDeque<>();
    private final List<Asked> inWrite = new ArrayList<>();
    /** The incarnation in which each host was found to follow this table. */
    private final long[] followsSince = new long[HostSet.MAX_HOSTS];

    private PoolTable newest = INITIAL;
    private boolean isKnown;
    private long changedNanos = RecoveryView.NEVER;
    /** The highest sequence number that any region may hold. */
    private long sequence;

    private long unread;
    private int master = -1;
    private boolean isBusy;
    private long pollNanos = RecoveryView.NEVER;
    private long nowNanos;
    /** The table that is being written, or null. */
    private PoolTable writing;
    /** The sequence number of the table in this host's own region. */
    private long ownSequence;
    /** Whether this host's region holds the VMs of a time when Liveset managed them. */
    private boolean holdsVms;
    /** A member whose manifest does not show yet that it follows the table, or -1. */
    private int joiningHost = -1;
    /** The incarnation of the member whose manifest is being read. */
    private long wantedIncarnation;

    HostTable(RecoverySettings settings) {
        this.settings = settings;
        unread = HostSet.firstHosts(settings.hostCount());
    }

    /** Whether this agent has tried to read every host's region. */
    boolean isKnown() {
        return isKnown;
    }

    PoolTable table() {
        return isKnown ? newest : PoolTable.EMPTY;
    }

    /** Makes one request at a time, so that the proofs of fences never wait behind many. */
    void advance(RecoveryView view, RecoveryActions actions) {
        nowNanos = view.nowNanos;
        if (master != view.lockHolder) {
            master = view.lockHolder;
            pollNanos = RecoveryView.NEVER;
            unread = view.holdsLock() ? HostSet.firstHosts(settings.hostCount()) : unread;
        }
        if (writing == null) {
            answer(inWrite, newest.sequence() == sequence ? CommandResult.OK : NOT_STORED, actions);
        }
        if (!waiting.isEmpty() && !mayAct(view)) {
            answer(waiting, refusal(view), actions);
        }
        if (isBusy || !view.statefileUsable) {
            return;
        }
        if (unread != 0) {
            read(HostSet.lowest(unread), RegionKind.MASTER, actions);
        } else if (!waiting.isEmpty()) {
            carryOut(view, actions);
        } else if (master >= 0 && nowNanos >= pollNanos + PAUSE_PER_READ_TIME * view.slowIoNanos) {
            pollNanos = nowNanos + CYCLES_PER_POLL * view.timings.statefileIntervalNanos();
            poll(view, actions);
        }
    }

    /** The master polls its own region too, which repairs it after a failed write, a restore or an election. */
    private void poll(RecoveryView view, RecoveryActions actions) {
        PoolIntent tidy = tidy(newest.intent(), view);
        boolean isStored = newest.sequence() > INITIAL.sequence();
        if (mayAct(view)
                && !holdsVms
                && isStored
                && (ownSequence < newest.sequence() || !tidy.equals(newest.intent()))) {
            write(newest.haOff(), tidy, actions);
        } else {
            read(master, RegionKind.MASTER, actions);
        }
    }

    /** Drops the requests that are fulfilled, and those about hosts that were removed from the pool. */
    private PoolIntent tidy(PoolIntent intent, RecoveryView view) {
        boolean isSameRun = intent.rebootStamp() == PoolIntent.stamp(intent.rebooting(), view.incarnation);
        long back = nowNanos - changedNanos >= RECALL_NANOS ? view.liveset : HostSet.EMPTY;
        return intent(intent.maintenance(), isSameRun ? intent.rebooting() : 0, intent.recalled() & ~back, view);
    }

    private static PoolIntent intent(long maintenance, long rebooting, long recalled, RecoveryView view) {
        long members = rebooting & view.liveset;
        int stamp = PoolIntent.stamp(members, view.incarnation);
        return new PoolIntent(maintenance & ~view.vacant, members, stamp, recalled & ~view.vacant, false);
    }

    private static boolean mayAct(RecoveryView view) {
        return view.online && view.holdsLock() && view.statefileUsable;
    }

    private static CommandResult refusal(RecoveryView view) {
        return view.online && view.holdsLock()
                ? CommandResult.refused(Refusal.POOL_BUSY.of())
                : new CommandResult(Status.NOT_MASTER, "This host is not the master; ask again in a few seconds.");
    }

    /** Returns false if the command is about VMs, or is a setting for their placement. */
    boolean take(long id, PoolCommand command, RecoveryView view, RecoveryActions actions) {
        if (!(command instanceof PoolCommand.EnableHa
                || command instanceof PoolCommand.Maintenance
                || command instanceof PoolCommand.LeaveForReboot
                || command instanceof PoolCommand.HostOn)) {
            return false;
        } else if (command instanceof PoolCommand.OnHost on
                && (on.host() < 0 || on.host() >= view.hostCount || HostSet.contains(view.vacant, on.host()))) {
            actions.answer(id, CommandResult.refused(Refusal.NO_HOST.of(on.host())));
        } else if (waiting.size() >= MAX_COMMANDS) {
            actions.answer(id, CommandResult.refused(Refusal.POOL_BUSY.of()));
        } else {
            waiting.add(new Asked(id, command));
        }
        return true;
    }

    private void carryOut(RecoveryView view, RecoveryActions actions) {
        String obstacle = obstacle(view);
        joiningHost = -1;
        if (obstacle != null) {
            answer(waiting, CommandResult.refused(obstacle), actions);
            return;
        }
        for (long rest = HostSet.without(view.liveset, view.self); rest != 0; rest &= rest - 1) {
            int host = HostSet.lowest(rest);
            if (followsSince[host] == 0 || followsSince[host] < view.incarnation[host]) {
                wantedIncarnation = view.incarnation[host];
                read(host, RegionKind.MANIFEST, actions);
                return;
            }
        }
        boolean haOff = newest.haOff();
        PoolIntent intent = tidy(newest.intent(), view);
        for (Asked asked : waiting) {
            if (asked.command instanceof PoolCommand.EnableHa enable) {
                haOff = !enable.enabled();
            } else {
                intent = after(intent, asked.command, view);
            }
        }
        inWrite.addAll(waiting);
        waiting.clear();
        write(haOff, intent, actions);
    }

    private String obstacle(RecoveryView view) {
        if (joiningHost >= 0) {
            return "Host " + settings.name(joiningHost) + " is still joining. Try again when it is online.";
        } else if (holdsVms) {
            return "The statefile still has VMs from when Liveset managed them, and this command would erase them."
                    + " Let Liveset manage VMs again and remove them, or create a new pool.";
        }
        return view.diskVms == 0
                ? "The statefile has no room for the pool's settings. Move it to a larger disk."
                : null;
    }

    private static PoolIntent after(PoolIntent now, PoolCommand command, RecoveryView view) {
        long host = HostSet.of(((PoolCommand.OnHost) command).host());
        if (command instanceof PoolCommand.HostOn) {
            return intent(now.maintenance() & ~host, now.rebooting() & ~host, now.recalled() | host, view);
        }
        return command instanceof PoolCommand.Maintenance
                ? intent(now.maintenance() | host, now.rebooting(), now.recalled() & ~host, view)
                : intent(now.maintenance(), now.rebooting() | host, now.recalled() & ~host, view);
    }

    private void write(boolean haOff, PoolIntent intent, RecoveryActions actions) {
        sequence = Math.max(sequence, newest.sequence()) + LEAP;
        writing =
                new PoolTable(0, sequence, !haOff, 0, List.of(), List.of(), haOff, intent, Attributes.NONE, List.of());
        isBusy = true;
        actions.writeTable(writing, sequence);
    }

    private void read(int host, RegionKind kind, RecoveryActions actions) {
        isBusy = true;
        actions.readRegion(host, kind);
    }

    private static void answer(Collection<Asked> commands, CommandResult result, RecoveryActions actions) {
        if (!commands.isEmpty()) {
            commands.forEach(asked -> actions.answer(asked.id, result));
            commands.clear();
        }
    }

    /** @param table null if the region is blank or unreadable */
    void onTable(int host, RegionStatus status, PoolTable table) {
        isBusy = false;
        if (table != null) {
            sequence = Math.max(sequence, table.sequence());
            adopt(table);
        } else if (status == RegionStatus.UNREADABLE && HostSet.contains(unread, host)) {
            sequence = Math.max(sequence, (newest.sequence() / BLIND_LEAP + 1) * BLIND_LEAP);
        }
        if (host == settings.self() && status != RegionStatus.UNREADABLE) {
            ownSequence = table == null ? 0 : table.sequence();
            holdsVms = table != null && !table.vms().isEmpty();
        }
        unread = HostSet.without(unread, host);
        isKnown |= unread == 0;
    }

    private void adopt(PoolTable table) {
        if (table.epoch() == 0 && table.sequence() > newest.sequence()) {
            newest = table;
            changedNanos = nowNanos;
        }
    }

    /** @param manifest null if it is unreadable */
    void onManifest(int host, Manifest manifest) {
        isBusy = false;
        if (manifest != null && manifest.incarnation() >= Math.max(1, wantedIncarnation)) {
            followsSince[host] = manifest.incarnation();
        } else {
            joiningHost = waiting.isEmpty() ? -1 : host;
        }
    }

    void onWritten(boolean ok) {
        if (ok) {
            ownSequence = writing.sequence();
            adopt(writing);
        }
        isBusy = false;
        writing = null;
    }
}
