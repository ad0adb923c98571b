package dev.liveset.words;

import java.nio.charset.StandardCharsets;
import java.util.List;

/** Lists and counts for messages. */
public final class Words {
    private static final int FEW = 5;

    private Words() {}

    /** Lists the first names and counts the rest. */
    public static String few(List<String> names) {
        return names.size() <= FEW + 1
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, FEW)) + " and " + (names.size() - FEW) + " more";
    }

    /** Like {@link #few}, with "and" before the last name. */
    public static String and(List<String> names) {
        int last = names.size() - 1;
        return last < 1 || last > FEW ? few(names) : few(names.subList(0, last)) + " and " + names.get(last);
    }

    /** For example "1 VM" or "2 VMs". */
    public static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** A duration in the largest useful units. */
    public static String duration(long millis) {
        long seconds = Math.max(0, millis / 1_000);
        if (seconds < 120) {
            return seconds + " s";
        }
        long minutes = seconds / 60;
        if (minutes < 120) {
            return minutes + " min";
        }
        long hours = minutes / 60;
        return hours < 48 ? hours + " h " + minutes % 60 + " min" : hours / 24 + " days";
    }

    /** Lists all names if they fit into this many bytes, and otherwise says how many are left out. */
    public static String within(List<String> names, int bytes) {
        int left = bytes;
        for (int shown = 0; shown < names.size(); shown++) {
            left -= names.get(shown).getBytes(StandardCharsets.UTF_8).length + 2;
            if (left < 0) {
                return String.join(", ", names.subList(0, shown)) + " and " + (names.size() - shown) + " more";
            }
        }
        return String.join(", ", names);
    }
}
