package dev.liveset.recovery.table;

import static dev.liveset.LivesetException.invalid;
import static dev.liveset.failover.search.LabelMap.SEPARATOR;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.liveset.failover.search.LabelMap;
import dev.liveset.spelling.Spellings;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The three settings whose value is a list of {@code key=value} pairs (FORMATS.md, "Labels and resources").
 *
 * <p>A list has two forms. An operator <i>writes</i> {@code a=1,b=2}, with percent escapes in values. The pool
 * <i>stores</i> the sorted pairs without escapes, as {@link LabelMap} reads them. Either form can also be a change:
 * {@code +a=1,-b} sets one pair and removes another, and keeps the rest.
 */
public enum LabelList {
    LABELS("labels", 320),
    REQUIRES("requires", 96),
    RESOURCES("resources", 64);

    /** The most that the three lists of one owner take together. */
    public static final int MAX_BYTES = LABELS.maxBytes + REQUIRES.maxBytes + RESOURCES.maxBytes;

    /** The stored change that removes all pairs. An empty text changes nothing. */
    public static final String CLEAR = "-";

    /** The first item of a stored change that keeps other pairs. An item without a value removes that key. */
    private static final String PATCH = "+";

    private static final Pattern KEY = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N}._/:-]{0,62}");
    private static final Pattern AMOUNT = Pattern.compile("[0-9]{1,9}");
    private static final Pattern ESCAPES = Pattern.compile("(?:%\\p{XDigit}{2})++");

    private final String setting;
    private final int maxBytes;

    LabelList(String setting, int maxBytes) {
        this.setting = setting;
        this.maxBytes = maxBytes;
    }

    /** Converts what an operator wrote to the stored form, which is empty for {@code none}. */
    public String parse(String written) {
        if (written.isEmpty() || Spellings.isNone(written)) {
            return "";
        }
        if (written.length() > 4 * maxBytes) {
            throw invalid(tooLong());
        }
        boolean isPatch = isSigned(written);
        Map<String, String> pairs = new TreeMap<>();
        for (String item : written.split(",", -1)) {
            String[] pair =
                    item.stripLeading().substring(isSigned(item) ? 1 : 0).split("=", 2);
            boolean removes = item.stripLeading().startsWith("-");
            if (isSigned(item) != isPatch || removes != (pair.length == 1)) {
                throw invalid("'" + item + "' is invalid in '" + setting + "'; write KEY=VALUE,KEY=VALUE to replace all"
                        + " pairs, or +KEY=VALUE,-KEY to change some. A comma in a value is %2C.");
            }
            if (pairs.containsKey(pair[0])) {
                throw invalid("'" + pair[0] + "' is set twice in '" + setting + "'. Remove one of them.");
            }
            pairs.put(pair[0], removes ? null : unescaped(pair[1]));
        }
        return stored(pairs, isPatch);
    }

    private static boolean isSigned(String item) {
        return item.stripLeading().startsWith("+") || item.stripLeading().startsWith("-");
    }

    /** Returns the stored form of exactly these pairs. */
    public String of(Map<String, ?> given) {
        Map<String, String> pairs = new TreeMap<>();
        given.forEach((key, value) -> pairs.put(key, value.toString()));
        return stored(pairs, false);
    }

    /** Returns the stored change that sets one pair, or removes it if the value is null. */
    public String patch(String key, String value) {
        return stored(Collections.singletonMap(key, value), true);
    }

    private String stored(Map<String, String> pairs, boolean isPatch) {
        Map<String, String> checked = new TreeMap<>();
        pairs.forEach((key, value) -> checked.put(checkedKey(key), value == null ? null : checkedValue(key, value)));
        String text = join(checked, isPatch);
        if (!fits(text)) {
            throw invalid(tooLong());
        }
        return text;
    }

    private String checkedKey(String key) {
        if (!KEY.matcher(key).matches()) {
            throw invalid("'" + key + "' cannot be a key in '" + setting + "'; use up to 63 letters, digits or ._/:-,"
                    + " and begin with a letter or digit.");
        }
        if (this == RESOURCES && key.equals("memory")) {
            throw invalid("The pool counts memory by itself; give the resource another name.");
        }
        return key;
    }

    /** An amount of 0 is the same as none, so it becomes null. */
    private String checkedValue(String key, String value) {
        if (this != RESOURCES) {
            if (value.contains(SEPARATOR) || !UTF_8.newEncoder().canEncode(value)) {
                throw invalid("The value of '" + key + "' is not valid text; remove its NUL or broken character.");
            }
            return value;
        }
        if (!AMOUNT.matcher(value.strip()).matches()) {
            throw invalid("'" + key + "=" + value + "' is no amount; write a whole number from 0 to 999999999.");
        }
        long amount = Long.parseLong(value.strip());
        return amount == 0 ? null : Long.toString(amount);
    }

    private static String join(Map<String, String> pairs, boolean isPatch) {
        StringJoiner text = new StringJoiner(SEPARATOR);
        if (isPatch) {
            text.add(PATCH);
        }
        pairs.forEach((key, value) -> {
            if (value != null) {
                text.add(key + "=" + value);
            } else if (isPatch) {
                text.add(key);
            }
        });
        return text.toString();
    }

    /** Whether a stored list or change is within the limit. */
    public boolean fits(String stored) {
        int mark = isPatch(stored) ? PATCH.length() + SEPARATOR.length() : 0;
        return stored.getBytes(UTF_8).length - mark <= maxBytes;
    }

    public String tooLong() {
        return "The setting '" + setting + "' takes at most " + maxBytes + " bytes, written as KEY=VALUE,KEY=VALUE."
                + (this == LABELS ? " Keep larger data elsewhere, and let a label point to it." : " Shorten it.");
    }

    private static boolean isPatch(String stored) {
        return stored.startsWith(PATCH);
    }

    /** Returns the plain list after a change. The list may itself be a change, which then applies to an empty one. */
    public static String apply(String list, String change) {
        String both = compose(list, change);
        return both.equals(CLEAR) ? "" : isPatch(both) ? join(items(both), false) : both;
    }

    /** Returns the one change that has the effect of these two. */
    public static String compose(String first, String second) {
        if (!isPatch(second)) {
            return second.isEmpty() ? first : second;
        }
        Map<String, String> pairs = items(first);
        pairs.putAll(items(second));
        String both = join(pairs, first.isEmpty() || isPatch(first));
        return both.isEmpty() ? CLEAR : both;
    }

    private static Map<String, String> items(String stored) {
        Map<String, String> pairs = new TreeMap<>();
        for (String item : stored.split(SEPARATOR, -1)) {
            if (!item.isEmpty() && !item.equals(PATCH) && !item.equals(CLEAR)) {
                String[] pair = item.split("=", 2);
                pairs.put(pair[0], pair.length == 1 ? null : pair[1]);
            }
        }
        return pairs;
    }

    /** Converts a stored list or change to the form that {@link #parse} reads. It has no space or control character. */
    public static String format(String stored) {
        StringJoiner written = new StringJoiner(",");
        String sign = isPatch(stored) ? "+" : "";
        items(stored)
                .forEach((key, value) -> written.add(value == null ? "-" + key : sign + key + "=" + escaped(value)));
        return written.toString();
    }

    private static String escaped(String value) {
        StringBuilder text = new StringBuilder(value.length());
        for (int at = 0; at < value.length(); at++) {
            char next = value.charAt(at);
            if (next == '%' || next == ',' || Character.isISOControl(next) || Character.isSpaceChar(next)) {
                text.append(HexFormat.of()
                        .withPrefix("%")
                        .withUpperCase()
                        .formatHex(String.valueOf(next).getBytes(UTF_8)));
            } else {
                text.append(next);
            }
        }
        return text.toString();
    }

    /** A percent sign that begins no escape stands for itself. */
    private static String unescaped(String written) {
        return ESCAPES.matcher(written).replaceAll(run -> {
            byte[] bytes = HexFormat.of().withPrefix("%").parseHex(run.group());
            String text = new String(bytes, UTF_8);
            if (!Arrays.equals(bytes, text.getBytes(UTF_8))) {
                throw invalid("'" + written + "' has an escape that is not UTF-8; write a percent sign as %25.");
            }
            return Matcher.quoteReplacement(text);
        });
    }

    /** Returns the pairs of a stored list, or those that a stored change sets. */
    public static Map<String, String> pairs(String stored) {
        return LabelMap.of(apply(stored, ""));
    }

    /** Like {@link #pairs}, for resources. What is no amount is left out. */
    public static Map<String, Long> amounts(String stored) {
        if (stored.isEmpty()) {
            return Map.of();
        }
        Map<String, Long> amounts = new TreeMap<>();
        items(stored).forEach((name, value) -> {
            if (value != null && !name.isBlank() && AMOUNT.matcher(value).matches()) {
                amounts.put(name, Long.valueOf(value));
            }
        });
        return Collections.unmodifiableMap(amounts);
    }

    /** Whether the labels have every wanted key with the wanted value. */
    public static boolean matches(Map<String, String> labels, Map<String, String> wanted) {
        return wanted.entrySet().stream().allMatch(pair -> pair.getValue().equals(labels.get(pair.getKey())));
    }
}
