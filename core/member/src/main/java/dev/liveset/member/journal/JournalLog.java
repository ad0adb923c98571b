package dev.liveset.member.journal;

import dev.liveset.HostSet;
import dev.liveset.member.JournalEvent;
import dev.liveset.member.journal.JournalEntry.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntToLongFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One host's copy of the journal. It keeps the newest entry of each topic however old that is, so that any host can
 * continue the account. Thread-safe, without a clock or I/O.
 */
public final class JournalLog {
    static final int CAPACITY = 10_000;

    /** The log grows by this much before it is trimmed, and so many of the newest entries always stay. */
    public static final int SLACK = 2_000;

    /** In a full log, one VM that keeps crashing must not push out the history of the others. */
    private static final int MOST_OF_A_SUBJECT = 50;

    /** Stamps and positions follow the wall clock, so they still grow after the files were lost. */
    static final long PER_MILLI = 1_000;

    private static final long GAP_MILLIS = 1_000;

    /** An entry with its place in this log, from which a reader can continue. */
    public record Positioned(JournalEntry entry, long position) {}

    /** @param shown what a reader gets at this position; null for the repetition of something that it has had */
    private record Item(Positioned event, Positioned shown, boolean isPast) {
        Item asPast() {
            return new Item(event, shown, true);
        }
    }

    private final NavigableMap<Long, Item> byPosition = new TreeMap<>();
    private final Map<Integer, NavigableMap<Long, Positioned>> byAuthor = new TreeMap<>();
    private final Map<String, JournalEntry> byTopic = new LinkedHashMap<>();
    private final Map<String, NavigableSet<JournalEntry>> allOfTopic = new HashMap<>();

    /** The {@link Repetitions#namers} of the few topics that have any. */
    private final Map<String, Map<JournalEntry, JournalEntry>> namers = new HashMap<>();

    private final long[] stamps = new long[HostSet.MAX_HOSTS];

    /**
     * For each author with entries that this log has skipped, the newest of those. Until they are copied, the author's
     * stamp stays before them. A host skips its own if it records before it has them back from the others: after a power
     * cut, or as a new machine in another one's place.
     */
    private final Map<Integer, Long> skipped = new HashMap<>();

    /** This host's stamp before its first new entry, until it has compared its log with another. Null from then on. */
    private Map<Integer, Long> beforeComparing = new HashMap<>();

    private PastEvents past = PastEvents.before(0);
    private long droppedPosition;
    private long gapMillis = -GAP_MILLIS;
    private int trimSize = CAPACITY + SLACK;
    /** Null after a change. */
    private List<Positioned> history;

    /** Adds an entry of this host. */
    public synchronized void record(int self, JournalEntry draft, long nowMillis) {
        long highest =
                byAuthor.keySet().stream().mapToLong(this::newestOf).max().orElse(0);
        long stamp = Math.max(nowMillis * PER_MILLI, highest + 1);
        if (beforeComparing != null && self != JournalEntry.LOCAL) {
            beforeComparing.putIfAbsent(self, stamps[self]);
        }
        JournalEntry entry = (isKnown(draft) ? draft.with(Field.EPOCH, null) : draft).with(Field.ID, null);
        append(entry.stamped(self, stamp, newestOf(self)).fitted(), nowMillis);
    }

    private boolean isKnown(JournalEntry draft) {
        if (draft.uniqueEvent().isEmpty()) {
            return draft.repeats(byTopic.get(draft.topic()));
        }
        Repetitions repetitions = new Repetitions();
        entriesOf(draft.topic()).forEach(repetitions::isNews);
        return !repetitions.isNews(draft);
    }

    private NavigableSet<JournalEntry> entriesOf(String topic) {
        return allOfTopic.getOrDefault(topic, Collections.emptyNavigableSet());
    }

    private long newestOf(int author) {
        NavigableMap<Long, Positioned> entries = byAuthor.get(author);
        return entries == null ? 0 : entries.lastKey();
    }

