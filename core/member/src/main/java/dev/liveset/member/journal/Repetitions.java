package dev.liveset.member.journal;

import java.util.HashSet;
import java.util.Set;

/** Finds the entries about one topic that tell nothing new, because two masters in turn have recorded one change. */
final class Repetitions {
    private final Set<String> told = new HashSet<>();

    /** Null before the first entry. */
    private JournalEntry state;

    /** Takes the topic's next entry in the order of the history, and returns whether it is no repetition. */
    boolean isNews(JournalEntry entry) {
        String unique = entry.uniqueEvent();
        if (entry.endsTopic()) {
            told.clear();
        } else if (!unique.isEmpty() && !told.add(unique)) {
            return false;
        }
        JournalEntry before = state;
        state = entry;
        return !entry.repeats(before);
    }
}
