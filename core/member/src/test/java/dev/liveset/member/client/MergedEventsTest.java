package dev.liveset.member.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.member.JournalEvent;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalLog.Positioned;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MergedEventsTest {
    private final MergedEvents merged = new MergedEvents();

    private static Positioned event(int author, long stamp, long previous) {
        return event(author, stamp, previous, JournalEvent.Type.COMMAND);
    }

    private static Positioned event(int author, long stamp, long previous, JournalEvent.Type type) {
        return new Positioned(new JournalEntry(author, stamp, previous, type, 0, Map.of()), stamp);
    }

    /** Returns the stamps that the listener gets from a further host, with 0 for a gap. */
    private List<Long> moveTo(Positioned... journal) {
        return merged.add(List.of(journal), true).stream()
                .map(event -> event.entry().stamp())
                .toList();
    }

    @Test
    void shouldFindAnOlderEventThatTheFirstHostLacked() {
        assertEquals(List.of(1L, 3L), moveTo(event(0, 1, 0), event(0, 3, 1)));
        assertEquals(List.of(2L, 4L), moveTo(event(1, 2, 0), event(0, 1, 0), event(0, 3, 1), event(1, 4, 2)));
    }

    @Test
    void shouldReportOnlyTheGapsThatMayConcernTheListener() {
        Positioned trimmed = MergedEvents.gap(0, 0);
        assertEquals(List.of(0L, 2L), moveTo(trimmed, event(0, 2, 1)));
        assertEquals(List.of(3L), moveTo(trimmed, event(0, 3, 2)));
        assertEquals(List.of(0L, 5L), moveTo(trimmed, event(0, 5, 4)));
        assertEquals(List.of(0L), moveTo(event(0, 5, 4), MergedEvents.gap(0, 6)));
    }

    @Test
    void shouldNotTurnAStateBack() {
        Positioned newer = event(1, 2, 0, JournalEvent.Type.HOST_JOINED);
        assertEquals(List.of(2L), moveTo(newer));
        assertEquals(List.of(0L), moveTo(event(0, 1, 0, JournalEvent.Type.HOST_FAILED), newer));
    }

    @Test
    void shouldGiveAChangeOnceThatSeveralMastersHaveRecorded() {
        assertEquals(List.of(2L), moveTo(event(0, 2, 0, JournalEvent.Type.HOST_FAILED)));
        assertEquals(List.of(), moveTo(event(1, 3, 0, JournalEvent.Type.HOST_FAILED)));
        assertEquals(List.of(), moveTo(event(2, 1, 0, JournalEvent.Type.HOST_FAILED)));
        assertEquals(
                List.of(4L, 5L),
                moveTo(event(1, 4, 3, JournalEvent.Type.HOST_JOINED), event(1, 5, 4, JournalEvent.Type.HOST_FAILED)));
    }
}
