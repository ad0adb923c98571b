package dev.liveset.member.journal;

import dev.liveset.HostSet;
import dev.liveset.PoolConfig;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * What a reader of the journal has had (FORMATS.md, "Journal cursor"). Every host has the entries of one author in the
 * order of their stamps, so the newest stamp of each author means the same on all hosts.
 *
 * @param generation that of the pool; empty at the beginning, which is in every pool
 * @param stamps by the author's index
 */
public record JournalCursor(String generation, Map<Integer, Long> stamps) {
    public static final JournalCursor BEGINNING = new JournalCursor("", Map.of());

    private static final String VERSION = "1";
    private static final int RADIX = 36;

    public JournalCursor {
        stamps = Map.copyOf(stamps);
    }

    public static String generationOf(PoolConfig pool) {
        return pool.generation().value().toLowerCase(Locale.ROOT);
    }

    /** Returns the cursor of a reader that has had this log up to a position. */
    public static JournalCursor at(long position, JournalLog log, String generation) {
        Map<Integer, Long> newest = new TreeMap<>();
        long[] all = log.readableStamps();
        log.stored(position).stream()
                .map(JournalLog.Positioned::entry)
                .filter(later -> later.author() != JournalEntry.LOCAL)
                .forEach(later -> all[later.author()] = Math.min(all[later.author()], later.previous()));
        for (int author = 0; author < all.length; author++) {
            if (all[author] > 0) {
                newest.put(author, all[author]);
            }
        }
        return new JournalCursor(generation, newest);
    }

    long stampOf(int author) {
        return stamps.getOrDefault(author, 0L);
    }

    boolean hasHad(JournalEntry entry) {
        return entry.stamp() <= stampOf(entry.author());
    }

    /** Returns whether a reader at the other cursor has had an entry that a reader at this one has not. */
    public boolean lacksPartOf(JournalCursor other) {
        return other.stamps.entrySet().stream().anyMatch(newest -> newest.getValue() > stampOf(newest.getKey()));
    }

    /** Throws {@link IllegalArgumentException} unless this cursor is valid in the pool of the other. */
    public void requirePoolOf(JournalCursor other) {
        if (!generation.isEmpty() && !generation.equals(other.generation)) {
            throw new IllegalArgumentException("the cursor is of another pool, or from before this pool's statefile was"
                    + " formatted again (generation " + generation + ", not " + other.generation
                    + "); check the hosts, or start a new copy with the empty cursor");
        }
    }

    /** The checksum exposes a text that a database column has cut off, which would repeat events. */
    public String text() {
        if (generation.isEmpty()) {
            return "";
        }
        StringBuilder text = new StringBuilder(VERSION + "." + generation);
        new TreeMap<>(stamps)
                .forEach((author, stamp) ->
                        text.append('.').append(author).append('-').append(Long.toString(stamp, RADIX)));
        CRC32C sum = new CRC32C();
        sum.update(text.toString().getBytes(StandardCharsets.UTF_8));
        return text + "." + Long.toHexString(sum.getValue());
    }

    /** Throws {@link IllegalArgumentException} for anything but the result of {@link #text}. */
    public static JournalCursor parse(String text) {
        if (text.isEmpty()) {
            return BEGINNING;
        }
        String[] parts = text.split("\\.", -1);
        Map<Integer, Long> stamps = new TreeMap<>();
        for (int at = 2; at < parts.length - 1; at++) {
            if (parts[at].matches("\\d{1,2}-[0-9a-z]{1,12}")) {
                String[] pair = parts[at].split("-", 2);
                stamps.put(Integer.parseInt(pair[0]), Long.parseLong(pair[1], RADIX));
            }
        }
        stamps.keySet().removeIf(author -> author >= HostSet.MAX_HOSTS);
        JournalCursor cursor = new JournalCursor(parts.length > 2 ? parts[1] : "", stamps);
        if (!cursor.text().equals(text)) {
            throw new IllegalArgumentException("this is not a cursor of the journal, or it was cut off or changed;"
                    + " store all of its up to 1,200 characters, and use an empty string for the beginning");
        }
        return cursor;
    }
}
