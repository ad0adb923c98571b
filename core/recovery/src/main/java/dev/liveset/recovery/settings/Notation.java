package dev.liveset.recovery.settings;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The two ways to write the value of a setting. */
public enum Notation {
    /** In an export, amounts are bare MiB and milliseconds. */
    EXPORT,
    /** In a command, amounts need a unit. */
    COMMAND;

    private static final Pattern AMOUNT = Pattern.compile("(\\d{1,10})[\\s\\p{Z}]*([a-z]+)");
    private static final Map<String, Long> MIB = Map.of("mib", 1L, "gib", 1L << 10, "tib", 1L << 20);
    private static final Map<String, Long> MILLIS = Map.of("ms", 1L, "s", 1_000L, "min", 60_000L);

    String formatMib(long mib) {
        return this == EXPORT ? Long.toString(mib) : mib + " MiB";
    }

    String formatMillis(int millis) {
        if (this == EXPORT) {
            return Integer.toString(millis);
        }
        return millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
    }

    int parseMib(String key, String text) {
        return amount(key, text, MIB, "an amount of memory; write a whole number and MiB, GiB or TiB");
    }

    int parseMillis(String key, String text) {
        return amount(key, text, MILLIS, "a duration; write a whole number and ms, s or min");
    }

    private int amount(String key, String text, Map<String, Long> units, String expected) {
        if (this == EXPORT) {
            return number(key, text);
        }
        Matcher amount = AMOUNT.matcher(text.strip().toLowerCase(Locale.ROOT));
        if (!amount.matches() || !units.containsKey(amount.group(2))) {
            throw invalid("'" + text + "' is not " + expected + ".");
        }
        long value = Long.parseLong(amount.group(1)) * units.get(amount.group(2));
        if (value > Integer.MAX_VALUE) {
            throw needsNumber(key + "=" + value);
        }
        return (int) value;
    }

    static int number(String key, String text) {
        if (!text.matches("-?[0-9]{1,10}") || Long.parseLong(text) != (int) Long.parseLong(text)) {
            throw needsNumber(key + "=" + text);
        }
        return Integer.parseInt(text);
    }

    private static LivesetException needsNumber(String pair) {
        return invalid("'" + pair + "' needs a whole number, at most " + Integer.MAX_VALUE + ".");
    }

    /** Returns true for the first allowed value and false for the second. */
    static boolean either(String key, String value, String first, String second) {
        if (!value.equals(first) && !value.equals(second)) {
            throw invalid("'" + key + "=" + value + "' needs " + first + " or " + second + ".");
        }
        return value.equals(first);
    }

    static LivesetException invalid(String sentence) {
        return new LivesetException(Code.INVALID_CONFIG, sentence);
    }
}
