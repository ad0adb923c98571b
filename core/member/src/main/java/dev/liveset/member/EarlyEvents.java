package dev.liveset.member;

import dev.liveset.VmId;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.recovery.PoolTable;
import dev.liveset.recovery.VmRecord;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Tells the events that have overtaken the statefile. A host records what its VM does at once, and writes its manifest
 * afterwards. A listener may ask for the view or give the next command, so it gets such an event a little later. Reading
 * the manifests would be exact, but all hosts would then do that throughout a failover. Pure.
 */
final class EarlyEvents {
    /** Time for the write of a manifest. */
    private static final long WRITE_MILLIS = 500;

    /** Time for a migration's destination to list its VMs, which it does once a second, and to write its manifest. */
    private static final long ARRIVAL_MILLIS = 1_000 + WRITE_MILLIS;

    /** Time for the master to end a move in the table. The VM may be moving again, so there is a limit. */
    private static final long MOVE_MILLIS = 5_000;

    private static final Set<JournalEvent.Type> OF_RUNS = EnumSet.of(
            JournalEvent.Type.VM_STARTED,
            JournalEvent.Type.VM_RESTARTED,
            JournalEvent.Type.VM_MIGRATED,
            JournalEvent.Type.VM_STOPPED,
            JournalEvent.Type.VM_DOWN);

    private EarlyEvents() {}

    /** Returns those of the events after a position that a reader may have now. */
    static List<JournalEvent> due(List<JournalEvent> events, long position, PoolTable table, long nowMillis) {
        for (int place = 0; place < events.size(); place++) {
            if (isEarly(events.get(place), table, nowMillis)) {
                // A gap that does not advance the position waits too, or the reader would get it at every try.
                boolean advances = place > 0 && events.get(place - 1).position() > position;
                return events.subList(0, advances ? place : 0);
            }
        }
        return events;
    }

    private static boolean isEarly(JournalEvent event, PoolTable table, long nowMillis) {
        long ageMillis = nowMillis - JournalLog.arrivalMillis(event.position());
        // The age is negative after the clock was set back, and by a little among very many events.
        if (!OF_RUNS.contains(event.type()) || ageMillis < -WRITE_MILLIS || ageMillis >= MOVE_MILLIS) {
            return false;
        }
        if (event.type() != JournalEvent.Type.VM_MIGRATED) {
            return ageMillis < WRITE_MILLIS;
        }
        VmRecord record = event.vm().map(VmId::of).map(table::find).orElse(null);
        return ageMillis < ARRIVAL_MILLIS || record != null && record.move() != null;
    }
}
