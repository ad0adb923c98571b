package dev.liveset.member.journal;

import dev.liveset.member.journal.JournalEntry.Field;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Finds the entries about one topic that tell nothing new, because two masters in turn have recorded one change. */
final class Repetitions {
    /** The first entry for each unique event. */
    private final Map<String, JournalEntry> told = new HashMap<>();

    /** Null before the first entry. */
    private JournalEntry state;

    /** The first of the entries that give this state. */
    private JournalEntry shown;

    /**
     * Returns the entries whose ids name the changes that were recorded twice, by the first entry for each. That is the
     * entry of the later master. It knew no other, so the first had not left its host, and readers have had the second.
     *
     * @param topic in the order of the history
     */
    static Map<JournalEntry, JournalEntry> namers(Iterable<JournalEntry> topic) {
        Map<JournalEntry, JournalEntry> namers = new HashMap<>();
        Repetitions repetitions = new Repetitions();
        for (JournalEntry entry : topic) {
            repetitions
                    .repeatedBy(entry)
                    .filter(first -> epochOf(entry) >= Math.max(0, epochOf(namers.getOrDefault(first, first))))
                    .ifPresent(first -> namers.put(first, entry));
        }
        return namers;
    }

    private static long epochOf(JournalEntry entry) {
        return Long.parseLong(entry.fields().getOrDefault(Field.EPOCH, "-1"));
    }

    /** Takes the topic's next entry in the order of the history, and returns whether it is no repetition. */
    boolean isNews(JournalEntry entry) {
        return repeatedBy(entry).isEmpty();
    }

    private Optional<JournalEntry> repeatedBy(JournalEntry entry) {
        String unique = entry.uniqueEvent();
        if (entry.endsTopic()) {
            told.clear();
        } else if (told.containsKey(unique)) {
            return Optional.of(told.get(unique));
        }
        boolean repeats = entry.repeats(state);
        state = entry;
        shown = repeats ? shown : entry;
        if (!unique.isEmpty()) {
            told.put(unique, shown);
        }
        return repeats ? Optional.of(shown) : Optional.empty();
    }
}
