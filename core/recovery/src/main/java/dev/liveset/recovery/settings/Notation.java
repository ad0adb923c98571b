package dev.liveset.recovery.settings;

import static dev.liveset.LivesetException.invalid;

import dev.liveset.LivesetException;
import dev.liveset.spelling.Spellings;
import java.util.Optional;

/** The two ways to write the value of a setting. */
public enum Notation {
    /** In an export, amounts are bare MiB and milliseconds. */
    EXPORT,
    /** In a command, values have their usual {@link Spellings}. */
    COMMAND;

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
        return amount(key, text, Spellings.mib(text), "an amount of memory; write a whole number and MiB, GiB or TiB");
    }

    int parseMillis(String key, String text) {
        return amount(key, text, Spellings.millis(text), "a duration; write a whole number and ms, s or min");
    }

    private int amount(String key, String text, Optional<Long> spelled, String expected) {
        if (this == EXPORT) {
            return number(key, text);
        }
        long value = spelled.orElseThrow(() -> invalid("'" + text + "' is not " + expected + "."));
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
        String word = Spellings.word(value);
        return word.equals(first)
                || !word.equals(second)
                        && Spellings.flag(value)
                                .orElseThrow(() ->
                                        invalid("'" + key + "=" + value + "' needs " + first + " or " + second + "."));
    }
}