    /** Finds the entries that this log has skipped, from the stamps of another host. Returns whether it has found any. */
    synchronized boolean findSkipped(long[] theirs) {
        boolean hasFound = false;
        for (var entries : byAuthor.entrySet()) {
            int author = entries.getKey();
            long stamp = theirs[author];
            var next = entries.getValue().ceilingEntry(stamp);
            if (next == null || next.getKey() == stamp || next.getValue().entry.previous() >= stamp) {
                continue;
            }
            Long known = skipped.get(author);
            if (known == null) {
                stamps[author] = Objects.requireNonNullElse(entries.getValue().floorKey(stamp), 0L);
            } else if (stamp <= known
                    || !next.getKey().equals(entries.getValue().higherKey(known))) {
                continue; // One stretch of an author's entries is copied at a time.
            }
            skipped.put(author, stamp);
            hasFound = true;
        }
        return hasFound;
    }

    synchronized boolean hasSkipped() {
        return !skipped.isEmpty();
    }

    /** This host has all that the others would give it, so nothing is held back any longer. */
    synchronized void onCaughtUp() {
        skipped.keySet().forEach(author -> stamps[author] = newestOf(author));
        skipped.clear();
        beforeComparing = null;
    }

    /**
     * Adds another host's copy of an entry, and returns whether it was the next one of its author.
     *
     * @param base the sender has no entry of that author between this stamp and the entry
     */
    synchronized boolean copy(JournalEntry entry, long base, long nowMillis) {
        long known = stamps[entry.author()];
        if (base > known || entry.stamp() <= known) {
            return false;
        }
        if (skipped.containsKey(entry.author()) && entry.stamp() > skipped.get(entry.author())) {
            return false; // This log may have it. Otherwise it comes again when the skipped entries are in.
        }
        long before = position();
        if (entry.previous() > known) {
            noteLoss(nowMillis);
        }
        append(entry, nowMillis);
        if (past.contains(entry, nowMillis)) {
            byPosition.tailMap(before, false).replaceAll((position, item) -> item.asPast());
        }
        return true;
    }

    /** Call this when the stored entries have been restored. */
    synchronized void onLoaded(boolean isWhole, long nowMillis) {
        past = isWhole && !byPosition.isEmpty()
                ? PastEvents.before(byPosition.firstKey() / PER_MILLI)
                : PastEvents.untilNow(nowMillis);
    }

    /** Takes the newest stamp of each author that another host has. */
    synchronized void onStated(long[] theirs, long nowMillis) {
        past.onStated(theirs, nowMillis);
    }

    /** A trimmed log has many holes, and a host that copies it reports them together. */
    synchronized void noteLoss(long nowMillis) {
        if (Math.abs(nowMillis - gapMillis) >= GAP_MILLIS) {
            gapMillis = nowMillis;
            append(gap(nowMillis, 0).entry, nowMillis);
        }
    }

    private static Positioned gap(long millis, long position) {
        return new Positioned(JournalEntry.of(JournalEvent.Type.GAP, millis, "Some events are missing."), position);
    }

    synchronized void append(JournalEntry entry, long nowMillis) {
        restore(Math.max(nowMillis * PER_MILLI, position() + 1), entry);
        if (byPosition.size() >= trimSize) {
            trim();
        }
    }

    /** Adds an entry at a position above all others. */
    synchronized void restore(long position, JournalEntry entry) {
        Positioned event = new Positioned(entry, position);
        String topic = entry.topic();
        JournalEntry state = byTopic.get(topic);
        // A former master's last entries can arrive after its successor's. They must not turn a reader's state back.
        boolean isLate = state != null && order(entry, state) < 0;
        if (!isLate && !topic.isEmpty()) {
            byTopic.put(topic, entry);
        }
        if (entry.author() != JournalEntry.LOCAL) {
            byAuthor.computeIfAbsent(entry.author(), any -> new TreeMap<>()).put(entry.stamp(), event);
            if (!topic.isEmpty()) {
                allOfTopic
                        .computeIfAbsent(topic, any -> new TreeSet<>(JournalLog::order))
                        .add(entry);
                if (state != null && (isLate || mayRepeat(entry, state))) {
                    Map<JournalEntry, JournalEntry> found = Repetitions.namers(entriesOf(topic));
                    namers.compute(topic, (any, old) -> found.isEmpty() ? null : found);
                }
            }
            skipped.remove(entry.author(), entry.stamp());
            Long awaited = skipped.get(entry.author());
            if (awaited == null) {
                stamps[entry.author()] = newestOf(entry.author());
            } else if (entry.stamp() < awaited) {
                stamps[entry.author()] = entry.stamp();
            }
        }
        Positioned shown = isLate ? gap(entry.millis(), position) : event;
        Map<JournalEntry, JournalEntry> ofTopic = namersOf(entry);
        boolean isRepetition = entry.repeats(state) || ofTopic.containsKey(entry) || ofTopic.containsValue(entry);
        byPosition.put(position, new Item(event, isRepetition ? null : shown, false));
        history = null;
    }

