package dev.liveset.member.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.liveset.member.JournalEvent;
import dev.liveset.member.support.LocalFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A host has stored the pool's first 600 events, is down for one more, and then starts and copies what it lacks. */
class PastEventsTest {
    private static final long HOUR = 3_600_000;
    private static final long START = 10 * HOUR;

    @TempDir
    Path directory;

    private final JournalLog pool = new JournalLog();

    @BeforeEach
    void storeTheHistory() throws IOException {
        JournalFiles files = new JournalFiles(new LocalFiles(directory));
        for (int number = 0; number < 600; number++) {
            record("old", START - HOUR / 2 + number);
            if (number == 550 || number == 599) {
                files.save(pool);
            }
        }
        record("missed", START - 1_000);
    }

    private void record(String message, long millis) {
        pool.record(0, JournalEntry.of(JournalEvent.Type.HOST_NOTICE, millis, message), millis);
    }

    private void copy(JournalLog log, long nowMillis) {
        for (JournalEntry next = pool.nextFor(log.stamps()); next != null; next = pool.nextFor(log.stamps())) {
            log.copy(next, next.previous(), nowMillis);
        }
    }

    private List<String> newsAfterStart(long clockErrorMillis) {
        JournalLog log = new JournalLog();
        new JournalFiles(new LocalFiles(directory)).load(log, START + clockErrorMillis);
        long loaded = log.position();
        log.onStated(pool.stamps(), START + clockErrorMillis);
        copy(log, START + clockErrorMillis);
        record("new", START + 60_000);
        copy(log, START + 60_000 + clockErrorMillis);
        return log.after(loaded, START).stream()
                .filter(event -> !event.entry().isPast())
                .map(event -> event.entry().get(JournalEntry.Field.MESSAGE))
                .toList();
    }

    @Test
    void shouldTakeWhatAWholeJournalHasMissedForNews() {
        assertEquals(List.of("missed", "new"), newsAfterStart(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "garbage\n", "0\tdropped\n17\t0\tcut off"})
    void shouldTakeNothingOldForNewsIfTheTailIsDamaged(String tail) throws IOException {
        Files.write(directory.resolve("journal-tail"), tail.getBytes(UTF_8));
        assertEquals(List.of("new"), newsAfterStart(0));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, HOUR, -HOUR, -9 * HOUR})
    void shouldTellThePastFromNewsWhateverTheClockOfANewHostSays(long clockErrorMillis) throws IOException {
        Files.delete(directory.resolve("journal"));
        Files.delete(directory.resolve("journal-tail"));
        assertEquals(List.of("new"), newsAfterStart(clockErrorMillis));
    }

    /** A partner that is copying the history itself passes on more than it has stated, but only at first. */
    @ParameterizedTest
    @CsvSource({"0, 29999, true", "1, 29999, true", "0, 30000, true", "1, 30000, false"})
    void shouldTakeALateEntryForNewsUnlessItsStampWasStated(long beyondStated, long afterMillis, boolean isPast) {
        JournalEntry old = pool.history().get(0).entry();
        PastEvents past = PastEvents.untilNow(START);
        past.onStated(new long[] {old.stamp() - beyondStated}, START);

        assertEquals(isPast, past.contains(old, START + afterMillis));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 2_000})
    void shouldTakeWhatHasHappenedSinceItsStartForNewsAlthoughThePartnerHasStatedIt(long aheadMillis) {
        record("new", START + aheadMillis);
        PastEvents past = PastEvents.untilNow(START);
        past.onStated(pool.stamps(), START);

        assertFalse(past.contains(pool.history().get(601).entry(), START));
    }
}
