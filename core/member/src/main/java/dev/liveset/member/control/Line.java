package dev.liveset.member.control;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;

/**
 * One line of a request or a reply: a word for its kind, and fields of the form {@code key=value}, separated by tabs
 * (FORMATS.md, "Client requests"). A key may be repeated. A reader ignores keys that it does not know.
 *
 * <p>The methods that read a field throw {@link IllegalArgumentException} if it is malformed, or required and missing.
 */
public final class Line {
    private final String text;

    private Line(String text) {
        this.text = text;
    }

    public static Line parse(String text) {
        return new Line(text);
    }

    public static Builder of(String kind) {
        return new Builder(kind);
    }

    public String kind() {
        int tab = text.indexOf('\t');
        return tab < 0 ? text : text.substring(0, tab);
    }

    /** Returns where the next value of this key begins, or -1. */
    private int find(String key, int from) {
        for (int tab = text.indexOf('\t', from); tab >= 0; tab = text.indexOf('\t', tab + 1)) {
            if (text.startsWith(key, tab + 1) && text.startsWith("=", tab + 1 + key.length())) {
                return tab + key.length() + 2;
            }
        }
        return -1;
    }

    private String valueAt(int begin) {
        int end = text.indexOf('\t', begin);
        return unescape(text.substring(begin, end < 0 ? text.length() : end));
    }

    public boolean has(String key) {
        return find(key, 0) >= 0;
    }

    /** Returns an empty string if the field is missing. */
    public String text(String key) {
        int begin = find(key, 0);
        return begin < 0 ? "" : valueAt(begin);
    }

    public Optional<String> optional(String key) {
        return has(key) ? Optional.of(text(key)) : Optional.empty();
    }

    public String required(String key) {
        return optional(key).orElseThrow(() -> new IllegalArgumentException("the field '" + key + "' is missing"));
    }

    public List<String> all(String key) {
        List<String> values = new ArrayList<>();
        for (int begin = find(key, 0); begin >= 0; begin = find(key, begin)) {
            values.add(valueAt(begin));
        }
        return values;
    }

    /** Reads what {@link Builder#pairs} has written. */
    public Map<String, String> pairs(String key) {
        List<String> names = all(key);
        List<String> values = all(key + "-value");
        if (names.size() != values.size()) {
            throw new IllegalArgumentException("each '" + key + "' needs one '" + key + "-value'");
        }
        Map<String, String> pairs = new LinkedHashMap<>();
        for (int at = 0; at < names.size(); at++) {
            pairs.put(names.get(at), values.get(at));
        }
        return Collections.unmodifiableMap(pairs);
    }

    public boolean flag(String key) {
        return text(key).equals("true");
    }

    public long number(String key, long otherwise) {
        int begin = find(key, 0);
        return begin < 0 ? otherwise : Long.parseLong(valueAt(begin));
    }

    public int integer(String key, int otherwise) {
        int begin = find(key, 0);
        return begin < 0 ? otherwise : Integer.parseInt(valueAt(begin));
    }

    public UUID id(String key) {
        return UUID.fromString(required(key));
    }

    /** Returns {@code otherwise} also for a constant of a later release. */
    public <E extends Enum<E>> E constant(String key, Class<E> type, E otherwise) {
        String name = text(key);
        for (E constant : type.getEnumConstants()) {
            if (constant.name().equals(name)) {
                return constant;
            }
        }
        return otherwise;
    }

    private static String unescape(String value) {
        if (value.indexOf('\\') < 0) {
            return value;
        }
        StringBuilder plain = new StringBuilder(value.length());
        for (int at = 0; at < value.length(); at++) {
            char next = value.charAt(at);
            if (next == '\\') {
                int known = ++at < value.length() ? "\\tnr".indexOf(value.charAt(at)) : -1;
                if (known < 0) {
                    throw new IllegalArgumentException("a backslash must be followed by another one, t, n or r");
                }
                next = "\\\t\n\r".charAt(known);
            }
            plain.append(next);
        }
        return plain.toString();
    }

    @Override
    public String toString() {
        return text;
    }

    /** Writes a line. */
    public static final class Builder {
        private final StringBuilder text = new StringBuilder(160);

        private Builder(String kind) {
            text.append(kind);
        }

        /** Leaves the field out if the value is null. */
        public Builder with(String key, Object value) {
            if (value != null) {
                String plain = value instanceof Enum<?> constant ? constant.name() : value.toString();
                text.append('\t').append(key).append('=');
                text.append(plain.replace("\\", "\\\\")
                        .replace("\t", "\\t")
                        .replace("\n", "\\n")
                        .replace("\r", "\\r"));
            }
            return this;
        }

        /** Leaves the field out if it has the value that a reader assumes. */
        public Builder unless(Object usual, String key, Object value) {
            return usual.equals(value) ? this : with(key, value);
        }

        public Builder flag(String key, boolean isSet) {
            return isSet ? with(key, true) : this;
        }

        public Builder all(String key, Collection<?> values) {
            values.forEach(value -> with(key, Objects.requireNonNull(value, key)));
            return this;
        }

        public Builder pairs(String key, Map<String, String> pairs) {
            pairs.forEach((name, value) -> with(key, name).with(key + "-value", value));
            return this;
        }

        public Line build() {
            return new Line(text.toString());
        }
    }
}
