package dev.liveset;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;

/**
 * A proven upper limit on a duration, calculated as the sum of the worst-case times of its steps.
 *
 * @param name the name of the duration
 * @param terms the steps, in order
 */
@NullMarked
public record TimingBound(String name, List<Term> terms) {
    /**
     * One step in the calculation of a time limit.
     *
     * @param what a description of the step
     * @param nanos the step's worst-case time in nanoseconds; negative if it is subtracted
     */
    public record Term(String what, long nanos) {}

    public TimingBound {
        terms = List.copyOf(terms);
    }

    static TimingBound of(String name, Term... terms) {
        return new TimingBound(name, List.of(terms));
    }

    static Term term(String what, long nanos) {
        return new Term(what, nanos);
    }

    /** Returns the limit in nanoseconds, which is the sum of all terms. */
    public long nanos() {
        long sum = 0;
        for (Term term : terms) {
            sum += term.nanos();
        }
        return sum;
    }

    /** Returns the limit and the terms that add up to it, as one line of text. */
    public String words() {
        StringBuilder line = new StringBuilder(String.format(Locale.ROOT, "%s %.3f s", name, nanos() / 1e9));
        String separator = " = ";
        for (Term term : terms) {
            line.append(term.nanos() < 0 ? " - " : separator)
                    .append(String.format(Locale.ROOT, "%.3f %s", Math.abs(term.nanos()) / 1e9, term.what()));
            separator = " + ";
        }
        return line.toString();
    }
}
