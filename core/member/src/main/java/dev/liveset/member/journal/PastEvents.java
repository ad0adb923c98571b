package dev.liveset.member.journal;

import java.util.Arrays;

/**
 * Tells the pool's past from its news. A host with a new or damaged journal copies the whole history from the others,
 * and its listeners must not take that for what is happening now. The past is what was recorded before this journal
 * began. Clocks may disagree, so the stamps that another host has stated limit what a wrong one can do.
 */
final class PastEvents {
    /** The first partner may itself be copying the history, and pass on more than it has stated. */
    private static final long COPYING_MILLIS = 30_000;

    /** A stamp that is further ahead than this shows that this host's clock is behind the pool's. */
    private static final long SKEW_MILLIS = 2_000;

    private final boolean isNew;
    private long begunMillis;

    /** The newest stamp of each author at the first contact with another host, or null before that. */
    private long[] stated;

    private long contactMillis;

    private PastEvents(boolean isNew, long begunMillis) {
        this.isNew = isNew;
        this.begunMillis = begunMillis;
    }

    /** For a journal that is whole. What the host has missed while it was down is news to it. */
    static PastEvents before(long begunMillis) {
        return new PastEvents(false, begunMillis);
    }

    /** For a journal that is empty or damaged. */
    static PastEvents untilNow(long nowMillis) {
        return new PastEvents(true, nowMillis);
    }

    void onStated(long[] stamps, long nowMillis) {
        if (stated != null) {
            return;
        }
        stated = stamps.clone();
        contactMillis = nowMillis;
        long newestMillis = Arrays.stream(stamps).max().orElse(0) / JournalLog.PER_MILLI;
        if (isNew && newestMillis > nowMillis + SKEW_MILLIS) {
            begunMillis = newestMillis + 1;
        }
    }

    /** Whether an entry that has just been copied from another host is part of the past. */
    boolean contains(JournalEntry entry, long nowMillis) {
        if (entry.recordedMillis() >= begunMillis) {
            return false;
        }
        boolean isCopyingHistory = stated == null || Math.abs(nowMillis - contactMillis) < COPYING_MILLIS;
        return isCopyingHistory || entry.stamp() <= stated[entry.author()];
    }
}