    /** A unique event may repeat any earlier entry, and the one after it what has followed that. */
    private static boolean mayRepeat(JournalEntry entry, JournalEntry state) {
        return entry.repeats(state)
                || !entry.uniqueEvent().isEmpty()
                || !state.uniqueEvent().isEmpty();
    }

    private Map<JournalEntry, JournalEntry> namersOf(JournalEntry entry) {
        return namers.isEmpty() ? Map.of() : namers.getOrDefault(entry.topic(), Map.of());
    }

    /** Returns the event with the id under which readers know it. */
    private Positioned named(Positioned event) {
        JournalEntry namer = namersOf(event.entry).get(event.entry);
        return namer == null ? event : new Positioned(event.entry.with(Field.ID, namer.eventId()), event.position);
    }

    private static int order(JournalEntry one, JournalEntry other) {
        int byStamp = Long.compare(one.stamp(), other.stamp());
        return byStamp != 0 ? byStamp : Integer.compare(one.author(), other.author());
    }

    private void trim() {
        List<Positioned> loose =
                stored(0).stream().filter(event -> !mustStay(event.entry)).toList();
        Map<String, Integer> counts = new HashMap<>();
        loose.forEach(event -> counts.merge(subject(event), 1, Integer::sum));
        List<Positioned> crowding = new ArrayList<>();
        List<Positioned> others = new ArrayList<>();
        for (Positioned event : loose.subList(0, Math.max(0, loose.size() - SLACK))) {
            int newer = counts.merge(subject(event), -1, Integer::sum);
            (newer >= MOST_OF_A_SUBJECT ? crowding : others).add(event);
        }
        Stream.concat(crowding.stream(), others.stream())
                .limit(Math.max(0, loose.size() - CAPACITY))
                .forEach(this::drop);
        trimSize = byPosition.size() + SLACK;
    }

    private static String subject(Positioned event) {
        String vm = event.entry.get(Field.VM);
        String about = vm.isEmpty() ? event.entry.get(Field.HOST_NAME) : vm;
        return event.entry.get(Field.COMMAND).isEmpty() ? about : "commands " + about;
    }

    /** Without an author's newest entry, another host could never reach this one's {@link #stamps}. */
    private boolean mustStay(JournalEntry entry) {
        return entry.author() != JournalEntry.LOCAL && entry.stamp() >= stamps[entry.author()]
                || !entry.endsTopic() && entry.equals(byTopic.get(entry.topic()));
    }

    private void drop(Positioned event) {
        byPosition.remove(event.position());
        byTopic.remove(event.entry.topic(), event.entry);
        if (event.entry.author() != JournalEntry.LOCAL) {
            byAuthor.get(event.entry.author()).remove(event.entry.stamp());
            allOfTopic.computeIfPresent(
                    event.entry.topic(), (topic, all) -> all.remove(event.entry) && all.isEmpty() ? null : all);
        }
        namers.computeIfPresent(
                event.entry.topic(), (topic, all) -> all.remove(event.entry) != null && all.isEmpty() ? null : all);
        noteDropped(event.position());
    }

    synchronized void noteDropped(long position) {
        droppedPosition = Math.max(droppedPosition, position);
    }

    /** Returns the highest position that was trimmed, or 0. */
    synchronized long droppedPosition() {
        return droppedPosition;
    }

    public synchronized long position() {
        return byPosition.isEmpty() ? 0 : byPosition.lastKey();
    }

    /** Returns the entry after the position, or null. It may be a repetition. */
    public synchronized Positioned next(long position) {
        var next = byPosition.higherEntry(position);
        return next == null ? null : next.getValue().event;
    }

    /** Returns everything after the position, with repetitions. */
    public synchronized List<Positioned> stored(long after) {
        return byPosition.tailMap(after, false).values().stream()
                .map(Item::event)
                .toList();
    }

