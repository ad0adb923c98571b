package dev.liveset.member;

import dev.liveset.member.control.Line;
import dev.liveset.member.journal.JournalBatch;
import dev.liveset.member.journal.JournalCursor;
import dev.liveset.member.journal.JournalLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The records with which a client continues to read the journal: a cursor, or the place of the next page. */
final class JournalText {
    private static final String CURSOR = "cursor";
    private static final String MORE = "more";

    private JournalText() {}

    static Line of(JournalCursor cursor) {
        return Line.of(CURSOR).with("text", cursor.text()).build();
    }

    static JournalCursor cursor(List<Line> lines) {
        return JournalCursor.parse(ValueText.only(CURSOR, lines)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("it has no cursor"))
                .required("text"));
    }

    static List<Line> of(JournalBatch batch) {
        List<Line> lines = new ArrayList<>(ValueText.ofEvents(Journal.events(batch.events())));
        lines.add(of(batch.next()));
        return lines;
    }

    static JournalBatch batch(List<Line> lines) {
        return new JournalBatch(
                ValueText.events(lines).stream()
                        .map(event -> new JournalLog.Positioned(StoredEvent.entryOf(event), event.position()))
                        .toList(),
                cursor(lines));
    }

    static Line more(String from) {
        return Line.of(MORE).with("from", from).build();
    }

    /** Returns where the next page begins, or empty after the last. */
    static Optional<String> more(List<Line> lines) {
        return ValueText.only(MORE, lines).findFirst().map(line -> line.required("from"));
    }
}
