package dev.liveset.spelling;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The usual ways to write a value, which every setting accepts alike. Each method returns empty for anything else. */
public final class Spellings {
    private static final Set<String> YES = Set.of("yes", "true", "on", "enabled", "y", "1");
    private static final Set<String> NO = Set.of("no", "false", "off", "disabled", "n", "0", "none");

    /** A number such as 1.024 is refused, because its point could also group the thousands. */
    private static final Pattern AMOUNT =
            Pattern.compile("(?![1-9]\\d{0,2}[.,]\\d{3}(?!\\d))(\\d{1,10}(?:[.,]\\d{1,9})?)[\\s\\p{Z}]*([a-z]*)");

    /** Unlike a point or a comma, a space or an apostrophe between digits can only group the thousands. */
    private static final Pattern GROUPING = Pattern.compile("(?<=\\d)[\\p{Z}'’](?=\\d{3}(?!\\d))");

    /** Memory comes in powers of two, so GB means GiB. */
    private static final Map<String, Long> MIB = Map.of("(m|mb|mib)?", 1L, "g|gb|gib", 1L << 10, "t|tb|tib", 1L << 20);

    private static final Map<String, Long> MILLIS =
            Map.of("ms", 1L, "s|secs?|seconds?", 1_000L, "m|mins?|minutes?", 60_000L, "h|hours?", 3_600_000L);

    private Spellings() {}

    /** Returns a keyword in lower case, with hyphens between its parts. */
    public static String word(String text) {
        return text.strip().toLowerCase(Locale.ROOT).replace('_', '-').replace(' ', '-');
    }

    /** Whether the text asks for a setting's default. */
    public static boolean isNone(String text) {
        return word(text).equals("none");
    }

    public static Optional<Boolean> flag(String text) {
        return Optional.of(word(text))
                .filter(word -> YES.contains(word) || NO.contains(word))
                .map(YES::contains);
    }

    /** A number without a unit is in MiB. */
    public static Optional<Long> mib(String text) {
        return amount(text, MIB);
    }

    /** Only zero needs no unit. */
    public static Optional<Long> millis(String text) {
        return text.strip().equals("0") ? Optional.of(0L) : amount(text, MILLIS);
    }

    private static Optional<Long> amount(String text, Map<String, Long> units) {
        Matcher amount =
                AMOUNT.matcher(GROUPING.matcher(text.strip()).replaceAll("").toLowerCase(Locale.ROOT));
        return units.entrySet().stream()
                .filter(unit -> amount.matches() && amount.group(2).matches(unit.getKey()))
                .map(unit ->
                        new BigDecimal(amount.group(1).replace(',', '.')).multiply(BigDecimal.valueOf(unit.getValue())))
                .filter(value -> value.stripTrailingZeros().scale() <= 0)
                .map(BigDecimal::longValue)
                .findFirst();
    }
}
