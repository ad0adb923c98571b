package dev.liveset.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.member.journal.JournalLog;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class ProblemChangesTest {
    @Test
    void shouldRaiseOnlyALastingProblemAndEndItWithItsLatestText() {
        JournalLog log = new JournalLog();
        long now = 1_000;
        ProblemChanges changes = new ProblemChanges();
        for (String found : List.of("brief", "", "one", "one", "one", "", "two", "", "", "")) {
            List<Problem> problems =
                    found.isEmpty() ? List.of() : List.of(Problem.of("fan", "x".repeat(2_000), found, "Fix it."));
            changes.scan(log, problems, new UUID(1, 1), any -> true, now).forEach(entry -> log.record(0, entry, now));
        }

        assertEquals(
                List.of("Problem: one", "Resolved: two"),
                Journal.events(log.history()).stream()
                        .map(JournalEvent::message)
                        .toList());
    }
}
