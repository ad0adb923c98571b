package dev.liveset.failover.search;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Labels as an immutable map, backed by the text in which the pool stores them. Only a reader pays for parsing, so a
 * large pool can hand the labels of all its VMs to every plan and view.
 */
public final class LabelMap extends AbstractMap<String, String> {
    /** Separates two {@code key=value} pairs. No label contains it. */
    public static final String SEPARATOR = "\0";

    private final String text;

    private LabelMap(String text) {
        this.text = text;
    }

    public static Map<String, String> of(String text) {
        return text.isEmpty() ? Map.of() : new LabelMap(text);
    }

    /** Like {@link Map#copyOf}, but leaves a map of this class unparsed. */
    public static Map<String, String> copyOf(Map<String, String> labels) {
        return labels instanceof LabelMap ? labels : Map.copyOf(labels);
    }

    @Override
    public String get(Object key) {
        if (!(key instanceof String wanted) || wanted.contains("=")) {
            return null;
        }
        int begin = 0;
        while (begin < text.length()) {
            int separator = text.indexOf(SEPARATOR, begin);
            int end = separator < 0 ? text.length() : separator;
            int equals = begin + wanted.length();
            if (equals < end && text.charAt(equals) == '=' && text.startsWith(wanted, begin)) {
                return text.substring(equals + 1, end);
            }
            begin = end + 1;
        }
        return null;
    }

    @Override
    public boolean containsKey(Object key) {
        return get(key) != null;
    }

    @Override
    public boolean isEmpty() {
        return false;
    }

    @Override
    public Set<Entry<String, String>> entrySet() {
        Map<String, String> pairs = new TreeMap<>();
        for (String pair : text.split(SEPARATOR, -1)) {
            int equals = pair.indexOf('=');
            if (equals > 0) {
                pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
            }
        }
        return Collections.unmodifiableMap(pairs).entrySet();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LabelMap labels ? text.equals(labels.text) : super.equals(other);
    }

    @Override
    @SuppressWarnings("RedundantOverride") // It belongs with equals.
    public int hashCode() {
        return super.hashCode();
    }
}
