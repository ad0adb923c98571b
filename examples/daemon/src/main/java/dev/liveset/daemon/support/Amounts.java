package dev.liveset.daemon.support;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import dev.liveset.spelling.Spellings;
import java.time.Duration;

/** Parses amounts of memory and durations, such as {@code 2 GiB} or {@code 250 ms}, or throws {@link LivesetException}. */
public final class Amounts {
    private Amounts() {}

    /** Returns the memory in MiB. A bare number could mean MiB or GiB, so a unit is needed. */
    public static long memoryMib(String text) {
        return Spellings.mib(text)
                .filter(mib -> mib > 0 && mib <= 1L << 40 && text.chars().anyMatch(Character::isLetter))
                .orElseThrow(() -> invalid(
                        text, "an amount of memory; write a number from 1 and MiB, GiB or TiB, for example 512 MiB"));
    }

    public static Duration time(String text) {
        return Spellings.millis(text)
                .map(Duration::ofMillis)
                .orElseThrow(() -> invalid(text, "a duration; write a number and ms, s, min or h, for example 250 ms"));
    }

    private static LivesetException invalid(String text, String expected) {
        return new LivesetException(Code.INVALID_CONFIG, "'" + text + "' is not " + expected + ".");
    }
}
