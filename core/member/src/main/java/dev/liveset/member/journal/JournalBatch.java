package dev.liveset.member.journal;

import dev.liveset.member.JournalEvent;
import dev.liveset.member.journal.JournalLog.Positioned;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The next events for a reader with a cursor. They depend only on the log's entries and the cursor, and not on the order
 * in which a host has learned of them, so the reader can change hosts at any time. Pure.
 *
 * @param events may be empty although the cursor has advanced, past repetitions
 */
public record JournalBatch(List<Positioned> events, JournalCursor next) {
    /** The order of the history, in which causes come before their effects. */
    public static final Comparator<JournalEntry> ORDER =
            Comparator.comparingLong(JournalEntry::stamp).thenComparingInt(JournalEntry::author);

    /** Leaves room for the other records of a reply, which has at most 128 KiB. */
    private static final int MAX_EVENT_BYTES = 120 << 10;

    /** What a reply adds to the line of each entry, apart from escapes. */
    private static final int RECORD_BYTES = 48;

    /** Returns the events between two cursors that fit into one reply. A log that is behind the first has none. */
    public static JournalBatch between(JournalCursor cursor, JournalCursor end, JournalLog log) {
        cursor.requirePoolOf(end);
        if (!cursor.lacksPartOf(end)) {
            return new JournalBatch(List.of(), cursor);
        }
        List<Positioned> fresh = log.next(cursor::stampOf, end::hasHad, MAX_EVENT_BYTES / RECORD_BYTES);
        fresh.sort(Comparator.comparing(Positioned::entry, ORDER));
        List<Positioned> page = firstPage(fresh, Positioned::entry);
        Map<String, Topic> topics = topicsIn(page, entry -> cursor.hasHad(entry) && end.hasHad(entry), log);

        Map<Integer, Long> stamps = new HashMap<>(cursor.stamps());
        List<Positioned> events = new ArrayList<>();
        boolean hasGap = false;
        for (Positioned event : page) {
            JournalEntry entry = event.entry();
            // A trimmed log has many holes, and one gap stands for all in the batch.
            if (!hasGap && entry.previous() > stamps.getOrDefault(entry.author(), 0L)) {
                events.add(gapBefore(entry));
                hasGap = true;
            }
            stamps.put(entry.author(), entry.stamp());
            if (entry.topic().isEmpty() || topics.get(entry.topic()).add(entry)) {
                events.add(event);
            }
        }
        return new JournalBatch(List.copyOf(events), new JournalCursor(end.generation(), stamps));
    }

    /** Returns as many of the first events as fit into a reply, and at least one if there is any. */
    public static <T> List<T> firstPage(List<T> events, Function<T, JournalEntry> entryOf) {
        int count = 0;
        for (long bytes = 0; count < events.size(); count++) {
            String line = entryOf.apply(events.get(count)).line();
            bytes += RECORD_BYTES
                    + line.getBytes(StandardCharsets.UTF_8).length
                    + line.chars().filter(sign -> sign == '\t' || sign == '\\').count();
            if (bytes > MAX_EVENT_BYTES && count > 0) {
                break;
            }
        }
        return events.subList(0, count);
    }

    private static Map<String, Topic> topicsIn(List<Positioned> page, Predicate<JournalEntry> isHad, JournalLog log) {
        Map<String, Topic> topics = new HashMap<>();
        page.stream()
                .map(Positioned::entry)
                .filter(entry -> !entry.topic().isEmpty())
                .collect(Collectors.groupingBy(JournalEntry::topic))
                .forEach((topic, fresh) -> topics.put(topic, new Topic(decisive(fresh, isHad, log))));
        return topics;
    }

    /** Returns the reader's entries that tell whether these about one topic are news. Only a unique event needs them all. */
    private static List<JournalEntry> decisive(
            List<JournalEntry> fresh, Predicate<JournalEntry> isHad, JournalLog log) {
        JournalEntry first = fresh.get(0);
        List<JournalEntry> last = log.about(first.topic(), isHad, had -> ORDER.compare(had, first) < 0);
        return Stream.concat(fresh.stream(), last.stream())
                        .allMatch(entry -> entry.uniqueEvent().isEmpty())
                ? last
                : log.about(first.topic(), isHad, any -> false);
    }

    /** The reader's entries about one topic, and how many of them the history shows. */
    private static final class Topic {
        private final NavigableSet<JournalEntry> entries = new TreeSet<>(ORDER);
        private Repetitions repetitions = new Repetitions();
        private int news;

        Topic(List<JournalEntry> had) {
            entries.addAll(had);
            recount();
        }

        /** Returns whether the history grows. The reader may have had the later of two entries for one change first. */
        boolean add(JournalEntry entry) {
            int before = news;
            entries.add(entry);
            if (entries.higher(entry) == null) {
                count(entry);
            } else {
                recount();
            }
            return news > before;
        }

        private void recount() {
            repetitions = new Repetitions();
            news = 0;
            entries.forEach(this::count);
        }

        private void count(JournalEntry entry) {
            news += repetitions.isNews(entry) ? 1 : 0;
        }
    }

    /** The stamp as its position gives the gap the same id on every host, and one that no other gap has. */
    private static Positioned gapBefore(JournalEntry entry) {
        return new Positioned(
                JournalEntry.of(JournalEvent.Type.GAP, entry.millis(), "Some events are missing."), entry.stamp());
    }
}
