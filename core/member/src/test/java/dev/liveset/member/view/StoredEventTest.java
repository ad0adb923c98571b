package dev.liveset.member.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.liveset.Reason;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.Problem;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import dev.liveset.member.journal.JournalLog.Positioned;
import dev.liveset.recovery.CommandResult;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StoredEventTest {
    private static JournalEvent read(long position, JournalEvent.Type type, Map<Field, String> fields) {
        return StoredEvent.of(new Positioned(new JournalEntry(0, 5_000, 0, type, 5, fields), position));
    }

    @Test
    void shouldGiveAnEventTheSameIdAtAnyPosition() {
        assertEquals(
                read(1, JournalEvent.Type.HOST_NOTICE, Map.of()).id(),
                read(2, JournalEvent.Type.HOST_NOTICE, Map.of()).id());
    }

    /** Releases before 0.8.0 have stored no reason. */
    @ParameterizedTest
    @CsvSource({"DONE, '', NONE", "REFUSED, '', OTHER", "REFUSED, BUSY, BUSY", "UNKNOWN, OF_A_LATER_RELEASE, OTHER"})
    void shouldReadTheResultOfACommand(CommandResult.Status status, String stored, Reason reason) {
        JournalEvent event = read(
                1,
                JournalEvent.Type.COMMAND,
                Map.of(Field.CODE, status.name(), Field.CAUSE, stored, Field.DETAIL, "A sentence."));

        CommandResult result = ((JournalEvent.CommandEvent) event).result().orElseThrow();
        assertEquals(status, result.status());
        assertEquals(reason, result.reason());
        assertEquals("A sentence.", result.sentence());
    }

    @Test
    void shouldKeepTheProblemsThatOnlyOneHostSeesApartByHostAndKey() {
        Problem full = Problem.of("disk-full", "logs", "The disk is full.", "Free some space.");
        Problem slow = Problem.of("disk-slow", "logs", "The disk is slow.", "Replace it.");
        UUID first = new UUID(0, 1);

        assertNotEquals(StoredEvent.topic(full, first), StoredEvent.topic(full, new UUID(0, 2)));
        assertNotEquals(StoredEvent.topic(full, first), StoredEvent.topic(slow, first));
    }
}
