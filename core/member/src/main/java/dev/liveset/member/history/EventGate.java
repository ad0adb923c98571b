package dev.liveset.member.history;

import dev.liveset.HostId;
import dev.liveset.HostSet;
import dev.liveset.VmId;
import dev.liveset.internal.Phase;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.member.journal.JournalLog.Positioned;
import dev.liveset.member.supervisor.PoolEditor;
import dev.liveset.member.view.PoolPicture;
import dev.liveset.recovery.VmRecord;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Decides how far this host's readers may read its journal. An event waits, with those behind it, for two things:
 *
 * <ul>
 *   <li>Another host has a copy. If this host died with the only one, the master would record the change again.
 *   <li>This host's view shows it, or what the journal has about the same VM or host since. A host reports a start or stop
 *       only once its manifest has it, so only a migration or crash needs a read of the manifests.
 * </ul>
 *
 * <p>Thread-safe, without a clock or I/O.
 */
final class EventGate {
    /** No state tells a stuck journal or hypervisor on another host from a slow one, and the alert for it is behind. */
    static final long LONGEST_WAIT_NANOS = 30_000_000_000L;

    private enum Wait {
        NONE,
        FOR_COPY,
        FOR_POOL,
        FOR_MANIFESTS
    }

    /** The log ended at this position within a second of this {@link #countedNanos}. Positions follow the wall clock. */
    private record Arrival(long position, long nanos) {}

    /** Those that are not overdue, oldest first. */
    private final Deque<Arrival> arrivals = new ArrayDeque<>();

    /** The time without that in which a view waited for the fault handler. That always ends, and may decide a migration. */
    private long countedNanos;

    private long lastNanos;
    private volatile long position;
    private volatile Wait wait = Wait.NONE;

    /** Returns the position of the last entry that readers may have. */
    long position() {
        return position;
    }

    /** Lets the entries of earlier processes pass. If they waited again, a new reader would take them for new. */
    synchronized void beginAt(long loadedPosition) {
        position = Math.max(position, loadedPosition);
    }

    boolean needsManifests() {
        return wait == Wait.FOR_MANIFESTS;
    }

    /**
     * Lets the entries pass that need not wait any longer, and returns whether there were any.
     *
     * @param picture null while this host is out of the pool; it need not have manifests
     * @param copiedStamp the newest of this host's entries that another host has
     */
    synchronized boolean advance(JournalLog log, PoolPicture picture, long copiedStamp, long nowNanos) {
        long before = position;
        boolean awaitsVerdict = picture != null && picture.status().phase() != Phase.STARTED && wait != Wait.FOR_COPY;
        countedNanos += awaitsVerdict ? 0 : nowNanos - lastNanos;
        lastNanos = nowNanos;
        boolean isRecent = !arrivals.isEmpty() && countedNanos - arrivals.getLast().nanos < 1_000_000_000L;
        arrivals.add(new Arrival(log.position(), isRecent ? arrivals.removeLast().nanos : countedNanos));
        // The fault handler begins one timeout after a host's death.
        long noticedNanos = picture == null ? 0 : 2 * picture.pool().timings().heartbeatTimeoutNanos();
        while (countedNanos - arrivals.element().nanos >= Math.max(LONGEST_WAIT_NANOS, noticedNanos)) {
            position = Math.max(position, arrivals.remove().position);
        }
        wait = Wait.NONE;
        for (Positioned next = log.next(position); next != null; next = log.next(position)) {
            wait = picture == null ? Wait.NONE : waitOf(next.entry(), log, picture, copiedStamp);
            if (wait != Wait.NONE) {
                break;
            }
            position = next.position();
        }
        return position != before;
    }

    /** Returns those of the events after a reader's position that have passed. */
    List<Positioned> passed(List<Positioned> events, long readerPosition) {
        long last = position;
        int count = (int)
                events.stream().takeWhile(event -> event.position() <= last).count();
        // A gap that does not advance the position waits too, or the reader would get it at every try.
        boolean advances = count > 0 && events.get(count - 1).position() > readerPosition;
        return count == events.size() ? events : events.subList(0, advances ? count : 0);
    }

    private static Wait waitOf(JournalEntry entry, JournalLog log, PoolPicture picture, long copiedStamp) {
        JournalEntry latest = log.state(entry.topic());
        // No other host would record a notice, a command or a problem that only one host can see.
        if (latest == null || !entry.get(Field.OWNER).isEmpty()) {
            return Wait.NONE;
        }
        // A pool that has lost its network must be able to say so.
        long reachable = entry.type() == JournalEvent.Type.PROBLEM_RAISED
                ? picture.status().hbdomain()
                : -1L;
        boolean isAlone = HostSet.without(
                        picture.status().liveset() & reachable, picture.status().host())
                == HostSet.EMPTY;
        if (entry.author() == picture.status().host() && entry.stamp() > copiedStamp && !isAlone) {
            return Wait.FOR_COPY;
        }
        // Without the statefile, the view says that it is stale.
        return picture.status().statefileAccess() ? waitForView(latest, picture) : Wait.NONE;
    }

    private static Wait waitForView(JournalEntry entry, PoolPicture picture) {
        if (picture.table().sequence() < Long.parseLong(entry.fields().getOrDefault(Field.TABLE, "0"))) {
            return Wait.FOR_POOL;
        }
        int host = entry.id(Field.HOST)
                .map(id -> PoolEditor.placeOf(picture.pool(), HostId.of(id)))
                .orElse(-1);
        boolean isIn = host >= 0 && picture.isIn(host);
        return switch (entry.type()) {
            case HOST_ADDED -> until(host >= 0);
            case HOST_REMOVED -> until(host < 0);
            case HOST_JOINED -> until(isIn);
            case HOST_FAILED, HOST_LEFT, HOST_MAINTENANCE -> until(!isIn);
            case MASTER_CHANGED -> until(picture.status().master() == host);
            case VM_MIGRATED ->
                isIn ? waitForArrival(VmId.of(entry.id(Field.VM).orElseThrow()), host, picture) : Wait.NONE;
            case VM_DOWN -> waitForEnd(VmId.of(entry.id(Field.VM).orElseThrow()), host, picture);
            default -> Wait.NONE;
        };
    }

    /** The source reports a migration. The master then ends it in the table, and the destination in its manifest. */
    private static Wait waitForArrival(VmId id, int host, PoolPicture picture) {
        VmRecord record = picture.table().find(id);
        if (record == null || !record.isToRunNow()) {
            return Wait.NONE;
        } else if (record.move() != null) {
            return until(record.move().host() != host); // It is moving on.
        } else if (!record.isAssignedTo(host)) {
            return Wait.FOR_POOL;
        }
        PoolPicture.Vm vm = picture.vm(record);
        return vm.state() == PoolPicture.VmState.RUNS && vm.claim().permit().equals(record.assignment())
                ? Wait.NONE
                : Wait.FOR_MANIFESTS;
    }

    /** The table does not foretell a crash, so a view learns of it only when the host's section announces the manifest. */
    private static Wait waitForEnd(VmId id, int host, PoolPicture picture) {
        VmRecord record = picture.table().find(id);
        if (record == null) {
            return Wait.NONE;
        }
        PoolPicture.Vm vm = picture.vm(record);
        boolean seemsToRun = vm.state() == PoolPicture.VmState.RUNS && vm.host() == host;
        return !picture.hasDisk() || seemsToRun ? Wait.FOR_MANIFESTS : Wait.NONE;
    }

    private static Wait until(boolean isShown) {
        return isShown ? Wait.NONE : Wait.FOR_POOL;
    }
}
