package dev.liveset.daemon.support;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses amounts of memory and durations, such as {@code 2 GiB} or {@code 250 ms}. */
public final class Amounts {
    /** A bare number could mean MiB or GiB, so a unit is needed. */
    private static final Pattern UNIT = Pattern.compile("(?s).*[mgtMGT]i?[bB]?\\s*");

    private static final long MOST_MIB = 1L << 40;
    private static final Pattern TIME = Pattern.compile("(\\d{1,9})[\\s\\p{Z}]*(ms|s|min|h)", Pattern.CASE_INSENSITIVE);

    private Amounts() {}

    /**
     * Memory in MiB, for example from {@code 512 MiB} or {@code 2 GiB}; throws {@link LivesetException} for anything
     * else.
     */
    public static long memoryMib(String text) {
        if (UNIT.matcher(text).matches()) {
            try {
                return NumberParser.mib(text, RoundingMode.UNNECESSARY, 1, MOST_MIB);
            } catch (IllegalArgumentException e) {
                // Reported below.
            }
        }
        throw new LivesetException(
                Code.INVALID_CONFIG,
                "'" + text
                        + "' is not an amount of memory; write a number from 1 and MiB, GiB or"
                        + " TiB, for example 512 MiB.");
    }

    /**
     * A duration, for example from {@code 250 ms} or {@code 4 s}; throws {@link LivesetException} for anything else.
     */
    public static Duration time(String text) {
        Matcher match = TIME.matcher(text.strip());
        if (!match.matches()) {
            throw new LivesetException(
                    Code.INVALID_CONFIG,
                    "'" + text + "' is not a duration; write a whole number and ms, s, min or h, for example 250 ms.");
        }
        long count = Long.parseLong(match.group(1));
        return switch (match.group(2).toLowerCase(Locale.ROOT)) {
            case "ms" -> Duration.ofMillis(count);
            case "s" -> Duration.ofSeconds(count);
            case "h" -> Duration.ofHours(count);
            default -> Duration.ofMinutes(count);
        };
    }
}