    /** Returns each author's first entries after a stamp, up to one that is not wanted. */
    synchronized List<Positioned> next(IntToLongFunction after, Predicate<JournalEntry> isWanted, int mostOfAuthor) {
        List<Positioned> found = new ArrayList<>();
        byAuthor.forEach((author, entries) -> {
            int most = found.size() + mostOfAuthor;
            for (Positioned event :
                    entries.tailMap(after.applyAsLong(author), false).values()) {
                if (found.size() == most || !isWanted.test(event.entry)) {
                    break;
                }
                found.add(named(event));
            }
        });
        return found;
    }

    /** Returns the wanted entries about a topic, newest first, and stops after one that is enough. */
    synchronized List<JournalEntry> about(
            String topic, Predicate<JournalEntry> isWanted, Predicate<JournalEntry> isEnough) {
        List<JournalEntry> found = new ArrayList<>();
        for (JournalEntry entry : entriesOf(topic).descendingSet()) {
            if (isWanted.test(entry)) {
                found.add(entry);
                if (isEnough.test(entry)) {
                    break;
                }
            }
        }
        return found;
    }

    /**
     * Returns what a reader at the position gets. A crash can lose a position that a reader has had. Positions follow
     * the clock, so the reader continues from the last one before it.
     */
    public synchronized List<Positioned> after(long position, long nowMillis) {
        boolean isForeign = position > droppedPosition && !byPosition.containsKey(position);
        long from = isForeign
                ? Math.max(droppedPosition, Objects.requireNonNullElse(byPosition.floorKey(position), 0L))
                : position;
        List<Positioned> events = new ArrayList<>();
        if (isForeign || position < droppedPosition) {
            events.add(gap(nowMillis, from));
        }
        byPosition.tailMap(from, false).values().stream()
                .filter(item -> item.shown != null)
                .map(this::forReaders)
                .forEach(events::add);
        return Collections.unmodifiableList(events);
    }

    private Positioned forReaders(Item item) {
        Positioned event = named(item.shown);
        return item.isPast ? new Positioned(event.entry.with(Field.PAST, true), event.position) : event;
    }

    /** Returns the events in an order that does not depend on when they arrived. */
    public synchronized List<Positioned> history() {
        if (history == null) {
            List<Positioned> events = new ArrayList<>(stored(0));
            boolean hasGap =
                    events.removeIf(event -> event.entry.type() == JournalEvent.Type.GAP) || droppedPosition > 0;
            events.sort((one, other) -> order(one.entry, other.entry));
            List<Positioned> distinct = new ArrayList<>();
            if (hasGap) {
                distinct.add(gap(byPosition.firstEntry().getValue().event.entry.millis(), 0));
            }
            Map<String, Repetitions> topics = new HashMap<>();
            for (Positioned event : events) {
                String topic = event.entry.topic();
                if (topic.isEmpty()
                        || topics.computeIfAbsent(topic, any -> new Repetitions())
                                .isNews(event.entry)) {
                    distinct.add(named(event));
                }
            }
            history = Collections.unmodifiableList(distinct);
        }
        return history;
    }

    /** Returns the newest entry of a topic, or null. */
    public synchronized JournalEntry state(String topic) {
        return byTopic.get(topic);
    }

    /** Returns the newest entry of each topic that has not ended. */
    public synchronized Map<String, JournalEntry> states() {
        Map<String, JournalEntry> open = new LinkedHashMap<>(byTopic);
        open.values().removeIf(JournalEntry::endsTopic);
        return open;
    }

    /** Returns the newest stamp of each author. */
    synchronized long[] stamps() {
        return stamps.clone();
    }

    /** Returns how far a cursor may advance. It must not pass entries that may turn out to have been skipped. */
    synchronized long[] readableStamps() {
        long[] readable = stamps();
        if (beforeComparing != null) {
            beforeComparing.forEach((author, stamp) -> readable[author] = Math.min(readable[author], stamp));
        }
        return readable;
    }

    /** Returns the oldest entry that a host with these stamps lacks, or null. */
    synchronized JournalEntry nextFor(long[] theirs) {
        JournalEntry oldest = null;
        for (int author = 0; author < stamps.length; author++) {
            if (stamps[author] > theirs[author]) {
                JournalEntry next =
                        byAuthor.get(author).higherEntry(theirs[author]).getValue().entry;
                oldest = oldest == null || order(next, oldest) < 0 ? next : oldest;
            }
        }
        return oldest;
    }
}
