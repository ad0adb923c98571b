package dev.liveset.member.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.liveset.HostSet;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.journal.JournalLog.Positioned;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class JournalBatchTest {
    private static final String POOL = "c".repeat(32);
    private static final long GAP = 0;

    private JournalCursor cursor = JournalCursor.BEGINNING;

    private static JournalEntry entry(int author, long stamp, long previous) {
        return entry(author, stamp, previous, JournalEvent.Type.COMMAND);
    }

    private static JournalEntry entry(int author, long stamp, long previous, JournalEvent.Type type) {
        return new JournalEntry(author, stamp, previous, type, 0, Map.of());
    }

    private static JournalLog host(JournalEntry... arrivals) {
        JournalLog log = new JournalLog();
        List.of(arrivals).forEach(entry -> log.append(entry, 0));
        return log;
    }

    /** Returns the stamps of the next batch. The reader keeps nothing but the cursor's text, as after a restart. */
    private List<Long> read(JournalLog host) {
        JournalBatch batch = JournalBatch.between(cursor, JournalCursor.at(Long.MAX_VALUE, host, POOL), host);
        cursor = JournalCursor.parse(batch.next().text());
        return stamps(batch.events());
    }

    private static List<Long> stamps(List<Positioned> events) {
        return events.stream().map(event -> event.entry().stamp()).toList();
    }

    @Test
    void shouldFindAnOlderEventThatTheFirstHostLacked() {
        assertEquals(List.of(1L, 3L), read(host(entry(0, 1, 0), entry(0, 3, 1))));
        assertEquals(List.of(2L, 4L), read(host(entry(1, 2, 0), entry(1, 4, 2), entry(0, 1, 0), entry(0, 3, 1))));
    }

    /** An epoch of -1 is that of a host that is not master, or that has known the first entry. */
    @ParameterizedTest
    @CsvSource({"1, 2, 2-", "1, 1, 2-", "-1, 0, 2-", "2, 1, 1-", "1, -1, 1-", "-1, -1, 1-"})
    void shouldGiveAChangeTheIdOfTheLaterMasterInAnyOrderOfArrival(long firstEpoch, long secondEpoch, String id) {
        JournalEntry first = entry(0, 1, 0, JournalEvent.Type.HOST_FAILED)
                .with(JournalEntry.Field.EPOCH, firstEpoch < 0 ? null : firstEpoch);
        JournalEntry second = entry(1, 2, 0, JournalEvent.Type.HOST_FAILED)
                .with(JournalEntry.Field.EPOCH, secondEpoch < 0 ? null : secondEpoch);

        for (JournalLog log : List.of(host(first, second), host(second, first))) {
            JournalBatch batch = JournalBatch.between(cursor, JournalCursor.at(Long.MAX_VALUE, log, POOL), log);
            assertEquals(List.of(id), ids(batch.events()));
            assertEquals(List.of(id), ids(log.history()));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HOST_FAILED", "VM_ADDED"})
    void shouldKeepTheIdOfAChangeThatAMasterRepeatsKnowingly(JournalEvent.Type type) {
        JournalLog log = host(entry(0, 1, 0, type));

        log.record(1, JournalEntry.of(type, 0, "").with(JournalEntry.Field.EPOCH, 2), 0);

        assertEquals(List.of("1-"), ids(log.history()));
    }

    @Test
    void shouldGiveALossAndItsRestartOneIdEach() {
        List<JournalEvent.Type> types = List.of(JournalEvent.Type.VM_LOST, JournalEvent.Type.VM_RESTARTED);
        List<JournalEntry> all = IntStream.range(0, 4)
                .mapToObj(at -> entry(at / 2, at + 1, at % 2 == 0 ? 0 : at, types.get(at % 2))
                        .with(JournalEntry.Field.PERMIT, "1.1")
                        .with(JournalEntry.Field.EPOCH, 1 + at / 2))
                .toList();
        JournalLog former = host(all.get(0), all.get(1), all.get(2), all.get(3));
        JournalLog next = host(all.get(2), all.get(3), all.get(0), all.get(1));

        for (JournalLog log : List.of(former, next)) {
            assertEquals(List.of("3-", "4-"), ids(log.history()));
            assertEquals(List.of("3-", "4-"), ids(log.after(0, 0)));
        }
    }

    private static List<String> ids(List<Positioned> events) {
        return events.stream().map(event -> event.entry().eventId()).toList();
    }

    @Test
    void shouldGetNothingFromAHostThatIsBehind() {
        JournalLog ahead = host(entry(0, 1, 0), entry(0, 3, 1));
        read(ahead);

        assertEquals(List.of(), read(host(entry(0, 1, 0))));
        assertEquals(List.of(), read(host()));
        assertEquals(List.of(), read(ahead));
    }

    @Test
    void shouldReportAGapOnlyForEventsThatTheReaderLacks() {
        assertEquals(List.of(1L, 2L), read(host(entry(0, 1, 0), entry(0, 2, 1))));
        JournalLog trimmed = host(entry(0, 3, 2));
        trimmed.noteLoss(0);
        trimmed.noteDropped(1);

        assertEquals(List.of(3L), read(trimmed));
        assertEquals(List.of(4L, GAP, 6L, 8L), read(host(entry(0, 4, 3), entry(0, 6, 5), entry(0, 8, 7))));
    }

    @Test
    void shouldGiveAChangeOnceWhicheverMastersEntryAHostGotFirst() {
        JournalEntry former = entry(0, 1, 0, JournalEvent.Type.HOST_FAILED);
        JournalEntry successor = entry(1, 2, 0, JournalEvent.Type.HOST_FAILED);
        assertEquals(List.of(1L), read(host(former)));
        assertEquals(List.of(), read(host(successor, former)));

        cursor = JournalCursor.BEGINNING;
        assertEquals(List.of(2L), read(host(successor)));
        assertEquals(List.of(), read(host(former, successor)));
        assertEquals(Map.of(0, 1L, 1, 2L), cursor.stamps());
    }

    private static JournalEntry ofVm(int author, long stamp, long previous, JournalEvent.Type type, String permit) {
        return entry(author, stamp, previous, type)
                .with(JournalEntry.Field.RUN, permit)
                .with(JournalEntry.Field.PERMIT, permit);
    }

    @Test
    void shouldGiveAFailoverOnceThatTheNextMasterHasRecordedAgain() {
        JournalEntry lost = ofVm(0, 1, 0, JournalEvent.Type.VM_LOST, "first");
        JournalEntry restarted = ofVm(0, 2, 1, JournalEvent.Type.VM_RESTARTED, "second");
        JournalEntry lostAgain = ofVm(1, 3, 0, JournalEvent.Type.VM_LOST, "first");
        JournalEntry restartedAgain = ofVm(1, 4, 3, JournalEvent.Type.VM_RESTARTED, "second");
        JournalEntry nextLoss = ofVm(1, 5, 4, JournalEvent.Type.VM_LOST, "second");
        JournalLog whole = host(lost, restarted, lostAgain, restartedAgain, nextLoss);
        assertEquals(List.of(1L, 2L, 5L), stamps(whole.history()));
        assertEquals(stamps(whole.history()), read(whole));

        cursor = JournalCursor.BEGINNING;
        assertEquals(List.of(1L, 2L), read(host(lost, restarted)));
        assertEquals(List.of(5L), read(whole));

        cursor = JournalCursor.BEGINNING;
        assertEquals(List.of(3L, 4L), read(host(lostAgain, restartedAgain)));
        assertEquals(List.of(5L), read(whole));
    }

    @Test
    void shouldGiveALateEventAndNoGap() {
        JournalEntry newer = entry(1, 2, 0, JournalEvent.Type.HOST_JOINED);
        assertEquals(List.of(2L), read(host(newer)));
        assertEquals(List.of(1L), read(host(newer, entry(0, 1, 0, JournalEvent.Type.HOST_FAILED))));
    }

    @Test
    void shouldGiveTheHistoryInPagesFromHostsInTurn() {
        List<List<JournalEntry>> byAuthor = List.of(new ArrayList<>(), new ArrayList<>());
        for (int stamp = 1; stamp <= 900; stamp++) {
            JournalEvent.Type type = stamp % 5 < 2 ? JournalEvent.Type.HOST_FAILED : JournalEvent.Type.HOST_JOINED;
            byAuthor.get(stamp % 2)
                    .add(entry(stamp % 2, stamp, Math.max(0, stamp - 2), type)
                            .with(JournalEntry.Field.MESSAGE, "é\t".repeat(200)));
        }
        List<JournalLog> hosts = List.of(host(), host());
        for (int first = 0; first < 2; first++) {
            JournalLog log = hosts.get(first);
            byAuthor.get(first).forEach(entry -> log.append(entry, 0));
            byAuthor.get(1 - first).forEach(entry -> log.append(entry, 0));
        }

        List<Long> copy = new ArrayList<>();
        int pages = 0;
        for (; cursor.lacksPartOf(JournalCursor.at(Long.MAX_VALUE, hosts.get(0), POOL)); pages++) {
            copy.addAll(read(hosts.get(pages % 2)));
        }

        assertEquals(stamps(hosts.get(0).history()), copy);
        assertTrue(pages > 5, pages + " pages");
    }

    @Test
    void shouldRefuseACursorThatIsCutOffOrOfAnotherPool() {
        Map<Integer, Long> all = IntStream.range(0, HostSet.MAX_HOSTS)
                .boxed()
                .collect(Collectors.toMap(author -> author, author -> 4_000_000_000_000_000_000L + author));
        String text = new JournalCursor(POOL, all).text();
        assertEquals(all, JournalCursor.parse(text).stamps());
        assertTrue(text.length() <= 1200, text);

        for (String damaged : List.of(text.substring(0, 255), text + " ", "2" + text.substring(1), "0", "..", "null")) {
            assertThrows(IllegalArgumentException.class, () -> JournalCursor.parse(damaged), damaged);
        }
        assertThrows(
                IllegalArgumentException.class,
                () -> JournalBatch.between(
                        JournalCursor.parse(text), JournalCursor.at(Long.MAX_VALUE, host(), "other"), host()));
    }

    /** Returns the bytes that a follower at the end of a journal costs for one more start of a VM and its command. */
    private static long costOfNewsAfter(int events) {
        JournalLog log = new JournalLog();
        List<JournalEvent.Type> types =
                List.of(JournalEvent.Type.VM_STARTED, JournalEvent.Type.COMMAND, JournalEvent.Type.VM_STOPPED);
        IntConsumer record = at -> log.record(at % 3, JournalEntry.of(types.get(at % 3), 0, ""), 0);
        IntStream.range(0, events).forEach(record);
        log.onCaughtUp();
        JournalCursor follower = JournalCursor.at(Long.MAX_VALUE, log, POOL);
        IntStream.range(events, events + 2).forEach(record);

        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        JournalBatch batch = JournalBatch.between(follower, JournalCursor.at(log.position(), log, POOL), log);
        long bytes = threads.getCurrentThreadAllocatedBytes() - before;

        assertEquals(2, batch.events().size());
        return bytes;
    }

    @Test
    void shouldCostAFollowerNoMoreInALongJournalThanInAShortOne() {
        var unused = costOfNewsAfter(9); // Loads the classes.
        long usual = costOfNewsAfter(9);

        assertTrue(costOfNewsAfter(9_999) < 2 * usual);
    }

    private static List<Long> newsAmong(JournalEntry... entries) {
        return Stream.of(entries)
                .filter(new RecentChanges())
                .map(JournalEntry::stamp)
                .toList();
    }

    @Test
    void shouldLetAReaderLeaveOutWhatItHasHadFromHostsThatHaveAllDied() {
        JournalEntry lost = ofVm(0, 1, 0, JournalEvent.Type.VM_LOST, "first");
        JournalEntry restarted = ofVm(0, 3, 1, JournalEvent.Type.VM_RESTARTED, "second");
        JournalEntry restartedAgain = ofVm(1, 5, 4, JournalEvent.Type.VM_RESTARTED, "second");

        assertEquals(
                List.of(1L, 3L, 6L),
                newsAmong(
                        lost,
                        restarted,
                        ofVm(1, 4, 0, JournalEvent.Type.VM_LOST, "first"),
                        restartedAgain,
                        ofVm(1, 6, 5, JournalEvent.Type.VM_LOST, "second")));
        assertEquals(
                List.of(3L, GAP, 5L),
                newsAmong(restarted, JournalEntry.of(JournalEvent.Type.GAP, 0, ""), restartedAgain));
        assertEquals(
                List.of(3L, 2L, 4L),
                newsAmong(
                        restarted,
                        ofVm(2, 2, 0, JournalEvent.Type.VM_DOWN, "second"),
                        ofVm(0, 4, 3, JournalEvent.Type.VM_DOWN, "second")));
    }
}
