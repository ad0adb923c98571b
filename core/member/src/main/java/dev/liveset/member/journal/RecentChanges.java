package dev.liveset.member.journal;

import dev.liveset.member.JournalEvent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Tells whether an entry is news to one reader. A host leaves out a change that two masters have recorded only if it has
 * both entries. If every host with the first has died, only the reader knows of it. One thread at a time may use this.
 */
public final class RecentChanges implements Predicate<JournalEntry> {
    /** As many as a master records at once. */
    private static final int MOST_TOPICS = JournalLog.SLACK / 2;

    private final Map<String, Repetitions> topics = new LinkedHashMap<>();
    private long newestStamp;

    @Override
    public boolean test(JournalEntry entry) {
        Repetitions known = topics.remove(entry.topic());
        if (entry.type() == JournalEvent.Type.GAP) {
            topics.clear();
        }
        // A late entry may not be the last about its topic, so nothing is compared with it.
        if (entry.topic().isEmpty() || entry.stamp() < newestStamp) {
            return true;
        }
        newestStamp = entry.stamp();
        Repetitions repetitions = known == null ? new Repetitions() : known;
        topics.put(entry.topic(), repetitions);
        if (topics.size() > MOST_TOPICS) {
            topics.remove(topics.keySet().iterator().next());
        }
        return repetitions.isNews(entry);
    }
}
