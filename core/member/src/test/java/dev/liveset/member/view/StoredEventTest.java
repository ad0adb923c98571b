package dev.liveset.member.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.recovery.CommandResult;
import dev.liveset.member.journal.JournalLog.Positioned;
import dev.liveset.Reason;
import java.util.Optional;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.journal.JournalEntry;
import dev.liveset.member.journal.JournalEntry.Field;
import java.util.Map;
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

        assertEquals(
                Optional.of(new CommandResult(status, reason, "A sentence.")),
                ((JournalEvent.CommandEvent) event).result());
    }
}
