package dev.liveset.words;

import java.util.Collection;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Suggests the keyword that a misspelled word was probably meant to be, for error messages about input files. */
public final class NearestWord {
    /** Keywords of other tools that mean the same as ours but are spelled too differently to be matched. */
    private static final Map<String, String> SAME = Map.of(
            "disabled", "enabled",
            "maintenance", "enabled",
            "reservation", "reserved",
            "dead", "alive",
            "down", "alive",
            "priority", "order",
            "affinity", "allowed",
            "ram", "memory");

    private NearestWord() {}

    /** Returns the known keyword that is a near miss or a synonym of the given word, if there is one. */
    public static Optional<String> of(String word, Collection<String> known) {
        String plain = plain(word);
        Optional<String> same = Optional.ofNullable(SAME.get(plain)).filter(known::contains);
        int most = plain.length() < 4 ? 1 : 2;
        return same.or(() -> known.stream()
                .filter(one -> distance(plain, plain(one)) <= most || isLonger(plain, plain(one)))
                .min(Comparator.comparingInt((String one) -> distance(plain, plain(one)))
                        .thenComparing(one -> one)));
    }

    /**
     * Returns the end of an error message. It suggests the nearest known keyword, or lists all of them if none is
     * close.
     */
    public static String hint(String word, Collection<String> known) {
        return of(word, known).map(near -> "write " + near).orElseGet(() -> "known are " + String.join(", ", known));
    }

    private static String plain(String word) {
        return word.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
    }

    /**
     * Returns whether one word is a prefix of the other, for example because a unit was added or the end is missing.
     */
    private static boolean isLonger(String word, String known) {
        return Math.min(word.length(), known.length()) >= 5 && (word.startsWith(known) || known.startsWith(word));
    }

    /** Returns the edit distance: the number of letters that must be inserted, deleted or replaced. */
    private static int distance(String a, String b) {
        int[] former = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            former[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int[] next = new int[b.length() + 1];
            next[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int change = former[j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                next[j] = Math.min(change, 1 + Math.min(former[j], next[j - 1]));
            }
            former = next;
        }
        return former[b.length()];
    }
}
