package dev.liveset.tools.whatif;

import dev.liveset.LivesetException;
import dev.liveset.LivesetException.Code;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The properties of one object, such as a host or a VM, in the output of another tool.
 *
 * @param file the file that contains the object
 * @param line the line in that file, counted from 1
 * @param kind the tool's name for this type of object; empty if it gives none
 * @param values the properties under the tool's own names; nested names are joined with dots
 */
record ForeignRecord(String file, int line, String kind, Map<String, String> values) {
    /** Digits in groups, as in 131,046, 131.046, 131'046 or the Indian 1,31,046. */
    private static final Pattern GROUPED = Pattern.compile("[1-9]\\d{0,2}([.,'’\\p{Z}])(?:\\d{2,3}\\1){0,4}\\d{3}");

    /** Returns a copy with only the position. Keeping the values of a large pool would take too much memory. */
    ForeignRecord place() {
        return new ForeignRecord(file, line, kind, Map.of());
    }

    boolean has(String name) {
        return values.containsKey(name);
    }

    /** The value, empty when there is none. */
    String get(String name) {
        return values.getOrDefault(name, "").strip();
    }

    /** The value. Throws when there is none, because the pool would be misjudged without it. */
    String need(String name) {
        if (get(name).isEmpty()) {
            throw wrong("it has no '" + name + "'; export all fields, with the rights of an administrator");
        }
        return get(name);
    }

    boolean is(String name, String value) {
        return get(name).equalsIgnoreCase(value);
    }

    /** Whether the value is true. A missing value is false. */
    boolean flag(String name) {
        return !get(name).isEmpty() && isOf(name, List.of("true", "yes", "1"), List.of("false", "no", "0"));
    }

    /**
     * Whether the value is one of {@code these} and not one of {@code others}. Throws for any other value instead of
     * guessing.
     */
    boolean isOf(String name, List<String> these, List<String> others) {
        String value = need(name).toLowerCase(Locale.ROOT);
        if (!these.contains(value) && !others.contains(value)) {
            throw wrong("expected '" + name + "' as " + String.join(", ", these) + ", " + String.join(", ", others)
                    + ", but found '" + get(name) + "'");
        }
        return these.contains(value);
    }

    /** An amount of memory in MiB; the unit counts where the value has none. */
    long mib(String name, String unit, RoundingMode rounding) {
        return mib(name, need(name), unit, rounding);
    }

    /** An amount that the tool always writes in whole MiB, so that 8,192 and 8.192 can only mean 8192. */
    long wholeMib(String name, RoundingMode rounding) {
        String value = need(name);
        return mib(name, GROUPED.matcher(value).matches() ? value.replaceAll("\\D", "") : value, "MiB", rounding);
    }

    /** All values of a name that may be repeated. */
    List<String> all(String name) {
        List<String> all = new ArrayList<>();
        for (String next = name; has(next); next = name + "#" + (all.size() + 1)) {
            all.add(get(next));
        }
        return all;
    }

    private long mib(String name, String value, String unit, RoundingMode rounding) {
        try {
            return NumberParser.mib(NumberParser.inUnit(value, unit), rounding, 0, Inventory.MAX_MIB);
        } catch (IllegalArgumentException e) {
            throw wrong("expected '" + name + "' as " + e.getMessage());
        }
    }

    LivesetException wrong(String what) {
        return new LivesetException(Code.INVALID_CONFIG, file + ", line " + line + ": " + what + ".");
    }
}
