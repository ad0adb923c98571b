package dev.liveset.tools.whatif;

import dev.liveset.LivesetException;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/** A JSON value with its position in the file, for error messages. */
final class JsonValue {

    private final String file;
    private final int line;
    private final int column;
    private final Object value;

    /** {@code value} is a Map, a List, a String, a Long, a BigDecimal, a Boolean or null. */
    JsonValue(String file, int line, int column, Object value) {
        this.file = file;
        this.line = line;
        this.column = column;
        this.value = value;
    }

    int line() {
        return line;
    }

    LivesetException mistake(String expected) {
        return InputError.at(file, line, column, expected);
    }

    @SuppressWarnings("unchecked")
    Map<String, JsonValue> object(String what) {
        if (value instanceof Map) {
            return (Map<String, JsonValue>) value;
        }
        throw mistake(what + " as an object {...}");
    }

    @SuppressWarnings("unchecked")
    List<JsonValue> list(String what) {
        if (value instanceof List) {
            return (List<JsonValue>) value;
        }
        throw mistake(what + " as a list [...]");
    }

    String text(String what) {
        if (value instanceof String text) {
            return text;
        }
        throw mistake(what + " as a string in quotes");
    }

    /** A text that may name something. */
    String name(String what) {
        String name = text(what);
        if (!Inventory.isName(name)) {
            throw mistake(what + ", not blank and without control characters");
        }
        return name;
    }

    long number(String what, long least, long most) {
        if (value instanceof Long number && number >= least && number <= most) {
            return number;
        }
        if (value instanceof BigDecimal || value instanceof String text && !text.isBlank()) {
            return said(what, () -> NumberParser.whole(value.toString(), least, most));
        }
        throw mistake(what + " as a whole number from " + least + " to " + most);
    }

    /** Memory in MiB: a number, or a text with a unit such as {@code "48 GiB"}. */
    long mib(String what, RoundingMode rounding, long least) {
        if (value instanceof String text && text.matches(".*\\p{L}.*")) {
            return said(what, () -> NumberParser.mib(text, rounding, least, Inventory.MAX_MIB));
        }
        return number(what, least, Inventory.MAX_MIB);
    }

    /** Amounts of memory in MiB, each as {@link #mib} reads it. */
    long[] mibs(String what, RoundingMode rounding, long least) {
        return list(what).stream()
                .mapToLong(amount -> amount.mib("an entry of " + what, rounding, least))
                .toArray();
    }

    private long said(String what, LongSupplier read) {
        try {
            return read.getAsLong();
        } catch (IllegalArgumentException e) {
            throw mistake(what + " as " + e.getMessage());
        }
    }

    /** A text, or a number as it was written. */
    String label(String what) {
        return value instanceof Number ? value.toString() : text(what);
    }

    boolean flag(String what) {
        if (value instanceof Boolean flag) {
            return flag;
        }
        throw mistake(what + " as true or false");
    }

    boolean isObject() {
        return value instanceof Map;
    }

    boolean isList() {
        return value instanceof List;
    }

    /** What a text, a number or a flag is as text. */
    String words() {
        return value instanceof BigDecimal number ? number.stripTrailingZeros().toPlainString() : String.valueOf(value);
    }

    boolean isNull() {
        return value == null;
    }

    long[] numbers(String what, long least, long most) {
        List<JsonValue> values = list(what);
        long[] numbers = new long[values.size()];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = values.get(i).number("an entry of " + what, least, most);
        }
        return numbers;
    }
}
