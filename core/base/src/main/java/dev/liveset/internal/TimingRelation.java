package dev.liveset.internal;

import dev.liveset.Timings;
import java.util.Locale;

/**
 * One inequality between timing values. It is either required for safety or only recommended.
 *
 * @param rule the name of the timing rule in <a href="{@docRoot}/manual/PROTOCOL.html">PROTOCOL</a>, from R1 to R5
 * @param left a description of the side that must be greater
 * @param leftNanos the value of the greater side, in nanoseconds
 * @param orEqual whether the two sides may be equal
 * @param right a description of the side that must be smaller
 * @param rightNanos the value of the smaller side, in nanoseconds
 * @param advice true if a violation only reduces availability; such a violation is reported, but the timings are
 *     accepted
 * @param parameter the timing parameter that needs the smallest change to fix a violation
 * @param mendedNanos the nearest value of that parameter that satisfies the inequality, in nanoseconds
 */
public record TimingRelation(
        String rule,
        String left,
        long leftNanos,
        boolean orEqual,
        String right,
        long rightNanos,
        boolean advice,
        Parameter parameter,
        long mendedNanos) {
    /** The timing parameters that a suggested fix can change. {@link Timings} explains the symbols. */
    public enum Parameter {
        t1,
        T1,
        t2,
        T2,
        Wh,
        Ws,
        Tboot,
        Tenable,
        PAUSE_BUDGET;

        /** Returns the parameter's name as it appears in messages. */
        public String words() {
            return this == PAUSE_BUDGET ? "the pause budget" : name();
        }
    }

    /** Returns whether the inequality is satisfied. */
    public boolean holds() {
        return orEqual ? leftNanos >= rightNanos : leftNanos > rightNanos;
    }

    /**
     * Returns the inequality and its values as text. If it is violated, the text also gives the smallest change that
     * fixes it.
     */
    public String words() {
        String sign = orEqual ? ">=" : ">";
        String inequality = left + " " + sign + " " + right;
        if (holds()) {
            return String.format(
                    Locale.ROOT, "%s: %.3f s %s %.3f s", inequality, leftNanos / 1e9, sign, rightNanos / 1e9);
        }
        return String.format(
                Locale.ROOT,
                "%s, but %.3f s %s %.3f s; set %s to %.3f s",
                inequality,
                leftNanos / 1e9,
                orEqual ? "<" : "<=",
                rightNanos / 1e9,
                parameter.words(),
                mendedNanos / 1e9);
    }
}
