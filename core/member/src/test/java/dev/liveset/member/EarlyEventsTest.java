package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.VmId;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalLog;
import dev.liveset.recovery.PoolTable;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class EarlyEventsTest {
    private static final PoolTable TABLE = new PoolTable(64, 1, true, 0, List.of(), List.of());
    private static final long NOW = 1_000_000;

    private final JournalLog log = new JournalLog();
    private long position;

    @Test
    void shouldGiveOneGapWhileTheEventBehindItWaits() {
        record(JournalEvent.Type.VM_STARTED, 1);
        // As on a host that copies a long journal at once.
        for (int count = 0; count < 12_000; count++) {
            record(JournalEvent.Type.VM_NOTICE, 2);
        }

        List<JournalEvent.Type> types = new ArrayList<>();
        for (long millis = NOW; millis <= NOW + 1_000; millis += 100) {
            types.addAll(read(millis));
        }

        assertEquals(
                List.of(JournalEvent.Type.GAP, JournalEvent.Type.VM_STARTED, JournalEvent.Type.VM_NOTICE),
                types.subList(0, 3));
    }

    @Test
    void shouldHoldBackOnlyAnEarlyEventAndThoseBehindIt() {
        record(JournalEvent.Type.VM_NOTICE, 1);
        record(JournalEvent.Type.VM_STARTED, 1);
        record(JournalEvent.Type.VM_NOTICE, 2);

        assertEquals(List.of(JournalEvent.Type.VM_NOTICE), read(NOW + 499));
        assertEquals(List.of(JournalEvent.Type.VM_STARTED, JournalEvent.Type.VM_NOTICE), read(NOW + 500));
    }

    @Test
    void shouldHoldNothingBackAfterTheClockWasSetBack() {
        record(JournalEvent.Type.VM_STARTED, 1);

        assertEquals(List.of(JournalEvent.Type.VM_STARTED), read(NOW - 60_000));
    }

    private void record(JournalEvent.Type type, int vm) {
        log.record(0, JournalEntry.of(type, NOW, "").about(new VmId(0, vm), "vm"), NOW);
    }

    private List<JournalEvent.Type> read(long millis) {
        List<JournalEvent> due = EarlyEvents.due(Journal.events(log.after(position, millis)), position, TABLE, millis);
        due.forEach(event -> position = event.position());
        return due.stream().map(JournalEvent::type).toList();
    }
}
