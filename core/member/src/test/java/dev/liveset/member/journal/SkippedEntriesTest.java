package dev.liveset.member.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.liveset.member.JournalEvent;
import dev.liveset.member.journal.JournalLog.Positioned;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Host 0 has lost entries of its own that host 1 still has, and records a new one before they meet. */
class SkippedEntriesTest {
    private static final String POOL = "c".repeat(32);
    private static final long ROUND_NANOS = 20_000_000L;

    private final JournalLog author = new JournalLog();
    private final JournalLog other = new JournalLog();
    private final List<JournalExchange> hosts = List.of(new JournalExchange(author), new JournalExchange(other));
    private final List<JournalEntry> followed = new ArrayList<>();
    private final Random random = new Random(1);
    private JournalCursor cursor = JournalCursor.BEGINNING;
    private long millis = 1_000;
    private long nanos;

    private void record(JournalLog log) {
        log.record(0, JournalEntry.of(JournalEvent.Type.HOST_NOTICE, ++millis, "No. " + millis), millis);
    }

    private void lose(int lost, int kept) {
        for (int count = 0; count < kept + lost; count++) {
            record(other);
        }
        entries(other.history()).subList(0, kept).forEach(entry -> author.append(entry, millis));
        record(author);
    }

    private static List<JournalEntry> entries(List<Positioned> events) {
        return events.stream().map(Positioned::entry).toList();
    }

    /** A reader follows the author all the while. */
    private void exchange(int rounds, double loss) {
        for (int round = 0; round < rounds; round++, nanos += ROUND_NANOS) {
            JournalBatch batch = JournalBatch.between(cursor, JournalCursor.at(Long.MAX_VALUE, author, POOL), author);
            followed.addAll(entries(batch.events()));
            cursor = batch.next();
            hosts.get(0).talkTo(0b10, nanos);
            hosts.get(1).talkTo(0b01, nanos);
            List<Runnable> sent = new ArrayList<>();
            hosts.forEach(host -> host.send(
                    nanos, (to, content) -> sent.add(() -> hosts.get(to).receive(1 - to, content, nanos, millis))));
            sent.stream().filter(any -> random.nextDouble() >= loss).forEach(Runnable::run);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 5, 0", "1, 5, 0", "3, 0, 0", "900, 0, 0", "900, 5, 0.1"})
    void shouldCopyThemBackBeforeAReaderPassesThem(int lost, int kept, double loss) {
        lose(lost, kept);
        exchange(2, loss);
        record(author);
        exchange(400, loss);

        assertEquals(kept + lost + 2, other.history().size());
        assertEquals(entries(other.history()), entries(author.history()));
        assertEquals(entries(other.history()), followed);
    }

    @Test
    void shouldPassOnItsNewEntriesIfTheSkippedOnesNeverCome() {
        lose(3, 1);
        exchange(1, 0);
        exchange(150, 1);

        assertEquals(entries(author.history()), followed);
        assertEquals(2, followed.size());
        exchange(600, 0);
        assertEquals(followed.get(1), other.history().get(4).entry());
    }
}
