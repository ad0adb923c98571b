package dev.liveset.tools.whatif;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses numbers and amounts of memory in the notations that spreadsheets use. On invalid input, every
 * method throws an {@link IllegalArgumentException} whose message says what was expected.
 */
final class NumberParser {
    private static final Pattern GROUPED = Pattern.compile("\\d{1,3}(?:([ '’.,])\\d{3}(?:\\1\\d{3})*)(?:[.,]\\d+)?");
    private static final Pattern EITHER = Pattern.compile("[1-9]\\d{0,2}[.,]\\d{3}");
    private static final Pattern PLAIN = Pattern.compile("[+-]?\\d{1,18}(?:[.,]\\d{1,18})?(?:[eE][+-]?\\d{1,2})?");
    private static final Pattern AMOUNT = Pattern.compile("(.*?[0-9])\\s*([kmgtKMGT]?)(?:i?[bB])?");

    private NumberParser() {}

    /** A whole number of this range. */
    static long whole(String text, long least, long most) {
        long digits = digits(text);
        if (digits >= 0 && digits >= least && digits <= most) {
            return digits;
        }
        String expected = "a whole number from " + least + " to " + most + found(text);
        return inRange(number(text, expected), RoundingMode.UNNECESSARY, least, most, expected);
    }

    /**
     * Memory in MiB; without a unit the number is one of MiB. Memory comes in powers of two, so GB means GiB.
     *
     * @param rounding for what is no whole MiB
     */
    static long mib(String text, RoundingMode rounding, long least, long most) {
        long digits = digits(text);
        if (digits >= 0 && digits >= least && digits <= most) {
            return digits;
        }
        String expected = "a whole number of MiB from " + least + ", or an amount such as 48 GiB" + found(text);
        Matcher amount = AMOUNT.matcher(normal(text));
        if (!amount.matches()) {
            throw new IllegalArgumentException(expected);
        }
        BigDecimal number = number(amount.group(1), expected);
        boolean bytes = amount.group(2).isEmpty() && amount.end(1) < amount.end();
        BigDecimal mib = bytes
                ? number.divide(BigDecimal.valueOf(1 << 20))
                : switch (amount.group(2).toLowerCase(Locale.ROOT)) {
                    case "k" -> number.divide(BigDecimal.valueOf(1 << 10));
                    case "g" -> number.multiply(BigDecimal.valueOf(1 << 10));
                    case "t" -> number.multiply(BigDecimal.valueOf(1 << 20));
                    default -> number;
                };
        return inRange(mib, rounding, least, most, expected);
    }

    /** Adds this unit to an amount that has none. */
    static String inUnit(String amount, String unit) {
        String plain = normal(amount);
        return !plain.isEmpty() && Character.isDigit(plain.charAt(plain.length() - 1)) ? plain + unit : plain;
    }

    /** Reads plain digits, as nearly all numbers are; -1 for anything else. */
    private static long digits(String text) {
        long number = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < '0' || c > '9' || i > 16) {
                return -1;
            }
            number = 10 * number + c - '0';
        }
        return text.isEmpty() ? -1 : number;
    }

    private static String found(String text) {
        return text.isBlank() ? ", but found nothing" : ", but found '" + text.strip() + "'";
    }

    private static long inRange(BigDecimal number, RoundingMode rounding, long least, long most, String expected) {
        try {
            long whole = number.setScale(0, rounding).longValueExact();
            if (whole >= least && whole <= most) {
                return whole;
            }
        } catch (ArithmeticException e) {
            // Reported below.
        }
        throw new IllegalArgumentException(expected);
    }

    private static BigDecimal number(String text, String expected) {
        String digits = normal(text);
        if (EITHER.matcher(digits).matches()) {
            throw new IllegalArgumentException(
                    expected + ", which could mean two numbers; write " + digits.replaceAll("[.,]", "") + " or "
                            + digits.replaceAll("[.,]", ".").replaceFirst("0*$", "") + "0");
        }
        Matcher grouped = GROUPED.matcher(digits);
        if (grouped.matches()) {
            digits = digits.replace(grouped.group(1), "");
        }
        if (!PLAIN.matcher(digits).matches()) {
            throw new IllegalArgumentException(expected);
        }
        return new BigDecimal(digits.replace(',', '.'));
    }

    /** Full-width digits become plain ones, and every kind of blank a space. */
    private static String normal(String text) {
        return Normalizer.normalize(text, Normalizer.Form.NFKC)
                .replaceAll("\\p{Z}", " ")
                .strip();
    }
}
